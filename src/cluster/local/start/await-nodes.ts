/** Starts the nodes of a plan, and waits until the cluster serves. */

import { UserError } from '../../../base/errors/user-error.js';
import { hasOwnLog } from '../../../contracts/report/engines.js';
import type { UpOptions, UpResult } from '../../api/clusters.js';
import type { ClusterStatus } from '../../api/status.js';
import { NodeEndedError } from '../launch/node-exit.js';
import { describeFailures, type FailedNode, requireQuorum } from '../launch/node-failure.js';
import { type LaunchOptions, type StartedNodes, startEachNode } from '../launch/start-nodes.js';
import { PORT_ATTEMPTS_MAX, Ports } from '../ports/ports.js';
import { awaitSockets } from '../processes/migrations/former-ports.js';
import { ROLLBACK_GRACE_MS, stopNodes } from '../processes/stop-nodes.js';
import { kindOf } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  idsOf,
  isMajority,
  neededMembersOf,
  settledMembersOf,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { withoutRemovedVoters } from '../registry/intact-data.js';
import { portsOf } from '../registry/node-ports.js';
import { saveClusterRecord } from '../registry/registry.js';
import { awaitApplied } from '../state/await-applied.js';
import { awaitUsable, findEnded, type Judge } from '../state/await-cluster.js';
import { clusterStatus, observeNodes } from '../state/status.js';
import { describeProblem, groupTroubles } from '../state/trouble.js';

/** A few split votes in a row are bad luck; more are a fault. */
const ELECTIONS_MAX = 4;

export interface RunningNodes extends Pick<UpResult, 'failed' | 'proxyChange' | 'started' | 'status'> {
  readonly record: ClusterRecord;
}

export interface NodesOptions extends UpOptions, Pick<LaunchOptions, 'beforeLaunch'> {
  readonly wait: boolean;
  /** No node moves to this port. */
  readonly endpointPort: number | undefined;
}

/** A new cluster starts completely or not at all. */
export function startNewNodes(
  home: Home,
  record: ClusterRecord,
  options: NodesOptions,
): Promise<RunningNodes> {
  return startNodes(home, record, neededMembersOf(record), options, throwFirst);
}

/** Throws `NodesFailedError` if too few nodes are left for a quorum. */
export async function startMissingNodes(
  home: Home,
  record: ClusterRecord,
  down: readonly string[],
  options: NodesOptions,
): Promise<RunningNodes> {
  if (options.wait) await requireAble(home, record);
  if (down.length === 0) {
    const { status } = await awaitStart(home, { record, launched: [], failed: [] }, options, () => undefined);
    return { started: [], failed: [], record, status };
  }
  return startNodes(home, record, down, options, (failed, isSettled) => {
    const able = neededMembersOf(record).filter((id) => !failed.some((one) => one.id === id));
    // Only once all nodes have settled can the error name every node that cannot start.
    if (isSettled) requireQuorum(home, record, failed, able);
  });
}

/**
 * Throws if so many nodes are paused or isolated that there can be no quorum. Someone did that on purpose, so
 * `up` does not undo it.
 */
async function requireAble(home: Home, record: ClusterRecord): Promise<void> {
  const groups = groupTroubles(await observeNodes(home, record)).filter(
    ({ trouble }) => trouble === 'paused' || trouble === 'isolated',
  );
  const stuck = groups.flatMap(({ ids }) => ids);
  const able = settledMembersOf(record)
    .map(({ id }) => id)
    .filter((id) => !stuck.includes(id));
  if (isMajority(withoutRemovedVoters(home, record), able)) return;
  const { problem, hint } = describeProblem(home, record, groups);
  throw new UserError('NO_QUORUM', `The cluster "${record.name}" cannot serve: ${problem}.`, hint);
}

function throwFirst(failed: readonly FailedNode[]): void {
  const [first] = failed;
  if (first !== undefined) throw first.error;
}

/**
 * Starts nodes in parallel. A cluster that was never ready moves to other ports if some turn out to be taken.
 */
async function startNodes(
  home: Home,
  planned: ClusterRecord,
  ids: readonly string[],
  options: NodesOptions,
  judge: Judge,
): Promise<RunningNodes> {
  const avoid = [options.endpointPort];
  let record = planned;
  for (let attempt = 1; ; attempt += 1) {
    options.signal?.throwIfAborted();
    const started = await startEachNode(home, record, ids, { beforeLaunch: options.beforeLaunch });
    record = started.record;
    const mayMove = canChangePorts(record, ids);
    try {
      const ready = await awaitStart(home, started, options, (failed, isSettled) => {
        if (mayMove) throwFirst(failed.filter(({ error }) => isPortTaken(error)));
        judge(failed, isSettled);
      });
      if (options.wait && !record.formed) saveClusterRecord(home, { ...record, formed: true });
      const failed = describeFailures(ready.failed);
      const running = ids.filter((id) => !failed.some((one) => one.id === id));
      return { record, status: ready.status, started: running, failed };
    } catch (error) {
      if (!mayMove || !isPortTaken(error) || attempt === PORT_ATTEMPTS_MAX) throw error;
      await stopNodes(home, record.name, ids, ROLLBACK_GRACE_MS);
      avoid.push(...record.members.filter(({ id }) => id === error.node).flatMap(portsOf));
      record = await new Ports(home, record.name, avoid).moveNodes(record);
    }
  }
}

async function awaitStart(
  home: Home,
  started: StartedNodes,
  options: NodesOptions,
  judge: Judge,
): Promise<{ readonly status: ClusterStatus; readonly failed: readonly FailedNode[] }> {
  const { record, launched } = started;
  if (options.wait) {
    const electionsMs = options.isPatient ? ELECTIONS_MAX * 2 * record.electionTimeoutMs : 0;
    const timeoutMs = Math.max(options.timeoutMs, electionsMs);
    const usable = await awaitUsable(home, started, judge, { ...options, timeoutMs });
    const present = await awaitSockets(home, record, options);
    if (present !== record) return { ...usable, status: await clusterStatus(home, present) };
    if (!hasOwnLog(kindOf(record)) || !record.formed) return usable;
    const ids = idsOf(record);
    const status = await awaitApplied(home, record, ids, options);
    // Applying its log may end a node, as when its data does not fit into the memory.
    const ended = findEnded(home, record, launched).filter(({ id }) =>
      usable.failed.every((one) => one.id !== id),
    );
    const failed = [...usable.failed, ...ended];
    judge(failed, true);
    return { status, failed };
  }
  const failed = [...started.failed, ...findEnded(home, record, launched)];
  judge(failed, true);
  return { status: await clusterStatus(home, record), failed };
}

/** Ports can change only if the user did not choose them and the cluster was never ready. */
function canChangePorts(record: ClusterRecord, ids: readonly string[]): boolean {
  return !record.formed && !record.portsFixed && ids.length === record.members.length;
}

function isPortTaken(error: unknown): error is NodeEndedError {
  return error instanceof NodeEndedError && error.fatalCode === 'PORT_TAKEN';
}
