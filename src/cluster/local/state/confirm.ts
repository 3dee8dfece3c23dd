/** Confirms that nodes can serve right now, with a read that needs a majority. */

import { ErrorReply } from '../../../base/resp/reply.js';
import { provenQuorum } from '../../../contracts/report/attached-etcd.js';
import { leadershipOf } from '../../../contracts/report/leadership.js';
import { keyInShard, type ShardId } from '../../../contracts/shards/slots.js';
import { unanswered } from '../../api/client-error.js';
import { nameShards } from '../../api/sharding.js';
import { answerTimeoutMs, electionMsMax, travelMsMax } from '../../api/timeouts.js';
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
  if (scope === 'leader' && hasOnlyLease(record, nodes)) return 'the leader does not reach a majority';
  // If etcd does not show its leader, a round of any member proves that there is one.
  const first = findLeader(nodes) ?? nodes.find(({ report }) => report !== null);
  const asked = nodes.filter(
    (node) => node === first || (scope !== 'leader' && !isSilentMember(node, nodes)),
  );
  const rounds = await Promise.all(asked.map((node) => isConfirmed(home, record, node, nodes)));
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
      const term = node && termLedBy(node, voters);
      if (node !== null && term !== null) {
        const canRead = record.sharding === undefined && applyingOf(node) === null;
        const holds = canRead
          ? !hasOnlyLease(record, nodes) && (await isConfirmed(home, record, node, nodes))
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

/** Under a lease, a read needs no round. It would confirm a leader that has just been cut off, whose successor the user is waiting for. */
function hasOnlyLease({ leaseReads }: ClusterRecord, nodes: readonly ObservedNode[]): boolean {
  return leaseReads === true && !isFollowed(nodes);
}

/** The term in which the node leads, by its own report or, for a silent member of etcd, by those of the others. Null if it does not lead. */
function termLedBy(node: ObservedNode, nodes: readonly ObservedNode[]): number | null {
  const own = ledReportOf(node.report);
  if (own !== null) return own.role === 'leader' ? own.term : null;
  const { leader, term } = leadershipOf(nodes.map(asSeen));
  return isSilentMember(node, nodes) && leader === node.member.id ? term : null;
}

/** Whether a member of a working etcd gives the gateway no status. It may be behind a tunnel, or it may just have ended. */
function isSilentMember({ report }: ObservedNode, nodes: readonly ObservedNode[]): boolean {
  return report === null && provenQuorum(nodes) === 'confirmed';
}

/** How long a read may take. */
function readMsOf(record: ClusterRecord, nodes: readonly ObservedNode[]): number {
  // An attached etcd that has just served may be far away.
  if (provenQuorum(nodes) === 'confirmed') return answerTimeoutMs(record);
  const hasSlowLinks = nodes.some(({ report }) =>
    report?.peers.some(({ receiving, sending }) =>
      [sending, receiving].some((link) => link === 'slow' || link === 'lossy'),
    ),
  );
  return READ_MS + MESSAGES_MAX * travelMsMax(record) + (hasSlowLinks ? SLOW_LINKS_MS : 0);
}

/** A leader with the same term before and after the round has led during the whole round. */
async function isConfirmed(
  home: Home,
  record: ClusterRecord,
  node: ObservedNode,
  nodes: readonly ObservedNode[],
): Promise<boolean> {
  const { member, report } = node;
  const later = await withConnection(home, record, member, {}, async (connection) => {
    const reply = await connection.call(quorumRead(record.engine), readMsOf(record, nodes));
    return reply instanceof ErrorReply
      ? null
      : nodeReport(connection, record.engine, answerTimeoutMs(record));
  }).catch(() => null);
  if (later?.clusterId !== record.clusterId) return false;
  const [term, after] = [termLedBy(node, nodes), ledReportOf(later)];
  return term === null ? report !== null : after?.leader === member.id && after.term === term;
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
