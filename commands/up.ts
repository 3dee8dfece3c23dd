/** `conclave up`. */

import { boolean } from '@oclif/core/flags';
import type { UpRequest, UpResult } from '../src/cluster/api/clusters.js';
import type { ClusterStatus } from '../src/cluster/api/status.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { creationFlags } from '../src/ui/cli/clusters/creation-flags.js';
import { formatFailures } from '../src/ui/cli/clusters/failures-text.js';
import { warnOfReaders } from '../src/ui/cli/clusters/given-password.js';
import { START_PROGRESS_LINE_MS } from '../src/ui/cli/clusters/start-progress.js';
import { formatChangedData, formatUpResult, runUp } from '../src/ui/cli/clusters/up-command.js';
import { givenFlags } from '../src/ui/cli/flags/given-flags.js';
import { dataFlag } from '../src/ui/cli/flags/value-flags.js';
import { describeUnapplied, projectRequest } from '../src/ui/cli/project/project-request.js';

export default class Up extends BaseCommand {
  static override summary = 'Start a cluster.';
  static override description =
    `Creates a cluster, restarts a stopped one with its data, or starts the missing nodes of a running one. The nodes are processes that keep running after this command. Returns when the cluster is ready: it has a leader, with shards one for each, or, under Paxos, every node reaches a majority.

For an application that is written for a single Redis, use --standalone: one port for the whole cluster, which answers as an ordinary Redis. In a project, conclave.config.json sets these flags: see "conclave init".

Nodes that cannot start are reported, and the others keep running. Exits with code 1 only if those are not a majority, of the cluster or of a shard. After any other failure or an interruption, everything that was started is rolled back.`;

  static override examples = [
    '<%= config.bin %> up --standalone',
    '<%= config.bin %> up',
    '<%= config.bin %> up --standalone --port 6379',
    '<%= config.bin %> up --standalone --data fixtures/keys.redis',
    '<%= config.bin %> up --standalone --bind 0.0.0.0 --password-file secret.txt',
    '<%= config.bin %> up --nodes 5 --cluster big',
    '<%= config.bin %> up --nodes 5 --shards 16 --endpoint',
    '<%= config.bin %> up --engine paxos --cluster leaderless',
    '<%= config.bin %> up --engine etcd --cluster store',
    '<%= config.bin %> up --tempo slow',
    '<%= config.bin %> up --password-file secret.txt',
    '<%= config.bin %> up --ephemeral --cluster test --json',
  ];

  static override flags = {
    ...creationFlags,
    data: dataFlag,
    wait: boolean({ allowNo: true, default: true, description: 'Wait until the cluster is ready.' }),
    rollback: boolean({ allowNo: true, default: true, description: 'Undo everything on failure.' }),
  };

  protected override isHarmless = true;

  async run(): Promise<ClusterStatus & Pick<UpResult, 'failed' | 'unapplied'>> {
    const { flags, raw } = await this.parse(Up);
    const project = await this.project(flags);
    const request: UpRequest = {
      ...(await projectRequest(project, flags, givenFlags(flags, raw), this.context)),
      name: this.clusterName(flags),
      wait: flags.wait,
      rollback: flags.rollback,
    };
    const result = await runUp(this.clusters, request, {
      timeoutMs: this.timeoutMs(flags),
      isPatient: flags.timeout === undefined,
      progress: this.progress(START_PROGRESS_LINE_MS),
      interruptible: this.context.interruptible,
    });
    const isImplied = project !== null && flags.cluster === undefined;
    this.print(formatUpResult(result, this.paint, isImplied ? '' : undefined));
    this.remark(
      warnOfReaders(request.defaults.passwordFile) +
        formatFailures(result.failed) +
        formatChangedData(result),
    );
    const { failed, status, unapplied = [] } = result;
    for (const setting of unapplied) this.warning(describeUnapplied(setting));
    return { ...status, failed, ...(project && { unapplied }) };
  }
}
