/** `conclave up`. */

import { boolean } from '@oclif/core/flags';
import type { UpPlan, UpResult } from '../src/cluster/api/clusters.js';
import type { ClusterStatus } from '../src/cluster/api/status.js';
import { CLUSTER_SETTINGS } from '../src/contracts/settings/cluster-settings.js';
import { awaitsData, settingFlags } from '../src/ui/cli/clusters/setting-flags.js';
import { formatPlan, formatUpResult, StartCommand } from '../src/ui/cli/clusters/up-command.js';
import { tableColumnsOf } from '../src/ui/cli/command-context.js';
import { EXIT_USAGE } from '../src/ui/cli/error-report.js';
import { ignored, withAny } from '../src/ui/cli/flags/ignored-flags.js';

export default class Up extends StartCommand {
  static override summary = 'Start a cluster.';
  static override description =
    `Creates a cluster, restarts a stopped one with its data, or starts the missing nodes of a running one. The nodes are processes that keep running after this command. Returns when the cluster is ready: it has a leader, with shards one for each, or, under Paxos, every node reaches a majority. Of a cluster that was attached with --gateway, it starts the gateway.

Applications connect to the endpoint: one port for the whole cluster, which answers as an ordinary Redis, or with shards as a node of a Redis Cluster. The cluster remembers --no-endpoint and --no-standalone. In a project, conclave.config.json sets these flags: see "conclave init".

Nodes that cannot start are reported, and the others keep running. Exits with code 1 only if those are not a majority, of the cluster or of a shard. After any other failure or an interruption, everything that was started is rolled back.`;

  static override examples = [
    '<%= config.bin %> up',
    '<%= config.bin %> up --port 6379',
    '<%= config.bin %> up --no-standalone',
    '<%= config.bin %> up --data fixtures/keys.redis',
    '<%= config.bin %> up --bind 0.0.0.0 --password-file secret.txt',
    '<%= config.bin %> up --nodes 5 --cluster big',
    '<%= config.bin %> up --nodes 5 --shards 16',
    '<%= config.bin %> up --engine paxos --cluster leaderless',
    '<%= config.bin %> up --engine etcd --cluster store',
    '<%= config.bin %> up --tempo slow',
    '<%= config.bin %> up --dry-run',
    '<%= config.bin %> up --password-file secret.txt',
    '<%= config.bin %> up --ephemeral --cluster test --json',
  ];

  static override flags = {
    ...settingFlags('up'),
    'dry-run': boolean({
      description: 'Print what would be done, and change nothing. Ports and files of data are not checked.',
    }),
    wait: boolean({
      allowNo: true,
      default: true,
      description: 'Wait until the cluster is ready.',
      ...ignored([
        'loading --data needs a cluster that is ready.',
        (line) => line.flags.wait === false && withAny('data')(line) && awaitsData(line),
      ]),
    }),
    rollback: boolean({ allowNo: true, default: true, description: 'Undo everything on failure.' }),
  };

  async run(): Promise<UpPlan | (ClusterStatus & Pick<UpResult, 'failed' | 'unapplied'>)> {
    const { flags, raw } = await this.parse(Up);
    this.isHarmless = flags['dry-run'] || !this.typedFlags.some((name) => name in CLUSTER_SETTINGS);
    const request = { ...(await this.wanted(flags, raw)), wait: flags.wait, rollback: flags.rollback };
    if (flags['dry-run']) {
      const plan = await this.clusters.plan(request);
      this.print(formatPlan(plan));
      if (plan.refused.length > 0) this.context.setExitCode(EXIT_USAGE);
      return plan;
    }
    const result = await this.context.interruptible((signal) => this.start(request, flags, signal));
    this.print(
      formatUpResult(result, this.paint, this.optionFor(request, flags), tableColumnsOf(this.context)),
    );
    this.remarkOn(request, flags, result);
    const { failed, hasLostPower, isUpgraded, status, unapplied = [] } = result;
    return {
      ...status,
      failed,
      ...(hasLostPower && { lostPower: true }),
      ...(isUpgraded && { upgraded: true }),
      ...(request.project && { unapplied }),
    };
  }
}
