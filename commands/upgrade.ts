import { controlOf } from '../src/cluster/api/backend.js';
import { clusterOption } from '../src/cluster/api/clusters.js';
import { describeMode } from '../src/cluster/api/status.js';
import type { UpgradeResult } from '../src/cluster/api/upgrade.js';
import { FLOOR } from '../src/contracts/versions/releases.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';

export default class Upgrade extends BaseCommand {
  static override summary = 'Move a running cluster to the installed version.';
  static override description =
    `Restarts the endpoint, also if only that is outdated. Starts the nodes that are down, then restarts the outdated ones one at a time, the leader last. Before each, it waits up to --timeout for a healthy cluster. With three or more voters, the cluster keeps serving. Nodes that are older than ${FLOOR.release} cannot connect to new ones, so they all stop and then start. For an attached cluster, only the gateway restarts.

Safe to interrupt: run it again to finish. An upgraded cluster cannot go back.`;
  static override examples = [
    '<%= config.bin %> upgrade',
    '<%= config.bin %> upgrade -c staging --timeout 2m',
  ];

  async run(): Promise<UpgradeResult> {
    const { flags } = await this.parse(Upgrade);
    const backend = this.backend(flags);
    const timeoutMs = this.timeoutMs(flags);
    const result = await this.context.interruptible((signal) =>
      controlOf(backend).upgrade({ timeoutMs, signal }, (step) => this.print(`${step}\n`)),
    );
    this.print(`Cluster "${result.cluster}" ${OUTCOMES[result.outcome]} conclave ${result.version}.\n`);
    const { endpointPort, engine, isAttached } = backend;
    const lacking = endpointPort === null && !isAttached ? 'no endpoint' : '';
    const mode = [lacking, describeMode(backend.mode, engine, endpointPort !== null)]
      .filter(Boolean)
      .join(', ');
    if (result.outcome === 'upgraded' && mode !== '')
      this.remark(
        `It keeps its mode: ${mode}.\nTo get the defaults for all that you have not chosen, run: conclave down${clusterOption(backend)} && conclave up${clusterOption(backend)}\n`,
      );
    return result;
  }
}

const OUTCOMES: Readonly<Record<UpgradeResult['outcome'], string>> = {
  upgraded: 'now runs',
  'up to date': 'already runs',
  'not running': 'has no running process. Its next start will use',
};
