/**
 * Starts and restarts nodes. If some cannot start, the others do, and the result says why each of them
 * failed.
 */

import { UserError } from '../../../base/errors/user-error.js';
import type { ProcessIdentity } from '../../../base/process/process-identity.js';
import type { NodeActionResult } from '../../api/control.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { resumeEndpoint } from '../endpoint/endpoint-process.js';
import {
  describeFailures,
  type FailedNode,
  failedNode,
  nodesFailedError,
  requireQuorum,
} from '../launch/node-failure.js';
import { type StartedNodes, startEachNode } from '../launch/start-nodes.js';
import { requirePermission, stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { type ClusterRecord, nodeDataFolder } from '../registry/cluster-record.js';
import { checkDataFolders } from '../registry/data-folders.js';
import type { Home } from '../registry/home.js';
import type { LockWait } from '../registry/operation-lock.js';
import { findEnded, silentNode } from '../state/await-cluster.js';
import { NodeProgress } from '../state/node-progress.js';
import { hasStarted, observeLocalNodes } from '../state/status.js';

/** What an action on nodes works with. */
export interface NodeContext {
  readonly home: Home;
  readonly record: ClusterRecord;
  readonly processes: ReadonlyMap<string, readonly ProcessIdentity[]>;
  readonly wait: LockWait;
}

/**
 * Resolves once every started node has answered or exited. Throws if none could be started, or too few for a
 * quorum.
 */
export function start(context: NodeContext, ids: readonly string[]): Promise<readonly NodeActionResult[]> {
  return startAll(context, ids, [], 'started');
}

/** Like `start`, but does not stop a running node that could not start again. */
export async function restart(
  context: NodeContext,
  ids: readonly string[],
): Promise<readonly NodeActionResult[]> {
  const { home, record, processes } = context;
  requirePermission(home, processes, ids);
  const failed = ids.flatMap((id) => obstacleTo(home, record, id, (processes.get(id) ?? []).length > 0));
  const sound = ids.filter((id) => !failed.some((one) => one.id === id));
  await stopNodes(home, record.name, sound, stopGraceMs(record));
  const left = new Map([...processes].filter(([id]) => !sound.includes(id)));
  return startAll({ ...context, processes: left }, ids, failed, 'restarted');
}

/** Throws if `restart` would leave one of these running nodes as it is. */
export function requireRestartable(home: Home, record: ClusterRecord, ids: readonly string[]): void {
  const [obstacle] = ids.flatMap((id) => obstacleTo(home, record, id, true));
  if (obstacle !== undefined) throw obstacle.error;
}

/** Has one element if the node might not start again. */
function obstacleTo(
  home: Home,
  record: ClusterRecord,
  id: string,
  isRunning: boolean,
): readonly FailedNode[] {
  try {
    checkDataFolders(home, record, [id]);
  } catch (error) {
    return [failedNode(id, error)];
  }
  const folder = nodeDataFolder(home, record, id);
  if (!isRunning || !home.machine.isFull(folder)) return [];
  const message = `${id} was not restarted and is still running: the disk that holds ${folder} is full, so it might not start again.`;
  return [failedNode(id, new UserError('DISK_FULL', message, 'Free some space first.'))];
}

async function startAll(
  context: NodeContext,
  ids: readonly string[],
  failedBefore: readonly FailedNode[],
  word: string,
): Promise<readonly NodeActionResult[]> {
  const { home, record, processes } = context;
  const isDown = (id: string): boolean => (processes.get(id) ?? []).length === 0;
  const isFailed = (failed: readonly FailedNode[], id: string): boolean =>
    failed.some((one) => one.id === id);
  const down = ids.filter((id) => isDown(id) && !isFailed(failedBefore, id));
  const started = await startEachNode(home, record, down);
  const failed = [...failedBefore, ...(await awaitAnswers(context, started))];
  const able = record.members
    .map(({ id }) => id)
    .filter((id) => !isDown(id) || (down.includes(id) && !isFailed(failed, id)));
  if (failed.length === ids.length) throw nodesFailedError(home, record, failed, able);
  await resumeEndpoint(home, record);
  requireQuorum(home, record, failed, able);
  return ids.map((id) => {
    const [failure] = describeFailures(failed.filter((one) => one.id === id));
    if (failure !== undefined) return { id, outcome: 'did not start', pid: null, failure };
    const fresh = started.launched.find((node) => node.id === id);
    if (fresh !== undefined) return { id, outcome: word, pid: fresh.identity?.pid ?? null };
    return { id, outcome: 'already running', pid: processes.get(id)?.[0]?.pid ?? null };
  });
}

/** Resolves with the nodes that failed once each of the others has answered. */
async function awaitAnswers(
  { home, wait }: NodeContext,
  { failed, launched, record }: StartedNodes,
): Promise<readonly FailedNode[]> {
  const answered = new Set<string>();
  const progress = new NodeProgress();
  return home.machine.poll(wait, async (deadline) => {
    const ended = findEnded(home, record, launched);
    const silent = record.members.filter(
      ({ id }) =>
        launched.some((node) => node.id === id) && !ended.some((node) => node.id === id) && !answered.has(id),
    );
    if (silent.length === 0) return [...failed, ...ended];
    const nodes = await observeLocalNodes(home, record, Math.min(wait.timeoutMs, answerTimeoutMs(record)));
    progress.extend(deadline, nodes);
    for (const node of nodes) if (hasStarted(node, nodes)) answered.add(node.member.id);
    if (deadline.isOver) {
      const late = silent.filter(({ id }) => !answered.has(id));
      return [...failed, ...ended, ...late.map(({ id }) => silentNode(record, id, wait.timeoutMs))];
    }
    return undefined;
  });
}
