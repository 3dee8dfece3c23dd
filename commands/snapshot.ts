/** `conclave snapshot`. */
import { string } from '@oclif/core/args';
import { takeSnapshots } from '../src/cluster/transfer/in-place/take-snapshots.js';
import { formatSnapshots } from '../src/ui/cli/backup/backup-text.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';
import { ACCEPTS_YES } from '../src/ui/cli/flags/ignored-flags.js';

export default class Snapshot extends BaseCommand {
  static override summary = 'Write snapshots and shorten the logs of nodes.';
  static override description =
    `Each node writes a snapshot of its data now, and removes the entries that it covers from its log. Nodes also do this by themselves when their log has grown, so this is only useful to free disk space or to make the next start faster. To save keys that you can restore, use "conclave backup".

Under Raft without shards, a node keeps its previous snapshot and the entries since then as its history, unless the cluster is ephemeral or was started with --no-keep-past. Run the command twice to delete those too, and with them the values that were deleted or overwritten before.

Prints the last log entry in each snapshot, and the size of the log before and after. With shards, a node writes a snapshot of each of its replicas, and only the sizes are printed. To save the data outside the cluster, use "conclave backup". Exits with code 1 if a node could not do it.`;
  static override examples = [
    '<%= config.bin %> snapshot',
    '<%= config.bin %> snapshot followers',
    '<%= config.bin %> snapshot n1,n3 --json',
  ];

  static override args = {
    selector: string({
      default: 'all',
      ignoreStdin: true,
      description:
        'Nodes such as n1, n1,n3, zone:b or proxy, or one of leader, followers, random, minority, majority, all.',
    }),
  };

  static override flags = ACCEPTS_YES;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Snapshot);
    const backend = await this.wokenBackend(flags);
    const { failed, nodes } = await this.context.interruptible((signal) =>
      takeSnapshots(backend, args.selector, { timeoutMs: this.timeoutMs(flags), signal }, this.progress()),
    );
    this.print(formatSnapshots(nodes, backend));
    this.remark(failed.map(({ message, hint }) => `Warning: ${message}\n${hint}\n`).join(''));
    if (failed.length > 0) this.context.setExitCode(EXIT_REFUSED);
    return { cluster: backend.name, nodes, failed };
  }
}
