/** Waits until a cluster that was just started is ready. */

import { UserError } from '../../../base/errors/user-error.js';
import { Deadline } from '../../../base/system/poll.js';
import { durationText } from '../../../base/text/duration.js';
import { witnessCluster } from '../../../contracts/liveness/cluster-witness.js';
import { clusterOption } from '../../api/clusters.js';
import { NodesFailedError, type StartPatience } from '../../api/control.js';
import { shardsLack } from '../../api/sharding.js';
import { type ClusterStatus, describeAnswers } from '../../api/status.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import type { LaunchedNode } from '../launch/launch.js';
import { explainEnd } from '../launch/node-exit.js';
import { describeFailures, type FailedNode } from '../launch/node-failure.js';
import type { StartedNodes } from '../launch/start-nodes.js';
import { kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { CommitTracker } from './commit-tracker.js';
import { NodeProgress } from './node-progress.js';
import { nodesCutOff } from './observed-node.js';
import { type ShardGroup, shardGroups } from './shard-status.js';
import {
  findLeader,
  hasStarted,
  isIsolated,
  type ObservedNode,
  observeNodes,
  settledAmong,
  summarize,
} from './status.js';
import { diagnoseShards } from './trouble.js';

/** A node that cannot write its log, as on a full disk, is asked after this time. */
const LOADING_MS_MAX = 500;
/** How long a new cluster that can serve is given to bring its leaders into place. */
const PLACING_MS_MAX = 3000;

/** Throws if too many nodes have failed. `isSettled`: all the others have answered, so no more will fail. */
export type Judge = (failed: readonly FailedNode[], isSettled: boolean) => void;

/**
 * Resolves once every launched node has answered or exited and the cluster can serve: a leader has committed
 * an entry of its own term (Raft, section 8), also in each shard, or every node that answers reaches a majority (Paxos). If the
 * cluster can serve when the time is up, nodes that have not answered count as failed. Throws on timeout,
 * when `signal` is aborted, and whatever `judge` throws.
 */
export async function awaitUsable(
  home: Home,
  { record, launched, failed }: StartedNodes,
  judge: Judge,
  options: StartPatience,
): Promise<{ readonly status: ClusterStatus; readonly failed: readonly FailedNode[] }> {
  witnessCluster(home.clusterFolder(record.name));
  const isUsable = usabilityOf(record);
  const waitingAmong = shardCheck();
  let silent = launched.map(({ id }) => id);
  let wasReady = false;
  let placing: Deadline | undefined;
  const progress = new NodeProgress();
  const deadline = new Deadline(options.timeoutMs, home.machine.timeouts);
  // Asking nodes that are still loading their program would only take processor time from them.
  await home.machine.pollUntil({ ...options, timeoutMs: Math.min(options.timeoutMs, LOADING_MS_MAX) }, () =>
    launched.every((node) => node.ended() !== null || node.hasLogged()),
  );
  return home.machine.poll({ ...options, deadline }, async () => {
    options.signal?.throwIfAborted();
    const ended = findEnded(home, record, launched);
    const allFailed = [...failed, ...ended];
    const hasEnded = (id: string): boolean => ended.some((one) => one.id === id);
    judge(allFailed, silent.every(hasEnded));
    const nodes = await observeNodes(home, record, Math.min(options.timeoutMs, answerTimeoutMs(record)));
    progress.extend(deadline, nodes);
    const status = summarize(record, nodes);
    const started = nodes.filter((node) => hasStarted(node, nodes)).map(({ member }) => member.id);
    silent = launched.map(({ id }) => id).filter((id) => !hasEnded(id) && !started.includes(id));
    const usable = status.quorum && isUsable(nodes);
    const waiting = waitingAmong(shardGroups(record, nodes));
    const isReady = usable && silent.length === 0 && waiting.length === 0;
    const stopped = usable && silent.length === 0 ? waiting.filter(lacksNodes) : [];
    if (stopped.length > 0) throw shardsError(home, record, stopped, allFailed);
    // Check twice: a node may exit right after it has started, as on a full disk.
    if (isReady && wasReady) {
      placing ??= new Deadline(PLACING_MS_MAX, home.machine.timeouts);
      if (!willRedirectAnew(record, status) || placing.isOver) return { status, failed: allFailed };
    }
    wasReady = isReady;
    options.onProgress?.(status);
    if (deadline.isOver) {
      if (!usable) {
        judge(allFailed, true);
        throw timeoutError(record, status, options.timeoutMs);
      }
      const withSilent = [...allFailed, ...silent.map((id) => silentNode(record, id, options.timeoutMs))];
      judge(withSilent, true);
      if (waiting.length > 0) throw shardsError(home, record, waiting, withSilent);
      return { status, failed: withSilent };
    }
    return undefined;
  });
}

/** The node is running and may still become ready. */
export function silentNode(record: ClusterRecord, id: string, waitedMs: number): FailedNode {
  const message = `Node ${id} was started, but did not answer within ${durationText(waitedMs)}.`;
  return { id, error: new UserError('TIMEOUT', message, `See: conclave logs ${id}${clusterOption(record)}`) };
}

/** If a node is slow to start, another wins its shard and soon hands it over. The first client would then get MOVED from a master. */
function willRedirectAnew({ formed, sharding }: ClusterRecord, { shards }: ClusterStatus): boolean {
  if (formed || sharding?.redirects !== true) return false;
  return shards.some(({ leader, planned }) => leader !== planned[0]);
}

function usabilityOf(record: ClusterRecord): (nodes: readonly ObservedNode[]) => boolean {
  if (!kindOf(record).hasLeader) return (nodes) => nodesCutOff(settledAmong(nodes)).length === 0;
  return leaderCheck();
}

function leaderCheck(): (nodes: readonly ObservedNode[]) => boolean {
  const commits = new CommitTracker();
  return (nodes) => {
    const leader = findLeader(nodes);
    return leader !== null && !isIsolated(leader, nodes) && commits.hasLeaderCommitted(nodes);
  };
}

/** The function that it returns picks the shards that cannot take writes yet. */
function shardCheck(): (shards: readonly ShardGroup[]) => readonly ShardGroup[] {
  const checks: ReturnType<typeof leaderCheck>[] = [];
  return (shards) =>
    shards.filter(({ id, nodes, quorum }) => {
      checks[id] ??= leaderCheck();
      return !checks[id](nodes) || !quorum;
    });
}

/** Whether waiting is in vain, because a majority of its replicas has failed, or is paused or isolated. */
function lacksNodes({ nodes }: ShardGroup): boolean {
  const missing = nodes.filter((node) => node.process !== 'running' || isIsolated(node, nodes));
  return nodes.length > 0 && 2 * missing.length >= nodes.length;
}

/** The other shards serve, so the nodes that have started keep running. */
function shardsError(
  home: Home,
  record: ClusterRecord,
  shards: readonly ShardGroup[],
  failed: readonly FailedNode[],
): NodesFailedError {
  const diagnosis = diagnoseShards(home, record, shards);
  const failures = describeFailures(failed);
  const problem =
    diagnosis === null
      ? shardsLack(shards, 'leader yet')
      : `${shardsLack(shards, 'quorum')}: ${diagnosis.problem}`;
  return new NodesFailedError(
    diagnosis === null ? 'NO_LEADER' : 'NO_QUORUM',
    `In "${record.name}", ${problem}.${failures.map(({ id, message }) => `\n${id}: ${message}`).join('')}`,
    // Whether a node that failed can be rebuilt depends on what the others have of each shard.
    failures.length > 0
      ? 'Run: conclave doctor'
      : (diagnosis?.hint ?? `See: conclave status${clusterOption(record)}`),
    failures,
  );
}

/** The launched nodes whose processes have exited, each with the reason. */
export function findEnded(
  home: Home,
  record: ClusterRecord,
  launched: readonly LaunchedNode[],
): readonly FailedNode[] {
  return launched.flatMap((node) => {
    const error = explainEnd(home, record, node);
    return error === null ? [] : [{ id: node.id, error }];
  });
}

function timeoutError(record: ClusterRecord, status: ClusterStatus, timeoutMs: number): UserError {
  const isLeaderless = kindOf(record).hasLeader && status.leader === null;
  return new UserError(
    isLeaderless ? 'NO_LEADER' : 'TIMEOUT',
    `The cluster "${record.name}" was not ready within ${durationText(timeoutMs)}: ` +
      `${describeAnswers(status)}, and ${whatIsMissing(record, status)}.`,
    `Nodes with millions of keys take longer to start: allow more time with --timeout. Or see: conclave logs${clusterOption(record)}`,
  );
}

function whatIsMissing(record: ClusterRecord, { leader }: ClusterStatus): string {
  if (!kindOf(record).hasLeader) return 'some cannot reach a majority';
  return leader === null ? 'there is no leader' : `the leader ${leader} has not committed anything yet`;
}
