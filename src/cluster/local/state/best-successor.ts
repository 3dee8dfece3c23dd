/** Chooses the node that should lead next. `shard` is left out for the metadata group. */

import { UserError } from '../../../base/errors/user-error.js';
import type { EtcdReport } from '../../../contracts/report/etcd-report.js';
import type { RaftReport } from '../../../contracts/report/raft-report.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { clusterOption } from '../../api/clusters.js';
import { leaderlessError } from '../../api/selectors.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, roleIn } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { queryNode } from './node-probe.js';
import { shardGroups } from './shard-status.js';
import { findLeader, ledReportOf, type ObservedNode, observeNodes } from './status.js';
import { describeProblem, groupTroubles, noLeaderError, type Trouble } from './trouble.js';

/** They keep clients out, not the other nodes. */
const ONLY_FOR_CLIENTS: ReadonlySet<Trouble> = new Set(['locked', 'refusing']);

/** The first of `rankSuccessors`. Throws if no one can lead. */
export async function bestSuccessor(home: Home, record: ClusterRecord, shard?: ShardId): Promise<string> {
  const [best] = await successors(home, record, shard);
  return best.id;
}

/** Any follower that could take over, and is not further behind than the others. Throws if no one can lead. */
export async function randomSuccessor(home: Home, record: ClusterRecord, shard?: ShardId): Promise<string> {
  const able = await successors(home, record, shard);
  const ready = able.filter(({ lag }) => lag === able[0].lag);
  return (ready[Math.floor(Math.random() * ready.length)] ?? able[0]).id;
}

/** The one of `candidates` that leads, or else the best successor among them. Throws like `requireAbleToLead` if there is none. */
export async function leaderFrom(
  home: Home,
  record: ClusterRecord,
  candidates: readonly string[],
  shard?: ShardId,
): Promise<string> {
  let [chosen = ''] = candidates;
  if (candidates.length > 1) {
    const observed = await observeLeader(home, record, shard);
    const { leader, voters } = observed.report;
    const ranked = [leader, ...rankSuccessors(observed).map(({ id }) => id), ...voters];
    chosen = ranked.find((id) => id !== null && candidates.includes(id)) ?? chosen;
  }
  await requireAbleToLead(home, record, chosen, shard);
  return chosen;
}

/** What keeps the node `id` from leading the group of `nodes`. */
export function troublesOf(nodes: readonly ObservedNode[], id: string): ReturnType<typeof groupTroubles> {
  const chosen = nodes.filter(({ member }) => member.id === id);
  return groupTroubles(nodes, chosen).filter(({ trouble }) => !ONLY_FOR_CLIENTS.has(trouble));
}

/** Throws if `id` cannot lead now: it has no vote, or it is paused, for example. */
export async function requireAbleToLead(
  home: Home,
  record: ClusterRecord,
  id: string,
  shard?: ShardId,
): Promise<void> {
  const { nodes, report } = await observeLeader(home, record, shard);
  if (shard !== undefined && !report.voters.includes(id)) {
    throw new UserError(
      'NO_VOTE',
      `${id} cannot lead shard ${shard}, because it is not one of its replicas.`,
      `Choose one of ${report.voters.toSorted().join(', ')}.`,
    );
  }
  if (!report.voters.includes(id)) {
    throw new UserError(
      'NO_VOTE',
      `${id} cannot lead, because it has no vote.`,
      roleIn(record, id) === 'proxy'
        ? 'It is the proxy. Choose another node.'
        : `Give it one first: conclave node promote ${id}${clusterOption(record)}`,
    );
  }
  const groups = troublesOf(nodes, id);
  if (groups.length === 0) return;
  const { hint, problem } = describeProblem(home, record, groups);
  throw new UserError('NO_SUCCESSOR', `${problem}, so it cannot lead.`, hint);
}

interface Successor {
  readonly id: string;
  /** How many committed entries it has yet to apply. As the leader, it would hold up all clients until then. */
  readonly lag: number;
}

/** The followers that answer the leader and have a vote. Those that have applied the most come first, and then those with the longest log. */
export function rankSuccessors({ nodes, report }: ObservedLeader): readonly Successor[] {
  const appliedBy = (id: string): number =>
    ledReportOf(nodes.find(({ member }) => member.id === id)?.report ?? null)?.lastApplied ?? 0;
  return followersOf(report)
    .filter(({ id, isActive }) => isActive && report.voters.includes(id))
    .map(({ id, lastIndex }) => ({ id, lastIndex, lag: Math.max(0, report.commitIndex - appliedBy(id)) }))
    .sort((one, other) => one.lag - other.lag || other.lastIndex - one.lastIndex);
}

async function successors(
  home: Home,
  record: ClusterRecord,
  shard?: ShardId,
): Promise<readonly [Successor, ...Successor[]]> {
  const observed = await observeLeader(home, record, shard);
  const [best, ...others] = rankSuccessors(observed);
  if (best !== undefined) return [best, ...others];
  throw new UserError(
    'NO_SUCCESSOR',
    `${observed.report.id} cannot step down: no other voter answers it.`,
    `See: conclave status${clusterOption(record)}`,
  );
}

interface Follower {
  readonly id: string;
  readonly isActive: boolean;
  readonly lastIndex: number;
}

function followersOf(report: RaftReport | EtcdReport): Follower[] {
  if (report.engine === 'raft') {
    return report.followers.map(({ id, matchIndex, recentlyActive }) => ({
      id,
      isActive: recentlyActive,
      lastIndex: matchIndex,
    }));
  }
  return report.etcdMembers
    .filter(({ name }) => name !== report.leader)
    .map(({ name, raftIndex, reachable }) => ({ id: name, isActive: reachable, lastIndex: raftIndex }));
}

interface ObservedLeader {
  readonly report: RaftReport | EtcdReport;
  /** All nodes of the group at the same time. */
  readonly nodes: readonly ObservedNode[];
}

async function observeLeader(home: Home, record: ClusterRecord, shard?: ShardId): Promise<ObservedLeader> {
  if (!kindOf(record).hasLeader) throw leaderlessError();
  const nodes = await observeNodes(home, record);
  const group = shard === undefined ? undefined : shardGroups(record, nodes)[shard];
  const leader = findLeader(group?.nodes ?? nodes);
  // Only the full report of a replica has its followers.
  const answer =
    leader === null || group === undefined
      ? leader?.report
      : await queryNode(home, record, leader.member, { shard });
  const report = answer === 'wrong password' ? null : ledReportOf(answer ?? null);
  if (report === null) throw noLeaderError(home, record, nodes, group);
  return { report, nodes: group?.nodes ?? nodes };
}
