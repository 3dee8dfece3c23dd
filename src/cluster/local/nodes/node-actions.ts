/** Starts, stops, restarts, kills, pauses and resumes single nodes. */

import type { ProcessIdentity, stateOf } from '../../../base/process/process-identity.js';
import { PsRefusedError } from '../../../base/process/table/system-programs.js';
import { isChild } from '../../../base/process/unlisted-processes.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import { hasOwnLog } from '../../../contracts/report/engines.js';
import type { ActionPatience, NodeAction, NodeActionResult } from '../../api/control.js';
import { resolveSelector } from '../../api/selectors.js';
import { reclaimPorts } from '../ports/reclaim-ports.js';
import { requireInSight, withNodesInSight } from '../processes/out-of-sight.js';
import {
  processesBeforeStart,
  requirePermission,
  settledProcessesOf,
  stopGraceMs,
  stopNodes,
} from '../processes/stop-nodes.js';
import { kindOf } from '../registry/cluster-kind.js';
import {
  idsOf,
  neededMembersOf,
  proxyOf,
  requireClusterRecord,
  roleIn,
  settledMembersOf,
  votingMembersOf,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import type { LockWait } from '../registry/operation-lock.js';
import { keepStopped } from '../registry/registry.js';
import { observeFor } from '../state/after-election.js';
import { awaitApplied } from '../state/await-applied.js';
import { observeNodes } from '../state/status.js';
import { type NodeContext, restart, start } from './start-actions.js';
import { awaitWholeShards } from './whole-shards.js';

const SIGNAL_MS_MAX = 2000;
const STARTING: readonly NodeAction[] = ['start', 'restart'];
/** The other actions would cost the clients of the proxy their connections, so they need its name. */
const REPAIRING: readonly NodeAction[] = ['start', 'resume'];

/** Throws a `UserError` for an unknown cluster, node or selector, and if too few nodes start. */
export async function actOnNodes(
  home: Home,
  cluster: string,
  action: NodeAction,
  selector: string,
  options: LockWait & ActionPatience,
): Promise<readonly NodeActionResult[]> {
  const results = await withSelectedNodes(home, cluster, action, selector, options, (present, ids) =>
    carryOut(action, present, ids),
  );
  if (options.untilApplied !== true || !STARTING.includes(action)) return results;
  // The lock is free again, so that a node with a long log can be stopped meanwhile.
  const record = requireClusterRecord(home, cluster);
  const ids = results.map(({ id }) => id);
  if (hasOwnLog(kindOf(record))) await awaitApplied(home, record, ids, options);
  return results;
}

/** Does `work` under the operation lock, with the nodes that `selector` matches for `action`. */
export function withSelectedNodes(
  home: Home,
  cluster: string,
  action: NodeAction,
  selector: string,
  wait: LockWait & ActionPatience,
  work: (context: NodeContext, ids: readonly string[]) => Promise<readonly NodeActionResult[]>,
): Promise<readonly NodeActionResult[]> {
  requireClusterRecord(home, cluster);
  // Actions that only send signals must work on a full disk, too.
  const onlySignals = !STARTING.includes(action);
  const act = async (): Promise<readonly NodeActionResult[]> => {
    const record = requireClusterRecord(home, cluster);
    const members = idsOf(record);
    const processes = STARTING.includes(action)
      ? await processesBeforeStart(home, record, members)
      : await settledProcessesOf(home, cluster, members);
    const isChoosable = (id: string): boolean => roleIn(record, id) !== 'proxy' || REPAIRING.includes(action);
    const settled = settledMembersOf(record)
      .map(({ id }) => id)
      .filter(isChoosable);
    const eligible = (STARTING.includes(action) ? neededMembersOf(record) : members).filter(
      (id) => isChoosable(id) && isEligible(home, action, processes.get(id) ?? []),
    );
    const chosen = resolveSelector(selector, {
      cluster,
      needsOption: record.needsOption,
      members,
      voters: votingMembersOf(record),
      proxy: proxyOf(record),
      // If nothing is left to do, the result says so for every node, as it does for nodes that are named.
      eligible: selector === 'all' && eligible.length === 0 ? settled : eligible,
      ...(await observeFor(home, record, selector, wait)),
      engine: record.engine,
      random: Math.random,
    });
    const stopped = record.isResting ? keepStopped(home, record) : record;
    const present = STARTING.includes(action) ? await reclaimPorts(home, stopped) : stopped;
    return work({ home, record: present, processes, wait }, chosen);
  };
  if (action === 'kill' && wait.ignoresLock) return requireInSight(home, cluster, onlySignals).then(act);
  return withNodesInSight(
    home,
    cluster,
    `node ${action}`,
    { ...wait, isOptional: onlySignals, onlySignals },
    act,
  );
}

/** Selectors such as `random` choose among the nodes on which the action has an effect. */
function isEligible(home: Home, action: NodeAction, processes: readonly ProcessIdentity[]): boolean {
  const states = processes.map(home.machine.stateOf);
  switch (action) {
    case 'start':
      return states.length === 0;
    case 'restart':
      return true;
    case 'stop':
    case 'kill':
      return states.length > 0;
    case 'pause':
      return states.includes('running');
    case 'resume':
      return states.includes('paused');
  }
}

/** The caller holds the operation lock. */
export async function carryOut(
  action: NodeAction,
  context: NodeContext,
  ids: readonly string[],
): Promise<readonly NodeActionResult[]> {
  switch (action) {
    case 'start':
      return start(context, ids);
    case 'restart':
      return restartAndCatchUp(context, ids);
    case 'stop': {
      const outcomes = await stopNodes(
        context.home,
        context.record.name,
        ids,
        stopGraceMs(context.record),
        0,
      );
      return ids.map((id) => ({ id, outcome: outcomes.get(id) ?? 'was not running', pid: null }));
    }
    case 'kill':
      return signalAll(context, ids, 'SIGKILL', ['killed', 'was not running'], 'ended');
    case 'pause':
      return signalAll(context, ids, 'SIGSTOP', ['paused', 'was already paused'], 'paused');
    case 'resume':
      return signalAll(context, ids, 'SIGCONT', ['resumed', 'was not paused'], 'running');
  }
}

/** A script that restarts one node after the other must not stop a shard. With faults or nodes that are down, that cannot be promised. */
async function restartAndCatchUp(
  context: NodeContext,
  ids: readonly string[],
): Promise<readonly NodeActionResult[]> {
  const { record, wait } = context;
  const results = await restart(context, ids);
  if (record.sharding === undefined) return results;
  const nodes = await observeNodes(context.home, record);
  if (nodes.every(({ report }) => report?.faults.length === 0))
    await awaitWholeShards(context.home, record, ids, wait);
  return results;
}

/** Resolves once the processes are in the state that the signal causes. */
async function signalAll(
  context: NodeContext,
  ids: readonly string[],
  signal: NodeJS.Signals,
  [done, unchanged]: readonly [done: string, unchanged: string],
  expected: ReturnType<typeof stateOf>,
): Promise<readonly NodeActionResult[]> {
  const { home } = context;
  requirePermission(home, context.processes, ids);
  const areChildren = ids.every((id) => (context.processes.get(id) ?? []).every(({ pid }) => isChild(pid)));
  // No other command could see that the node is paused.
  if (expected !== 'ended' && home.machine.isTableRefused() && !areChildren)
    throw new PsRefusedError('pause or resume a node that another command has started');
  const incidents = new IncidentFile(context.home.clusterFolder(context.record.name), Date.now);
  return Promise.all(
    ids.map(async (id) => {
      const processes = context.processes.get(id) ?? [];
      const before = processes.map(home.machine.stateOf);
      if (expected !== 'running') incidents.mark('begin', `process ${id}`);
      const sent = processes.filter((identity) => home.machine.signalProcess(identity, signal));
      await Promise.all(
        sent.map((identity) =>
          home.machine.pollUntil(
            { timeoutMs: SIGNAL_MS_MAX },
            () => home.machine.stateOf(identity) === expected,
          ),
        ),
      );
      const pid = expected === 'ended' ? null : (sent[0]?.pid ?? null);
      if (sent.length === 0) return { id, outcome: 'was not running', pid: null };
      if (expected === 'running') incidents.mark('end', `process ${id}`);
      return { id, outcome: before.every((state) => state === expected) ? unchanged : done, pid };
    }),
  );
}
