/** Confirms that nodes can serve right now, with a read that needs a majority. */

import { ErrorReply } from '../../../base/resp/reply.js';
import { provenQuorum } from '../../../contracts/report/attached-etcd.js';
import { leadershipOf } from '../../../contracts/report/leadership.js';
import { keyInShard, type ShardId } from '../../../contracts/shards/slots.js';
import { unanswered } from '../../api/client-error.js';
import { nameShards } from '../../api/sharding.js';
import { answerTimeoutMs, electionMsMax } from '../../api/timeouts.js';
import { nodeReport } from '../../client/node-report.js';
import { quorumRead } from '../../client/quorum-read.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { withConnection } from './node-probe.js';
import { applyingOf, asSeen } from './observed-node.js';
import { type ShardGroup, shardGroups } from './shard-status.js';
import { findLeader, hasQuorum, isIsolated, ledReportOf, type ObservedNode, observeNodes } from './status.js';
import { noLeaderError } from './trouble.js';

/** A node without a majority leaves a read unanswered, so this is short. The callers try again until their own time is up. */
const READ_MS = 500;
/**
 * Messages in a row until a follower has an answer: to the leader and back, and two rounds of the leader, if the first
 * one had already begun.
 */
const MESSAGES_MAX = 6;

/** What injected faults may add to a read: about as long as a node tries. */
const SLOW_LINKS_MS = 3000;

/** What to confirm: that the leader still leads, or that every node can serve. */
export type RoundScope = 'leader' | 'every node';

/** Null if it is confirmed, else what is missing. `shards`: those that it is about; null for a cluster without shards. */
export async function missingRound(
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  scope: RoundScope,
  shards: readonly ShardGroup[] | null,
): Promise<string | null> {
  if (shards !== null) {
    return scope === 'leader' ? null : missingReads(home, record, nodes, shards, readMsOf(record, nodes));
  }
  const leader = findLeader(nodes);
  const asked = nodes.filter((node) => (scope !== 'leader' || node === leader) && !isVouchedFor(node, nodes));
  const rounds = await Promise.all(
    asked.map((node) => isConfirmed(home, record, node, readMsOf(record, nodes))),
  );
  const cutOff = asked.filter((_, position) => rounds[position] === false).map(({ member }) => member.id);
  if (cutOff.length === 0) return null;
  return `${cutOff.join(', ')} ${cutOff.length === 1 ? 'does' : 'do'} not reach a majority`;
}

/**
 * The leader with its term, confirmed by a round. Throws `NO_LEADER` if there is no leader, or if none could
 * be confirmed within the time that an election takes. `shard`: left out for the metadata group.
 */
export async function confirmedLeader(
  home: Home,
  record: ClusterRecord,
  timeoutMs: number,
  shard?: ShardId,
): Promise<{ readonly leader: string; readonly term: number }> {
  let hasSeenLeader = false;
  return home.machine.poll(
    { timeoutMs: Math.min(timeoutMs, answerTimeoutMs(record) + electionMsMax(record)) },
    async (deadline) => {
      const nodes = await observeNodes(home, record, Math.min(timeoutMs, answerTimeoutMs(record)));
      const group = shard === undefined ? undefined : shardGroups(record, nodes)[shard];
      const voters = group?.nodes ?? nodes;
      const node = findLeader(voters);
      const term = ledReportOf(node?.report ?? null)?.term;
      if (node !== null && isVouchedFor(node, nodes))
        return { leader: node.member.id, term: leadershipOf(nodes.map(asSeen)).term ?? 0 };
      if (node !== null && term !== undefined) {
        const canRead = record.sharding === undefined && applyingOf(node) === null;
        const holds = canRead
          ? await isConfirmed(home, record, node, readMsOf(record, nodes))
          : isFollowed(voters);
        if (holds) return { leader: node.member.id, term };
      }
      hasSeenLeader ||= node !== null;
      if (!hasSeenLeader || deadline.isOver) throw noLeaderError(home, record, nodes, group);
      return undefined;
    },
  );
}

/**
 * Whether a majority has just reported to follow the leader in its term, so that no other can have been elected before. This confirms
 * the groups of a cluster with shards, since that of all nodes has no keys to read.
 */
export function isFollowed(nodes: readonly ObservedNode[]): boolean {
  const leader = findLeader(nodes);
  if (leader === null || isIsolated(leader, nodes)) return false;
  const reports = nodes.flatMap(({ report }) => ledReportOf(report) ?? []);
  const term = Math.max(...reports.map((report) => report.term));
  const following = nodes.filter((node) => {
    const report = ledReportOf(node.report);
    return node === leader || (report?.leader === leader.member.id && report.term === term);
  });
  return hasQuorum(nodes, following);
}

/** A member of etcd that cannot be asked needs no round, if the gateway has just made one for its report. */
function isVouchedFor({ report }: ObservedNode, nodes: readonly ObservedNode[]): boolean {
  return report === null && provenQuorum(nodes) === 'confirmed';
}

/** How long a read may take. */
function readMsOf({ messageDelayMs = 0 }: ClusterRecord, nodes: readonly ObservedNode[]): number {
  const hasSlowLinks = nodes.some(({ report }) =>
    report?.peers.some(({ receiving, sending }) =>
      [sending, receiving].some((link) => link === 'slow' || link === 'lossy'),
    ),
  );
  return READ_MS + MESSAGES_MAX * messageDelayMs + (hasSlowLinks ? SLOW_LINKS_MS : 0);
}

/** A leader with the same term before and after the round has led during the whole round. */
async function isConfirmed(
  home: Home,
  record: ClusterRecord,
  { member, report }: ObservedNode,
  readMs: number,
): Promise<boolean> {
  const later = await withConnection(home, record, member, {}, async (connection) => {
    const reply = await connection.call(quorumRead(record.engine), readMs);
    return reply instanceof ErrorReply
      ? null
      : nodeReport(connection, record.engine, answerTimeoutMs(record));
  }).catch(() => null);
  if (later?.clusterId !== record.clusterId || report === null) return false;
  const [before, after] = [ledReportOf(report), ledReportOf(later)];
  return before?.role !== 'leader' || (after?.leader === before.leader && after.term === before.term);
}

/** Null if each of `nodes` can read a key of each of `shards`, which takes a majority of that shard. Else what is missing. */
async function missingReads(
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  shards: readonly ShardGroup[],
  timeoutMs: number,
): Promise<string | null> {
  const options = { cluster: record, sharding: record.sharding, timeoutMs };
  const keys = shards.map(({ id }) => keyInShard(id, record.sharding?.shards ?? 1));
  const problems = await Promise.all(
    nodes.map(async (node) => {
      const replies = await withConnection(home, record, node.member, options, (connection) =>
        Promise.all(keys.map((key) => connection.call(['EXISTS', key], timeoutMs).catch(unanswered))),
      ).catch(unanswered);
      const unread = shards.filter((_, place) => typeof replies?.[place] !== 'number');
      return unread.length === 0
        ? null
        : `${node.member.id} does not reach a majority of ${nameShards(unread)}`;
    }),
  );
  return problems.find((problem) => problem !== null) ?? null;
}
