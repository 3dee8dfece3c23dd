/**
 * Restarts the nodes and the endpoint of a running cluster with the installed version. Only the intent is saved: what is left to
 * do follows from the versions that they run. No other process of a cluster outlives the command or the node that started it.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { packageVersion } from '../../../base/system/package-version.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import { clusterOption } from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import type { Operation } from '../../api/operation.js';
import { electionMsMax } from '../../api/timeouts.js';
import {
  describeDataUpgrade,
  describeOtherVersion,
  type OnUpgradeStep,
  type UpgradedNode,
  type UpgradeResult,
} from '../../api/upgrade.js';
import { startEndpoint, stopEndpoint } from '../endpoint/endpoint-process.js';
import { hasEarlierData } from '../launch/migrations/earlier-data.js';
import { leadersLast, restartInTurn, type Turn } from '../nodes/restart-in-turn.js';
import { LocalRestartable } from '../nodes/restartable.js';
import { requireRestartable } from '../nodes/start-actions.js';
import { awaitWholeShards } from '../nodes/whole-shards.js';
import { awaitSockets } from '../processes/migrations/former-ports.js';
import { findOldProcesses } from '../processes/old-processes.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { processesOf } from '../processes/process-table.js';
import { processesBeforeStart } from '../processes/stop-nodes.js';
import { isSupervised, kindOf, upgradeCommand } from '../registry/cluster-kind.js';
import { type ClusterRecord, neededMembersOf, requireClusterRecord } from '../registry/cluster-record.js';
import { ENDPOINT, knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { endOperation, operationOf, saveOperation } from '../registry/operations.js';
import { awaitNodes } from '../state/node-progress.js';
import { endpointVersion, otherEndpointVersions, otherVersionsOf } from '../state/other-versions.js';
import { membersAmong, type ObservedNode, observeLocalNodes, reportsOf } from '../state/status.js';
import { describeProblem, groupTroubles } from '../state/trouble.js';
import { requirementOf, waitFor } from '../state/wait-for.js';

interface UpgradePlan {
  /** Nodes that are down. They go first. */
  readonly absent: readonly string[];
  readonly outdated: readonly string[];
  /** Some nodes are too old to connect to new ones, so all restart together. */
  readonly isAtOnce: boolean;
}

/** `patience` applies to each step. */
export function upgradeCluster(
  home: Home,
  cluster: string,
  patience: Patience,
  onStep: OnUpgradeStep,
): Promise<UpgradeResult> {
  const { ownsNodes } = kindOf(requireClusterRecord(home, cluster));
  const target = new (ownsNodes ? UpgradedNodes : UpgradedGateway)(home, cluster, patience);
  return withNodesInSight(home, cluster, 'upgrade', { ...patience, takesOldProcesses: true }, () =>
    upgradeLocked(target, onStep),
  );
}

async function upgradeLocked(target: UpgradedNodes, onStep: OnUpgradeStep): Promise<UpgradeResult> {
  const { home, record } = target;
  const cluster = record.name;
  await processesBeforeStart(home, record, neededMembersOf(record));
  const isAtOnce = (await findOldProcesses(home, record)).some((id) => id !== ENDPOINT);
  const nodes = isAtOnce ? await observeLocalNodes(home, record) : await awaitReports(target);

  const plan = planUpgrade(home, record, nodes, isAtOnce);
  const result = { cluster, version: packageVersion(), downtime: downtimeOf(record, plan), nodes: [] };
  const upgradesProcesses = plan.outdated.length > 0 || operationOf(record, 'upgrade') !== undefined;
  const upgradesData = kindOf(record).ownsNodes && hasEarlierData(home, record);
  const restartsEndpoint =
    knownEndpoint(home, cluster) !== null && (upgradesProcesses || mayBeOutdatedEndpoint(home, cluster));
  const ofEndpoint = restartsEndpoint ? ({ endpointChange: 'restarted' } as const) : {};
  if (upgradesProcesses || restartsEndpoint) await requireKnownUsers(home, record);
  const operation: Operation = { kind: 'upgrade', command: upgradeCommand(record) };
  if (!upgradesProcesses && !(upgradesData && nodes.some(isAlive))) {
    if (!restartsEndpoint) return { ...result, outcome: nodes.some(isAlive) ? 'up to date' : 'not running' };
    // No node restarts, so the cluster need not be healthy.
    saveOperation(home, record, operation);
    await restartEndpoint(home, cluster, onStep);
    endOperation(home, record, operation);
    return { ...result, ...ofEndpoint, outcome: 'upgraded' };
  }
  // An upgrade that cannot begin leaves nothing unfinished.
  if (isAtOnce) requireRestartable(home, record, plan.outdated);
  else if (plan.absent.length === 0) await target.awaitHealth();

  saveOperation(home, record, operation);
  if (result.downtime !== null) onStep(`Clients are not served for a moment: ${result.downtime}.`);
  // The endpoint goes first, because a new one understands the nodes of the floor. Otherwise it returns with the nodes.
  if (isAtOnce) await stopEndpoint(home, cluster);
  else if (restartsEndpoint) await restartEndpoint(home, cluster, onStep);
  const done = await restartAll(target, plan, onStep);
  await target.awaitHealth();
  await target.awaitClusterVersion();
  await awaitSockets(home, record, target.patience);
  endOperation(home, record, operation);
  // A start of all nodes has said that itself.
  if (upgradesData && !isAtOnce) onStep(describeDataUpgrade(cluster, result.version));
  return { ...result, ...ofEndpoint, nodes: done, outcome: 'upgraded' };
}

/** The new processes would refuse every application, and only a stopped cluster can be given a password. */
async function requireKnownUsers(home: Home, record: ClusterRecord): Promise<void> {
  if (record.password || !kindOf(record).ownsNodes || (await home.machine.canTellUsers())) return;
  const option = clusterOption(record);
  throw new UserError(
    'NOT_SUPPORTED',
    `"${record.name}" needs a password, because this system does not show which user connects to a port.`,
    `To upgrade it with a generated password: conclave down${option} && conclave up${option}`,
  );
}

/** Also true for a process that is not on file, since its version is unknown. */
function mayBeOutdatedEndpoint(home: Home, cluster: string): boolean {
  const isRunning = (processesOf(home, cluster, [ENDPOINT]).get(ENDPOINT) ?? []).length > 0;
  return isRunning && endpointVersion(home, cluster) !== packageVersion();
}

async function restartEndpoint(home: Home, cluster: string, onStep: OnUpgradeStep): Promise<void> {
  onStep('Restarting the endpoint; its clients have to connect again.');
  await stopEndpoint(home, cluster);
  await startEndpoint(home, cluster);
}

/** Waits for nodes that an interrupted upgrade has only just launched. Throws if the version of one stays unknown. */
function awaitReports({ home, patience, record }: UpgradedNodes): Promise<readonly ObservedNode[]> {
  return awaitNodes(home, record, { ...patience, observe: observeLocalNodes }, (nodes, deadline) => {
    const silent = nodes.filter((node) => isAlive(node) && node.report === null);
    const groups = groupTroubles(nodes, silent);
    if (groups.length === 0) return nodes;
    if (!deadline.isOver && groups.every(({ trouble }) => trouble === 'silent')) return undefined;
    const { hint, problem } = describeProblem(home, record, groups);
    throw new UserError('UNREACHABLE', `Cannot upgrade "${record.name}": ${problem}.`, hint);
  });
}

async function restartAll(
  target: UpgradedNodes,
  { absent, isAtOnce, outdated }: UpgradePlan,
  onStep: OnUpgradeStep,
): Promise<readonly UpgradedNode[]> {
  const { home, record } = target;
  // The majority needs the absent nodes while another one restarts.
  const first: Turn = isAtOnce
    ? { ids: [...outdated, ...absent], step: 'Stopping and starting all nodes' }
    : { ids: absent, step: `Starting ${absent.join(', ')}` };
  const awaitTurn = async (left: readonly string[]): Promise<Turn> => {
    if (first.ids.some((id) => left.includes(id))) return first;
    await target.awaitHealth();
    return leadersLast(record, await observeLocalNodes(home, record), left, 'Upgrading', outdated.length);
  };
  const done = await restartInTurn(target, [...new Set([...first.ids, ...outdated])], awaitTurn, { onStep });
  return done.map(({ id, outcome, pid }) => ({
    id,
    outcome: outcome === 'started' ? outcome : 'upgraded',
    pid,
  }));
}

class UpgradedNodes extends LocalRestartable {
  /** Resolves once every node has caught up and serves. */
  async awaitHealth(): Promise<void> {
    const { home, patience, record } = this;
    const hint = `An upgrade needs every node. Faults end with: conclave fault heal${clusterOption(record)}.`;
    const healthy = requirementOf({ type: 'healthy', text: 'healthy' }, record.engine);
    // Slow clusters need time for an election.
    const timeoutMs = patience.timeoutMs + electionMsMax(record);
    // The upgrade restarts the endpoint itself, so one that is down is no obstacle.
    await waitFor(home, record, { ...healthy, hint, needsEndpoint: false }, timeoutMs, patience.signal);
    await awaitWholeShards(home, record, neededMembersOf(record), patience);
  }

  async awaitClusterVersion(): Promise<void> {
    const { signal, timeoutMs } = this.patience;
    const { version } = FORMATS.clusterVersion;
    const missing = (nodes: readonly ObservedNode[]): string | null =>
      nodes.every(({ report }) => report?.clusterVersion === version)
        ? null
        : 'a member has not confirmed it';
    const hint = 'Every member must be running. To find those that are not: conclave doctor.';
    await waitFor(
      this.home,
      this.record,
      { name: `cluster version ${version}`, missing, hint },
      timeoutMs,
      signal,
    );
  }
}

/** A gateway can restart whatever the state of etcd. */
class UpgradedGateway extends UpgradedNodes {
  override async awaitHealth(): Promise<void> {}
  override async awaitClusterVersion(): Promise<void> {}
}

/** Throws if a process is newer than the installed version. */
function planUpgrade(
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  isAtOnce: boolean,
): UpgradePlan {
  const others = otherVersionsOf(record, reportsOf(nodes));
  const newer = [...others, ...otherEndpointVersions(home, record)].find(({ command }) => command === null);
  if (newer !== undefined) {
    throw new UserError(
      FORMATS.peerProtocol.code,
      describeOtherVersion(record.name, newer),
      'A cluster cannot go back to an earlier version.',
    );
  }
  if (isSupervised(record) && (isAtOnce || others.length > 0)) {
    throw new UserError(
      'NOT_SUPPORTED',
      `The gateway to "${record.name}" runs another version, and only its supervisor can restart it.`,
      'Restart the service that runs "conclave attach --foreground".',
    );
  }
  const alive = nodes.filter(isAlive);
  const members = kindOf(record).ownsNodes ? membersAmong(nodes, record) : null;
  const down = neededMembersOf(record).filter(
    (id) => members?.includes(id) !== false && !alive.some(({ member }) => member.id === id),
  );
  if (isAtOnce) return { absent: down, outdated: alive.map(({ member }) => member.id), isAtOnce };
  return { absent: down, outdated: others.flatMap((other) => other.nodes), isAtOnce };
}

function downtimeOf(record: ClusterRecord, { isAtOnce, outdated }: UpgradePlan): string | null {
  if (outdated.length === 0) return null;
  if (isAtOnce && kindOf(record).ownsNodes)
    return 'the old nodes cannot connect to new ones, so the cluster stops and starts';
  return kindOf(record).downtime;
}

function isAlive({ process }: ObservedNode): boolean {
  return process === 'running' || process === 'paused';
}
