/** The shards of a cluster, put together from the reports of its nodes. */

import { placeShards, type ShardPlacement } from '../shards/placement.js';
import { type ShardId, type SlotRange, shardIds, slotsOf } from '../shards/slots.js';
import { countVotes, leadershipOf, type SeenNode, shortfallOf } from './leadership.js';
import type { Electorates, Observed } from './membership.js';
import type { ReplicaReport, ShardingReport } from './shard-report.js';

export interface ShardState {
  readonly id: ShardId;
  readonly slots: SlotRange;
  /** Null unless a node leads the newest term. */
  readonly leader: string | null;
  /** Null if no replica answered. */
  readonly term: number | null;
  readonly commitIndex: number | null;
  /** The nodes that vote; as planned if none of them answered. */
  readonly replicas: readonly string[];
  /** The nodes that are catching up to become replicas. */
  readonly learners: readonly string[];
  /** Where the ring places the shard. The first node should lead it. */
  readonly planned: readonly string[];
  /** The nodes among which the ring has chosen. */
  readonly candidates: readonly string[];
  /** The replicas again, as the groups that each need a majority. */
  readonly electorates: Electorates;
  /** A majority of the replicas can exchange messages and is not recovering. */
  readonly quorum: boolean;
  /** Its members are as planned, for good, and no other node that answered still has its data. */
  readonly isSettled: boolean;
  /** The reports of its replicas, by node. */
  readonly reports: ReadonlyMap<string, ReplicaReport>;
}

/** The report of the node that knows the newest placement; null if no node reports shards. */
export function newestSharding(reports: readonly Observed[]): ShardingReport | null {
  const known = reports.flatMap((report) => (report.engine === 'raft' ? (report.sharding ?? []) : []));
  return known.sort((one, other) => other.placementVersion - one.placementVersion)[0] ?? null;
}

/** The result is empty if no node reports shards. */
export function shardStates(nodes: readonly SeenNode[]): readonly ShardState[] {
  const answers = nodes.flatMap(({ report }) => (report?.engine === 'raft' ? report : []));
  const sharding = newestSharding(answers);
  if (sharding === null) return [];
  const placement = placementOf(sharding);
  return shardIds(sharding.shards).map((id) => {
    const held = answers.flatMap((node) =>
      (node.sharding?.held ?? [])
        .filter(({ shard }) => shard === id)
        .map((report) => [node.id, report] as const),
    );
    return stateOf(id, nodes, new Map(held), placement[id] ?? [], sharding);
  });
}

/** All that a placement depends on. */
export type PlacementBasis = Pick<ShardingReport, 'holders' | 'placementAlgorithm' | 'replicas' | 'shards'>;

let cached: { readonly key: string; readonly placement: ShardPlacement } | null = null;

/** Tools ask many times a second, and the answer rarely changes. */
export function placementOf(basis: PlacementBasis): ShardPlacement {
  const { holders, placementAlgorithm, replicas, shards } = basis;
  const key = JSON.stringify([holders, shards, replicas, placementAlgorithm]);
  if (cached?.key !== key) cached = { key, placement: placeShards(holders, basis, placementAlgorithm) };
  return cached.placement;
}

function stateOf(
  id: ShardId,
  nodes: readonly SeenNode[],
  reports: ReadonlyMap<string, ReplicaReport>,
  planned: readonly string[],
  { holders, placementVersion, shards }: ShardingReport,
): ShardState {
  const all = [...reports.values()];
  const { leader, term } = leadershipOf(nodes, reports);
  // A new replica knows no members until it has received the log.
  const best =
    reports.get(leader ?? '') ?? all.filter(({ voters }) => voters.length > 0).sort(newestFirst)[0];
  const { voters = planned, votersOutgoing = [], learners = [] } = best ?? {};
  const electorates: Electorates = votersOutgoing.length === 0 ? [voters] : [voters, votersOutgoing];
  const votes = countVotes(nodes, electorates, (node) => reports.get(node.id)?.isRecovering === false);
  const replicas = [...new Set([...voters, ...votersOutgoing])];
  const isFinal = best?.isCommitted === true && best.placementVersion >= placementVersion;
  const present = [...replicas, ...learners, ...reports.keys()];
  return {
    id,
    slots: slotsOf(id, shards),
    leader,
    term,
    commitIndex: all.length === 0 ? null : Math.max(...all.map(({ commitIndex }) => commitIndex)),
    replicas,
    learners,
    planned,
    candidates: holders.map(({ name }) => name),
    electorates,
    quorum: shortfallOf(votes) === 0,
    isSettled:
      isFinal &&
      votersOutgoing.length === 0 &&
      planned.every((node) => voters.includes(node)) &&
      present.every((node) => planned.includes(node)),
    reports,
  };
}

function newestFirst(one: ReplicaReport, other: ReplicaReport): number {
  return other.lastLogTerm - one.lastLogTerm || other.lastLogIndex - one.lastLogIndex;
}
