/**
 * Shard to nodes: consistent hashing with bounded loads. A placement depends only on the nodes and their weights, so every node
 * and tool computes the same one. It is a stored format: the nodes of a cluster derive their first replicas from it.
 */
import type { Configuration, NodeId } from '../../protocols/consensus/types.js';
import { BoundedLoads } from '../../protocols/ring/bounded-loads.js';
import type { WeightedNode } from '../../protocols/ring/placement.js';
import { Ring } from '../../protocols/ring/ring.js';
import { type ShardId, type Sharding, shardIds } from './slots.js';

/** A node has at most this much more than its fair share of the replicas, rounded up. */
const EXCESS = 0.1;

/** The ring of a cluster has tokens in proportion to the weights, and every node builds it. */
const WEIGHT_MIN = 0.1;
const WEIGHT_MAX = 10;

/** The nodes of each shard. The first one should lead it. */
export type ShardPlacement = readonly (readonly NodeId[])[];

/** What differs for one shard between two placements. */
export interface ShardMove {
  readonly shard: ShardId;
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
}

/** The key whose place on the ring is that of the shard. */
export function ringKeyOf(shard: ShardId): string {
  return `shard-${shard}`;
}

/** Completes an error message; null if a node may have this weight. */
export function reasonAgainstWeight(weight: number): string | null {
  return weight >= WEIGHT_MIN && weight <= WEIGHT_MAX
    ? null
    : `the weight of a node must be a number from ${WEIGHT_MIN} to ${WEIGHT_MAX}`;
}

/** The voters of a cluster hold the replicas. Its learners only pass requests on. */
export function holdersOf({
  placement,
  voters,
}: Pick<Configuration, 'placement' | 'voters'>): readonly WeightedNode[] {
  const weights = new Map(Object.entries(placement?.weights ?? {}));
  return voters.map((name) => ({ name, weight: weights.get(name) ?? 1 }));
}

/** `nodes` must not be empty; their order does not matter. Throws `RingError` for a bad name or weight. */
export function placeShards(
  nodes: readonly WeightedNode[],
  { shards, replicas }: Pick<Sharding, 'replicas' | 'shards'>,
): ShardPlacement {
  const ring = Ring.of(nodes);
  const loads = new BoundedLoads(ring, EXCESS);
  const count = Math.min(replicas, nodes.length);
  const preferences = shardIds(shards).map((shard) => ring.preferenceList(ringKeyOf(shard), nodes.length));
  const holders = assign(preferences, count, (node) => loads.capacityOf(node, shards * count));
  const leaders = assign(holders, 1, () => 1);
  return holders.map((held, shard) => [...new Set([...(leaders[shard] ?? []), ...held])]);
}

/** Only the shards whose nodes differ. */
export function movesBetween(before: ShardPlacement, after: ShardPlacement): readonly ShardMove[] {
  return after
    .map((nodes, shard) => {
      const former = before[shard] ?? [];
      const from = former.filter((node) => !nodes.includes(node));
      return { shard, from, to: nodes.filter((node) => !former.includes(node)) };
    })
    .filter(({ from, to }) => from.length + to.length > 0);
}

/** A replica that is only added or only given up counts, too. */
export function replicasMoved(moves: readonly ShardMove[]): number {
  return moves.reduce((count, { from, to }) => count + Math.max(from.length, to.length), 0);
}

/**
 * Gives each shard the first `count` of its candidates that have room. If none has, another shard makes room by taking one of its
 * own later candidates. Capacities grow only if that is impossible, as when one node has most of the weight.
 */
function assign(
  candidates: ShardPlacement,
  count: number,
  capacityOf: (node: NodeId) => number,
): ShardPlacement {
  const chosen = candidates.map(() => new Set<NodeId>());
  const loads = new Map<NodeId, number>();
  const addLoad = (node: NodeId, change: number): void =>
    void loads.set(node, (loads.get(node) ?? 0) + change);
  let extra = 0;
  const hasRoom = (node: NodeId): boolean => (loads.get(node) ?? 0) < capacityOf(node) + extra;
  const addTo = (shard: ShardId, visited: Set<NodeId>): boolean => {
    const open = (candidates[shard] ?? []).filter((node) => !chosen[shard]?.has(node) && !visited.has(node));
    for (const node of open) visited.add(node);
    const found = open.find(hasRoom) ?? open.find((node) => makeRoom(node, visited));
    if (found === undefined) return false;
    chosen[shard]?.add(found);
    addLoad(found, 1);
    return true;
  };
  const makeRoom = (node: NodeId, visited: Set<NodeId>): boolean => {
    const giver = chosen.find((nodes, shard) => nodes.has(node) && addTo(shard, visited));
    if (giver?.delete(node)) addLoad(node, -1);
    return giver !== undefined;
  };
  for (; chosen.some(({ size }) => size < count); extra += 1) {
    // A search that has failed would fail again at the same nodes.
    let exhausted: ReadonlySet<NodeId> = new Set();
    for (let rank = 0; rank < count; rank += 1) {
      for (const [shard, { size }] of chosen.entries()) {
        const visited = new Set(exhausted);
        if (size <= rank && !addTo(shard, visited)) exhausted = visited;
      }
    }
  }
  return candidates.map((nodes, shard) => nodes.filter((node) => chosen[shard]?.has(node)));
}
