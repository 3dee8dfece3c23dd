/** `conclave import`. */

import { usageError } from '../src/base/errors/user-error.js';
import { shortened } from '../src/base/errors/wrong-value.js';
import { requireStandardInput } from '../src/base/input/standard-input.js';
import { formatCount } from '../src/base/text/count.js';
import { toPrintable } from '../src/base/text/printable.js';
import { clusterChanged } from '../src/cluster/api/clusters.js';
import type { ExistingKeys } from '../src/cluster/transfer/data/existing-keys.js';
import { runImport } from '../src/cluster/transfer/data/run-import.js';
import { DataCommand, skipInvalidFlag } from '../src/ui/cli/backup/data-command.js';
import { yesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { fileArgument } from '../src/ui/cli/flags/value-flags.js';

export default class Import extends DataCommand {
  static override summary = 'Load a file of Redis commands, or a backup, into a cluster.';
  static override description =
    `The file has one command on each line, as you type them in redis-cli; a line that begins with # is a comment. It may also be RESP, as for "redis-cli --pipe" or in an append-only file, or a backup of conclave. Each may be compressed with gzip. If the file would replace or delete keys that exist, as a backup, an export or a SET does, it says how many, and asks first.

The whole file is checked first, so a syntax error or a command that the engine lacks changes nothing; the error lists the first 20 such lines. Only commands on data are allowed, with scripts, SELECT and transactions. Commands without an effect, such as PING and SAVE, are ignored.

If the cluster refuses a command, the import stops and exits with code 1, also with --skip-invalid. The error names the line and says what was loaded, which may include later lines that were already on their way.`;
  static override examples = [
    '<%= config.bin %> import fixtures/keys.redis',
    '<%= config.bin %> import monday.backup.gz --cluster test',
    '<%= config.bin %> import movies.redis --skip-invalid',
    './make-users | <%= config.bin %> import -',
  ];

  static override args = {
    file: fileArgument({
      required: true,
      ignoreStdin: true,
      description: 'File to load; "-" is standard input.',
    }),
  };

  static override flags = {
    ...skipInvalidFlag,
    yes: { ...yesFlag(), description: 'Replace keys without asking.' },
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Import);
    this.requireFirstDatabase();
    if (args.file === '-') requireStandardInput(this.context);
    if (args.file === '-' && process.stdin.isTTY)
      throw usageError(
        'NO_STANDARD_INPUT',
        'Standard input must be a pipe or a file.',
        'To type commands: conclave repl',
      );
    const backend = await this.wokenBackend(flags);
    const loaded = await this.transfer(flags, (options, progress) => {
      const { clusterId, name } = backend;
      const ask = async ({ count, example, of }: ExistingKeys): Promise<void> => {
        progress.clear();
        const which = `${count === 1 ? '' : 'such as '}${shortened(toPrintable(example ?? ''))}`;
        const them = count === 1 ? 'it' : 'them';
        await this.confirm(
          of === 'backup'
            ? `"${name}" already has ${formatCount(count, 'key')} of the backup (${which}). Replace ${them}?`
            : `The file replaces or deletes ${formatCount(count, 'key')} of "${name}" (${which}). Load it?`,
          options,
        );
        if (this.clusters.open(name).clusterId !== clusterId) throw clusterChanged(name);
      };
      return runImport(backend, args.file, options, flags.yes ? null : ask);
    });
    this.printLoaded(loaded);
    return { cluster: backend.name, ...loaded[0] };
  }
}
