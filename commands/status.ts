/** `conclave status`. */
import { boolean } from '@oclif/core/flags';
import type { Backend } from '../src/cluster/api/backend.js';
import { clusterOption } from '../src/cluster/api/clusters.js';
import { type ClusterStatus, canServe } from '../src/cluster/api/status.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { formatStatus } from '../src/ui/cli/clusters/status-text.js';
import { watchInPipe } from '../src/ui/cli/clusters/watch-status.js';
import { tableColumnsOf } from '../src/ui/cli/command-context.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';

export default class Status extends BaseCommand {
  static override summary = 'Show the state of a cluster.';
  static override description =
    'Queries every node; nothing is cached. A narrow terminal leaves out some columns; a pipe and --json have them all. With shards, it also lists those: a replica that is still to come has a plus, one that is to leave a minus. With --watch in a pipe, prints the status again whenever it changes; with --json, one object per line.\n\nWith --check, exits with code 1 if there is no quorum or no leader, also in a single shard, if the endpoint does not answer or is cut off from a majority or a shard, if a long script keeps requests waiting, or if etcd has an alarm. Nodes may be down while the others serve. To wait for a state instead, use "conclave wait".';
  static override examples = [
    '<%= config.bin %> status',
    '<%= config.bin %> status --watch',
    '<%= config.bin %> status --check',
    '<%= config.bin %> status --json | jq -r .leader',
  ];

  static override flags = {
    watch: boolean({ char: 'w', description: 'Keep updating until Ctrl-C.' }),
    check: boolean({ description: 'Exit with code 1 unless the cluster can serve.', exclusive: ['watch'] }),
  };

  protected override isHarmless = true;

  async run(): Promise<ClusterStatus | undefined> {
    const { flags } = await this.parse(Status);
    const backend = this.backend(flags);
    const timeoutMs = Math.min(this.timeoutMs(flags), backend.answerTimeoutMs);
    const query = (): Promise<ClusterStatus> => backend.describe(timeoutMs);
    if (flags.watch) {
      const { isTerminal } = await import('../src/ui/dashboard/plain/print-dashboard.js');
      const isLive = this.context.ownsTerminal && isTerminal(process) && !this.jsonEnabled();
      if (isLive) await this.watchLive(backend);
      else await this.follow((signal) => watchInPipe(query, this.jsonEnabled(), this.context, signal));
      return undefined;
    }
    const status = await query();
    this.print(formatStatus(status, this.paint, clusterOption(backend), tableColumnsOf(this.context)));
    if (flags.check && !canServe(status)) this.context.setExitCode(EXIT_REFUSED);
    return status;
  }

  private async watchLive(backend: Backend): Promise<void> {
    const [{ watchLive }, { LiveSource }] = await Promise.all([
      import('../src/ui/dashboard/status-watch.js'),
      import('../src/ui/dashboard/live/live-source.js'),
    ]);
    this.context.setExitCode(await watchLive(new LiveSource(backend)));
  }
}
