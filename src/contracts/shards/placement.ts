/**
 * Shard to nodes: consistent hashing with bounded loads. A placement depends only on the nodes, their weights and zones, and the number of the
 * algorithm, so every node and tool computes the same one. It is a stored format, so the results of an algorithm never change.
 *
 * Algorithm 1 has only an upper bound on the replicas of a node, and may leave one empty. Algorithm 2 has a lower bound too, and
 * spreads the replicas of each shard over zones if the nodes have any.
 */
import type { Configuration, NodeId, PlacementNote } from '../../protocols/consensus/types.js';
import { BoundedLoads } from '../../protocols/ring/bounded-loads.js';
import type { WeightedNode } from '../../protocols/ring/placement.js';
import { RING_SIZE, Ring } from '../../protocols/ring/ring.js';
import { FORMATS } from '../versions/formats.js';
import type { NodeZones } from '../zones/zones.js';
import { type Distances, evenHolders, fairBounds } from './even-holders.js';
import { type ShardId, type Sharding, shardIds } from './slots.js';
import type { Bounds, Holder } from './spread.js';

/** That of a new cluster. */
export const PLACEMENT_ALGORITHM = FORMATS.placement.version;

/** Under algorithm 1, a node has at most this much more than its fair share of the replicas, rounded up. */
const EXCESS = 0.1;

/** The ring of a cluster has tokens in proportion to the weights, and every node builds it. */
const WEIGHT_MIN = 0.1;
const WEIGHT_MAX = 10;

/** The nodes of each shard. The first one should lead it. */
export type ShardPlacement = readonly (readonly NodeId[])[];

/** The key whose place on the ring is that of the shard. */
export function ringKeyOf(shard: ShardId): string {
  return `shard-${shard}`;
}

/** The hash of a shard, which does not depend on the nodes. */
export function placeOnRing(shard: ShardId): number {
  return Ring.of([]).hashOf(ringKeyOf(shard));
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
}: Pick<Configuration, 'placement' | 'voters'>): readonly Holder[] {
  const weights = new Map(Object.entries(placement?.weights ?? {}));
  const zones = placement?.zones;
  return voters.map((name) => ({
    name,
    weight: weights.get(name) ?? 1,
    ...(zones && { zone: zones[name] }),
  }));
}

/** The note with which a cluster begins. */
export function firstNote(algorithm: number, zones: NodeZones | undefined): PlacementNote {
  return placementNote({ version: 1, ...(zones && { zones }) }, algorithm);
}

/** The placement that a configuration of the metadata group stands for. */
export function placementIn(
  configuration: Pick<Configuration, 'placement' | 'voters'>,
  sharding: Pick<Sharding, 'replicas' | 'shards'>,
): ShardPlacement {
  return placeShards(holdersOf(configuration), sharding, algorithmIn(configuration));
}

export function algorithmIn({ placement }: Pick<Configuration, 'placement'>): number {
  return placement?.algorithm ?? 1;
}

/** Algorithm 1 is left out, because stored configurations have no field for it, and each configuration has only one encoding. */
export function placementNote(note: PlacementNote, algorithm: number): PlacementNote {
  return algorithm === 1 ? note : { ...note, algorithm };
}

/** `nodes` must not be empty; their order does not matter. Throws `RingError` for a bad name or weight. */
export function placeShards(
  nodes: readonly Holder[],
  { shards, replicas }: Pick<Sharding, 'replicas' | 'shards'>,
  algorithm: number,
): ShardPlacement {
  const count = Math.min(replicas, nodes.length);
  const holders =
    algorithm === 1
      ? cappedHolders(Ring.of(nodes), shards, count, boundsOf(nodes, { shards, replicas }, algorithm))
      : evenHolders(distancesOf(nodes, shards), count, nodes);
  const leaders = assign(holders, 1, () => 1);
  return holders.map((held, shard) => [...new Set([...(leaders[shard] ?? []), ...held])]);
}

/** How many replicas the algorithm lets each node have. */
export function boundsOf(
  nodes: readonly Holder[],
  { shards, replicas }: Pick<Sharding, 'replicas' | 'shards'>,
  algorithm: number,
): ReadonlyMap<NodeId, Bounds> {
  const count = Math.min(replicas, nodes.length);
  if (algorithm !== 1) return fairBounds(nodes, shards, count);
  const loads = new BoundedLoads(Ring.of(nodes), EXCESS);
  return new Map(nodes.map(({ name }) => [name, { min: 0, max: loads.capacityOf(name, shards * count) }]));
}

function cappedHolders(
  ring: Ring,
  shards: number,
  count: number,
  bounds: ReadonlyMap<NodeId, Bounds>,
): ShardPlacement {
  const preferences = shardIds(shards).map((shard) =>
    ring.preferenceList(ringKeyOf(shard), ring.nodes.length),
  );
  return assign(preferences, count, (node) => (bounds.get(node) as Bounds).max);
}

/** A node has the same tokens on a ring of its own, so its distance from a shard does not depend on the other nodes. A tie goes to the smaller name. */
export function distancesOf(nodes: readonly WeightedNode[], shards: number): readonly Distances[] {
  const rings = nodes
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
    .map((node) => Ring.of([node]));
  return shardIds(shards).map((shard) => {
    const distances = rings.map((ring): [NodeId, number] => {
      const { hash, owner, token } = ring.locate(ringKeyOf(shard));
      return [owner, (token - hash + RING_SIZE) % RING_SIZE];
    });
    return new Map(distances.sort(([, one], [, other]) => one - other));
  });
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
