/** `conclave export`. */

import { usageError } from '../src/base/errors/user-error.js';
import { formatCount } from '../src/base/text/count.js';
import { toPrintableText } from '../src/base/text/printable.js';
import { copiesKeys } from '../src/cluster/api/operation.js';
import { type Exported, runExport } from '../src/cluster/transfer/data/run-export.js';
import { DataCommand } from '../src/ui/cli/backup/data-command.js';
import { incompleteOutput, StandardOutput } from '../src/ui/cli/backup/standard-output.js';
import { replacingYesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { fileArgument } from '../src/ui/cli/flags/value-flags.js';
import { choiceFlags, choiceOf, onlyDatabaseFlag } from '../src/ui/cli/keys/choice-flags.js';
import { literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import { momentToJson, pointFlag } from '../src/ui/cli/points/point.js';
import { momentText } from '../src/ui/terminal/revision-text.js';
import { outputEnded } from '../src/ui/terminal/standard-streams.js';

export default class Export extends DataCommand {
  static override summary = 'Write keys to a file of Redis commands.';
  static override description =
    `Covers all types and databases. Keys, fields and members are sorted, so that git can compare two exports, and times to live count from the moment of loading. Load the file with "conclave import FILE", or into Redis with "redis-cli < FILE". A warning names what commands cannot express, such as locks.

The file appears only once it is complete, and replaces an older one, whose permissions it keeps. If that file is of another kind, or there are no keys to write, it is kept as FILE.replaced. If its name ends in .gz, it is compressed. For a copy with checksums and exact expiry times, use "conclave backup".`;
  static override examples = [
    '<%= config.bin %> export fixtures/keys.redis',
    '<%= config.bin %> export users.redis --prefix user:',
    "<%= config.bin %> export - --match 'user:*:name'",
    '<%= config.bin %> export before.redis --as-of 5m',
  ];

  static override args = {
    file: fileArgument({
      required: true,
      ignoreStdin: true,
      description: 'File to write; "-" is standard output.',
    }),
  };

  static override flags = {
    ...choiceFlags('Export only keys'),
    ...onlyDatabaseFlag,
    'as-of': pointFlag('Export the keys as they were at this point'),
    yes: replacingYesFlag(),
  };

  protected override isHarmless = true;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Export);
    const isStreamed = args.file === '-';
    if (isStreamed && (this.jsonEnabled() || !this.context.ownsTerminal))
      throw usageError(
        'FILE_FAILED',
        'The commands cannot be written beside other output.',
        'Name a file instead of "-".',
      );
    const { db: database, prefix = '' } = flags;
    const choice = { ...choiceOf(flags), database };
    const backend = await this.wokenBackend(flags);
    const file = isStreamed ? null : await this.outputs(flags)(args.file, 'an export');
    const write = (): Promise<Exported> =>
      this.transfer(flags, (options, progress) => {
        const onProgress = isStreamed && process.stdout.isTTY ? undefined : options.onProgress;
        const onEmpty = (): Promise<void> | undefined => file?.confirmEmpty(progress);
        const target = file?.name ?? new StandardOutput('export');
        return runExport(backend, target, choice, { ...options, onEmpty, onProgress }, flags['as-of']);
      });
    const exported = await (file?.writeWith(write) ?? write()).catch((error: unknown) => {
      throw isStreamed && outputEnded.aborted ? incompleteOutput('export') : error;
    });
    const { asOf, ...result } = exported;
    if (asOf !== undefined) this.remark(`As of ${momentText(asOf)}.\n`);
    if (!isStreamed)
      this.print(`Exported ${formatCount(exported.keys, 'key')} to ${toPrintableText(args.file)}.\n`);
    if (exported.keys === 0)
      this.remark(literalRemark(prefix, 'prefix', (pattern) => `Use --match ${pattern}`));
    for (const warning of exported.warnings) this.remark(`Warning: ${warning}\n`);
    if (asOf === undefined) this.warnOfMissingKeys(backend, copiesKeys);
    const moment = asOf && { asOf: momentToJson(asOf) };
    return { cluster: backend.name, file: args.file, ...result, ...moment, replaced: file?.replaced };
  }
}
