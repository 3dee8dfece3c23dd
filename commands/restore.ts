/** `conclave restore`. */

import { usageError } from '../src/base/errors/user-error.js';
import { requireStandardInput, standardInput } from '../src/base/input/standard-input.js';
import type { UpRequest, UpResult } from '../src/cluster/api/clusters.js';
import { ArchiveFile } from '../src/cluster/transfer/backup/archive-file.js';
import { runRestore } from '../src/cluster/transfer/backup/run-restore.js';
import { formatRestored, restoreWarnings } from '../src/ui/cli/backup/backup-text.js';
import { settingFlags } from '../src/ui/cli/clusters/setting-flags.js';
import { formatUpResult, StartCommand } from '../src/ui/cli/clusters/up-command.js';
import { tableColumnsOf } from '../src/ui/cli/command-context.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';
import { fileArgument } from '../src/ui/cli/flags/value-flags.js';

export default class Restore extends StartCommand {
  static override summary = 'Create a cluster from a backup.';
  static override description =
    `Checks the whole file, creates a new cluster and loads all keys with their expiry times. Keys that have expired since the backup are left out. The cluster may have another engine, size or number of shards than the one that was saved; it has shards only with --shards. An existing cluster is refused; "conclave reset --data FILE" replaces its keys with those of a backup.

Returns when the cluster has all keys; connect applications only then. After a failure or an interruption, the new cluster is removed again. If the command is killed, run it again: it adds the missing keys, and keeps those that were written since.

If the backup lacks the content of some keys, it names them, restores the others, and exits with code 1.`;
  static override examples = [
    '<%= config.bin %> restore monday.backup --cluster monday',
    '<%= config.bin %> restore - --cluster monday < monday.backup',
    '<%= config.bin %> restore monday.backup --cluster big --nodes 5',
    '<%= config.bin %> restore monday.backup --cluster split --nodes 5 --shards 16',
    '<%= config.bin %> restore monday.backup --cluster leaderless --engine paxos',
    '<%= config.bin %> restore monday.backup --cluster test --ephemeral --json',
  ];

  static override args = {
    file: fileArgument({
      required: true,
      ignoreStdin: true,
      description: 'File that "conclave backup" wrote, plain or gzipped; "-" is standard input.',
    }),
  };

  static override flags = settingFlags('restore');

  async run(): Promise<unknown> {
    const { args, flags, raw } = await this.parse(Restore);
    const isStreamed = args.file === '-';
    if (isStreamed) requireStandardInput(this.context);
    if (isStreamed && (process.stdin.isTTY || flags['password-file'] === '-')) {
      throw usageError(
        'NO_STANDARD_INPUT',
        'Standard input must be a pipe or a file that holds only the backup.',
        'For example: conclave restore - < FILE',
      );
    }
    const wanted = await this.wanted(flags, raw);
    const request = {
      file: args.file,
      received: isStreamed ? await ArchiveFile.receive('Standard input', standardInput()) : undefined,
      // The backup takes the place of the project's data.
      cluster: { ...wanted, settings: { ...wanted.settings, data: undefined } },
      timeoutMs: this.timeoutMs(flags),
    };
    const restored = await this.context.interruptible((signal) => {
      const progress = this.progress();
      const up = (cluster: UpRequest): Promise<UpResult> => this.start(cluster, flags, signal, progress);
      return runRestore(this.clusters, { ...request, up }, signal, progress);
    });
    const { archive, expired, keys, up } = restored;
    this.print(
      formatRestored(restored) +
        formatUpResult(up, this.paint, this.optionFor(wanted, flags), tableColumnsOf(this.context)),
    );
    this.remarkOn(wanted, flags, up);
    const warnings = restoreWarnings(restored);
    for (const warning of warnings) this.remark(`Warning: ${warning}\n`);
    if (restored.bareHeads.length > 0) this.context.setExitCode(EXIT_REFUSED);
    return {
      ...up.status,
      ...(warnings.length === 0 ? {} : { warnings }),
      failed: up.failed,
      restored: { file: args.file, keys, expired, from: archive },
    };
  }
}
