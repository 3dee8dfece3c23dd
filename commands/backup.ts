/** `conclave backup`. */

import { usageError } from '../src/base/errors/user-error.js';
import { resolveOne } from '../src/cluster/api/backend.js';
import { describeUnfinished, operationOf } from '../src/cluster/api/operation.js';
import { runBackup } from '../src/cluster/transfer/backup/run-backup.js';
import type { SavedKeys } from '../src/cluster/transfer/backup/save-keys.js';
import { formatSaved } from '../src/ui/cli/backup/backup-text.js';
import { incompleteOutput, StandardOutput } from '../src/ui/cli/backup/standard-output.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { replacingYesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { fileArgument } from '../src/ui/cli/flags/value-flags.js';
import { atFlag } from '../src/ui/cli/keys/key-flags.js';
import { outputEnded } from '../src/ui/terminal/standard-streams.js';

export default class Backup extends BaseCommand {
  static override summary = 'Save all keys of a running cluster to a file.';
  static override description =
    `The file holds keys, values, expiry times and databases, with checksums, and nothing of the engine: "conclave restore" makes a new cluster of any engine and size from it. The cluster keeps serving meanwhile.

The file shows all keys at one moment, with every write that was acknowledged before the command began. With shards and under Paxos, all nodes take part, and hold back new writes at that moment. If a shard cannot be read, the backup fails.

The file appears under its name only once it is complete, and replaces an older one, whose permissions it keeps. If that file is of another kind, or there are no keys to write, it is kept as FILE.replaced. If its name ends in .gz, it is compressed.`;
  static override examples = [
    '<%= config.bin %> backup monday.backup',
    '<%= config.bin %> backup monday.backup.gz',
    '<%= config.bin %> backup - | zstd > monday.backup.zst',
    '<%= config.bin %> backup monday.backup --at n2',
    '<%= config.bin %> backup monday.backup --cluster big --json',
  ];

  static override args = {
    file: fileArgument({
      required: true,
      ignoreStdin: true,
      description: 'File to write; "-" is standard output.',
    }),
  };

  static override flags = { ...atFlag, yes: replacingYesFlag() };

  protected override isHarmless = true;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Backup);
    const isStreamed = args.file === '-';
    if (isStreamed && (this.jsonEnabled() || this.context.showsValues || !this.context.ownsTerminal)) {
      throw usageError(
        'FILE_FAILED',
        'A backup is binary, so it cannot be written to a terminal or beside other output.',
        'Name a file, or use a pipe without --json: conclave backup - | gzip > FILE',
      );
    }
    const backend = await this.wokenBackend(flags);
    const timeoutMs = this.timeoutMs(flags);
    const node = flags.at === undefined ? null : await resolveOne(backend, flags.at, timeoutMs);
    const file = isStreamed ? null : await this.outputs(flags)(args.file, 'a backup');
    const request = { backend, file: file?.name ?? new StandardOutput(), node, timeoutMs };
    const progress = this.progress();
    const write = (): Promise<SavedKeys> =>
      this.context.interruptible((signal) =>
        runBackup({ ...request, onEmpty: () => file?.confirmEmpty(progress) }, signal, progress),
      );
    const saved = await (file?.writeWith(write) ?? write()).catch((error: unknown) => {
      throw isStreamed && outputEnded.aborted ? incompleteOutput() : error;
    });
    if (isStreamed) this.remark(formatSaved(backend, args.file, saved));
    else this.print(formatSaved(backend, args.file, saved));
    this.warnOfMissingKeys(backend);
    const move = operationOf(backend, 'move');
    if (move !== undefined)
      this.context.writeMessage(`Warning: ${describeUnfinished(backend.name, { ...move, pid: null })}\n`);
    return {
      cluster: backend.name,
      engine: backend.engine,
      file: args.file,
      ...saved,
      replaced: file?.replaced,
    };
  }
}
