/** The shards of a cluster, put together from the reports of its nodes. */

import { placeShards, type ShardPlacement } from '../shards/placement.js';
import { type ShardId, type SlotRange, shardIds, slotsOf } from '../shards/slots.js';
import type { Electorates } from './membership.js';
import type { ReplicaReport, ShardingReport } from './shard-report.js';

export interface ReportingNode {
  readonly id: string;
  readonly sharding: ShardingReport | null;
}

export interface ShardState {
  readonly id: ShardId;
  readonly slots: SlotRange;
  /** Null unless a node that answered leads the newest term. */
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
  /** The replicas again, as the groups that each need a majority. */
  readonly electorates: Electorates;
  /** A majority of the replicas answered and is not recovering. */
  readonly quorum: boolean;
  /** Its members are as planned, for good, and no other node that answered still has its data. */
  readonly isSettled: boolean;
  /** The reports of its replicas, by node. */
  readonly reports: ReadonlyMap<string, ReplicaReport>;
}

/** The report of the node that knows the newest placement; null if no node reports shards. */
export function newestSharding(nodes: readonly ReportingNode[]): ShardingReport | null {
  const known = nodes.flatMap(({ sharding }) => sharding ?? []);
  return known.sort((one, other) => other.placementVersion - one.placementVersion)[0] ?? null;
}

/** `nodes`: those that answered. Empty if none of them reports shards. */
export function shardStates(nodes: readonly ReportingNode[]): readonly ShardState[] {
  const sharding = newestSharding(nodes);
  if (sharding === null) return [];
  const placement = placementOf(sharding);
  return shardIds(sharding.shards).map((id) => {
    const held = nodes.flatMap((node) =>
      (node.sharding?.held ?? [])
        .filter(({ shard }) => shard === id)
        .map((report) => [node.id, report] as const),
    );
    return stateOf(id, new Map(held), placement[id] ?? [], sharding);
  });
}

let cached: { readonly key: string; readonly placement: ShardPlacement } | null = null;

/** Tools ask many times a second, and the answer rarely changes. */
export function placementOf(
  sharding: Pick<ShardingReport, 'holders' | 'replicas' | 'shards'>,
): ShardPlacement {
  const key = JSON.stringify([sharding.holders, sharding.shards, sharding.replicas]);
  if (cached?.key !== key) cached = { key, placement: placeShards(sharding.holders, sharding) };
  return cached.placement;
}

function stateOf(
  id: ShardId,
  reports: ReadonlyMap<string, ReplicaReport>,
  planned: readonly string[],
  { placementVersion, shards }: ShardingReport,
): ShardState {
  const all = [...reports.values()];
  const highest = (field: 'commitIndex' | 'term'): number | null =>
    all.length === 0 ? null : Math.max(...all.map((report) => report[field]));
  const term = highest('term');
  const leader = [...reports].find(([, report]) => report.role === 'leader' && report.term === term);
  // A new replica knows no members until it has received the log.
  const best = leader?.[1] ?? all.filter(({ voters }) => voters.length > 0).sort(newestFirst)[0];
  const { voters = planned, votersOutgoing = [], learners = [] } = best ?? {};
  const hasMajority = (nodes: readonly string[]): boolean =>
    nodes.length === 0 ||
    2 * nodes.filter((node) => reports.get(node)?.isRecovering === false).length > nodes.length;
  const replicas = [...new Set([...voters, ...votersOutgoing])];
  const isFinal = best?.isCommitted === true && best.placementVersion >= placementVersion;
  const present = [...replicas, ...learners, ...reports.keys()];
  return {
    id,
    slots: slotsOf(id, shards),
    leader: leader?.[0] ?? null,
    term,
    commitIndex: highest('commitIndex'),
    replicas,
    learners,
    planned,
    electorates: votersOutgoing.length === 0 ? [voters] : [voters, votersOutgoing],
    quorum: hasMajority(voters) && hasMajority(votersOutgoing),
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
