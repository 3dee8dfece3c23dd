/** `conclave upgrade`. */
import { boolean } from '@oclif/core/flags';
import { controlOf } from '../src/cluster/api/backend.js';
import type { UpgradeResult } from '../src/cluster/api/upgrade.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';

export default class Upgrade extends BaseCommand {
  static override summary = 'Move a running cluster to the installed version.';
  static override description =
    `Starts the nodes that are down, then restarts the outdated ones one at a time, the leader last. Before each, it waits up to --timeout for a healthy cluster. With three or more voters, the cluster keeps serving, unless its nodes are too old to connect to new ones. For an attached cluster, only the gateway restarts.

On etcd, it then lets the prefix store large collections in parts, which gateways before 0.9.0 cannot read. If other machines use the same prefix, first upgrade each of them with --keep-layout.

Safe to interrupt: run it again to finish. An upgraded cluster cannot go back to an earlier version.`;
  static override examples = [
    '<%= config.bin %> upgrade',
    '<%= config.bin %> upgrade -c staging --timeout 2m',
  ];

  static override flags = {
    'keep-layout': boolean({
      description: 'On etcd, keep the data readable by gateways of earlier releases.',
    }),
  };

  async run(): Promise<UpgradeResult> {
    const { flags } = await this.parse(Upgrade);
    const control = controlOf(this.backend(flags));
    const timeoutMs = this.timeoutMs(flags);
    const result = await this.context.interruptible((signal) =>
      control.upgrade({ timeoutMs, signal, keepsLayout: flags['keep-layout'] }, (step) =>
        this.print(`${step}\n`),
      ),
    );
    this.print(`Cluster "${result.cluster}" ${OUTCOMES[result.outcome]} conclave ${result.version}.\n`);
    return result;
  }
}

const OUTCOMES: Readonly<Record<UpgradeResult['outcome'], string>> = {
  upgraded: 'now runs',
  'up to date': 'already runs',
  'not running': 'has no running process. Its next start will use',
};
