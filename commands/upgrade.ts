/** `conclave upgrade`. */
import { boolean } from '@oclif/core/flags';
import { UserError } from '../src/base/errors/user-error.js';
import { controlOf } from '../src/cluster/api/backend.js';
import { clusterOption } from '../src/cluster/api/clusters.js';
import { describeGateways, listGateways } from '../src/cluster/api/gateways.js';
import { describeMode } from '../src/cluster/api/status.js';
import { PREFIX_REQUIREMENT, type UpgradeResult } from '../src/cluster/api/upgrade.js';
import type { ClusterSettings } from '../src/contracts/settings/cluster-settings.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { ignored, withAny } from '../src/ui/cli/flags/ignored-flags.js';

export default class Upgrade extends BaseCommand {
  static override summary = 'Move a running cluster to the installed version.';
  static override description =
    `Restarts the endpoint, also if only that is outdated. Starts the nodes that are down, then restarts the outdated ones one at a time, the leader last. Before each, it waits up to --timeout for a healthy cluster. With three or more voters, the cluster keeps serving, unless its nodes are too old to connect to new ones. For an attached cluster, only the gateway restarts.

On etcd, it then lets the prefix store hash fields that expire, which gateways before 0.10.0 cannot read, and large collections in parts. Other machines may use the prefix of an attached cluster, so there it asks first. Without a terminal or --yes, it leaves that prefix as it is, names the remaining step, and exits with code 0. It lists the gateways of the prefix, but cannot see those before 0.10.0. If a listed one is too old, the prefix stays as it is, and --yes exits with code 1.

Safe to interrupt: run it again to finish. An upgraded cluster cannot go back to an earlier version.`;
  static override examples = [
    '<%= config.bin %> upgrade',
    '<%= config.bin %> upgrade -c staging --timeout 2m',
    '<%= config.bin %> upgrade -c prod --yes',
  ];

  static override flags = {
    'keep-layout': boolean({
      description: 'On etcd, keep the data readable by gateways of earlier releases.',
    }),
    yes: boolean({
      char: 'y',
      description: 'Confirm that all gateways of an attached prefix run 0.10.0 or later.',
      ...ignored(['with --keep-layout, there is nothing to confirm.', withAny('keep-layout')]),
    }),
  };

  async run(): Promise<UpgradeResult> {
    const { flags } = await this.parse(Upgrade);
    const backend = this.backend(flags);
    const projectSettings = await this.projectSettingsOf(backend.name);
    const options = { timeoutMs: this.timeoutMs(flags), keepsLayout: flags['keep-layout'], projectSettings };
    const upgrade = (isConfirmed: boolean): Promise<UpgradeResult> =>
      this.context.interruptible((signal) =>
        controlOf(backend).upgrade({ ...options, isConfirmed, signal }, (step) => this.print(`${step}\n`)),
      );
    const result = await upgrade(flags.yes);
    this.print(`Cluster "${result.cluster}" ${OUTCOMES[result.outcome]} conclave ${result.version}.\n`);
    const mode = describeMode(backend.mode, backend.engine, backend.endpointPort !== null);
    if (result.outcome === 'upgraded' && mode !== '')
      this.remark(
        `It keeps its mode: ${mode}.\nTo get the defaults for all that you have not chosen, run: conclave down${clusterOption(backend)} && conclave up${clusterOption(backend)}\n`,
      );
    if (result.gateways !== undefined) this.print(`\n${describeGateways(result.gateways)}\n`);
    if (result.expiringFields !== false) return result;
    const remaining = `conclave upgrade --yes${clusterOption(backend)}`;
    if (flags.yes) return unlessHeldBack(result, remaining);
    this.print(remainingStep(result));
    if (result.heldBackBy) this.print(`${HELD_BACK}\n${listGateways(result.heldBackBy)}\n`);
    else if (await this.isConfirmed()) return unlessHeldBack(await upgrade(true), remaining);
    this.print(`The prefix is unchanged. Once all gateways are upgraded, run:\n  ${remaining}\n`);
    return { ...result, remaining };
  }

  /** A mistake in the file must not hold up an upgrade. The next start reports it. */
  private async projectSettingsOf(cluster: string): Promise<ClusterSettings | undefined> {
    const { project } = this.clusters.settings;
    if (project?.cluster !== cluster) return undefined;
    const { readProject } = await import('../src/ui/cli/project/read-project.js');
    try {
      return (await readProject(project)).settings;
    } catch (error) {
      if (error instanceof UserError) return undefined;
      throw error;
    }
  }

  /** The gateway is upgraded by now, so neither a no nor a missing terminal is a failure. */
  private async isConfirmed(): Promise<boolean> {
    try {
      await this.confirm(QUESTION, { asksInScript: true });
      return true;
    } catch (error) {
      if (error instanceof UserError && ['NOT_CONFIRMED', 'CONFIRMATION_NEEDED'].includes(error.code))
        return false;
      throw error;
    }
  }
}

function unlessHeldBack(result: UpgradeResult, command: string): UpgradeResult {
  if (result.heldBackBy === undefined) return result;
  throw new UserError(
    'UPGRADE_NEEDED',
    `${HELD_BACK}\n${listGateways(result.heldBackBy)}`,
    `Upgrade or stop them, then run: ${command}`,
  );
}

function remainingStep({ collections }: UpgradeResult): string {
  const parts = collections === 'whole' ? 'storing large collections in parts,\nand ' : '';
  return `
One step remains: ${parts}allowing hash fields that expire. It cannot be undone.
${PREFIX_REQUIREMENT}
An application behind an earlier gateway would get errors and could lose data.
`;
}

const HELD_BACK = 'These gateways are too old, and hold the upgrade of the prefix back:';
const QUESTION = 'Do all gateways run 0.10.0 or later? If so, change the prefix for good?';

const OUTCOMES: Readonly<Record<UpgradeResult['outcome'], string>> = {
  upgraded: 'now runs',
  'up to date': 'already runs',
  'not running': 'has no running process. Its next start will use',
};
