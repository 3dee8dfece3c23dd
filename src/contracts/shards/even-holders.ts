/**
 * Chooses the nodes of each shard so that every node has its fair share of the replicas, rounded down or up. Among all such choices it
 * takes the one that stays nearest to the ring, which is why a change of the nodes moves few replicas.
 *
 * This is a minimum-cost flow, solved by successive shortest paths (Ahuja, Magnanti and Orlin, "Network Flows", section 9.7). Each shard
 * begins on its nearest nodes. Then replicas are handed from node to node, along the cheapest path, until all counts are within bounds.
 *
 * Take every cluster of 1 to 9 equal nodes and 1 to 64 shards that has more nodes than replicas. Adding its last node moves 1.10 times the
 * replicas that this node gets, and 1.21 times if each shard has one replica. These are ratios of the sums, and `placement.test.ts` has a
 * bound for them.
 *
 * With zones, a shard begins on the nearest nodes that have the best spread, and only handovers that keep it are possible.
 */
import type { NodeId } from '../../protocols/consensus/types.js';
import { totalWeight } from '../../protocols/ring/weighted-node.js';
import { type Bounds, type Holder, Spread, type ZoneQuota } from './spread.js';

/** More than any path can cost, so a count that is out of bounds is always corrected. Sums stay exact. */
const PENALTY = 2 ** 40;
/** A share that should be a whole number may be off by this much. */
const ROUNDING = 1e-9;
/** Enough halvings of an interval to reach the precision of a number. */
const BISECTIONS = 100;

/** For one shard: how far it is along the ring to the next token of each node, in the order of its preference list. */
export type Distances = ReadonlyMap<NodeId, number>;

/** One node gives its replica of a shard to another. */
interface Handover {
  readonly holders: Set<NodeId>;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly cost: number;
}

interface Path {
  readonly cost: number;
  readonly handovers: readonly Handover[];
}

interface Shard {
  readonly holders: Set<NodeId>;
  readonly costs: ReadonlyMap<NodeId, number>;
}

/** The shares are in proportion to the weights, as far as the spread over zones allows that. Within a zone, they always are. */
export function fairBounds(
  nodes: readonly Holder[],
  shards: number,
  replicas: number,
): ReadonlyMap<NodeId, Bounds> {
  const { quotas } = new Spread(nodes, replicas);
  if (quotas.length <= 1) return boundsWithinZone(nodes, shards, replicas);
  const shareOf = ({ max, min, nodes: own }: ZoneQuota, perWeight: number): number => {
    const weights = own.map(({ weight }) => weight).sort((one, other) => one - other);
    const wanted = weights.reduce((sum, weight) => sum + Math.min(1, weight * perWeight), 0);
    return Math.min(Math.max(wanted, min), max);
  };
  let [low, high] = [0, 1 / Math.min(...nodes.map(({ weight }) => weight))];
  for (let step = 0; step < BISECTIONS; step += 1) {
    const middle = (low + high) / 2;
    if (quotas.reduce((sum, quota) => sum + shareOf(quota, middle), 0) < replicas) low = middle;
    else high = middle;
  }
  return new Map(quotas.flatMap((quota) => [...boundsWithinZone(quota.nodes, shards, shareOf(quota, high))]));
}

/** A node has at most one replica of each shard. What a heavy node cannot take is divided among the others. */
function boundsWithinZone(
  nodes: readonly Holder[],
  shards: number,
  replicas: number,
): ReadonlyMap<NodeId, Bounds> {
  const bounds = new Map<NodeId, Bounds>();
  // The order makes the rounding of sums the same on every node.
  const heaviestFirst = nodes.toSorted((one, other) => other.weight - one.weight);
  let replicasPerWeight = (shards * replicas) / totalWeight(heaviestFirst);
  for (const [at, { name, weight }] of heaviestFirst.entries()) {
    const share = Math.min(weight * replicasPerWeight, shards);
    bounds.set(name, { min: Math.floor(share + ROUNDING), max: Math.ceil(share - ROUNDING) });
    if (share === shards)
      replicasPerWeight = (shards * (replicas - at - 1)) / totalWeight(heaviestFirst.slice(at + 1));
  }
  return bounds;
}

/** The `replicas` nodes of each shard, nearest first. */
export function evenHolders(
  distances: readonly Distances[],
  replicas: number,
  nodes: readonly Holder[],
): readonly (readonly NodeId[])[] {
  const bounds = fairBounds(nodes, distances.length, replicas);
  const spread = new Spread(nodes, replicas);
  const shards = distances.map(
    (ofShard): Shard => ({
      holders: spread.first([...ofShard.keys()]),
      // With the square root, one replica that is far from its place costs less than many that are a little off, so fewer of them move.
      costs: new Map([...ofShard].map(([node, distance]) => [node, Math.round(Math.sqrt(distance))])),
    }),
  );
  const nextPath = (): Path => cheapestPath(shards, bounds, spread);
  for (let path = nextPath(); path.cost < 0; path = nextPath()) {
    for (const { from, holders, to } of path.handovers) {
      holders.delete(from);
      holders.add(to);
    }
  }
  return shards.map(({ costs, holders }) => [...costs.keys()].filter((node) => holders.has(node)));
}

/** The first node of a path loses a replica, and the last one gains one. Its cost includes the penalties that this adds or saves. */
function cheapestPath(shards: readonly Shard[], bounds: ReadonlyMap<NodeId, Bounds>, spread: Spread): Path {
  const nodes = [...bounds.keys()].sort();
  const penaltyChange = (node: NodeId, gain: number): number => {
    const { max, min } = bounds.get(node) as Bounds;
    const load = shards.filter(({ holders }) => holders.has(node)).length;
    const excess = (count: number): number => Math.max(count - max, min - count, 0);
    return PENALTY * (excess(load + gain) - excess(load));
  };
  const paths = new Map(
    nodes.map((node): [NodeId, Path] => [node, { cost: penaltyChange(node, -1), handovers: [] }]),
  );
  const pathTo = (node: NodeId): Path => paths.get(node) as Path;
  const handovers = nodes.flatMap((from) => cheapestHandovers(shards, from, spread));
  // Two handovers of one shard may break its spread together, but then a path with fewer handovers is as cheap. This fraction prefers it.
  const costOfHandover = spread.quotas.length > 1 ? 2 ** -Math.ceil(Math.log2(nodes.length + 1)) : 0;
  // This is the Bellman-Ford algorithm: a handover to a nearer node has a negative cost, but no cycle of handovers has.
  for (let isShorter = true; isShorter;) {
    isShorter = false;
    for (const handover of handovers) {
      const before = pathTo(handover.from);
      const cost = before.cost + handover.cost + costOfHandover;
      if (cost >= pathTo(handover.to).cost) continue;
      paths.set(handover.to, { cost, handovers: [...before.handovers, handover] });
      isShorter = true;
    }
  }
  return nodes
    .map((node): Path => ({ ...pathTo(node), cost: pathTo(node).cost + penaltyChange(node, 1) }))
    .reduce((best, path) => (path.cost < best.cost ? path : best));
}

/** One for each node that lacks a shard of `from`. */
function cheapestHandovers(shards: readonly Shard[], from: NodeId, spread: Spread): readonly Handover[] {
  const cheapest = new Map<NodeId, Handover>();
  for (const { costs, holders } of shards.filter((shard) => shard.holders.has(from))) {
    for (const [to, costThere] of costs) {
      const cost = costThere - (costs.get(from) as number);
      if (holders.has(to) || cost >= (cheapest.get(to)?.cost ?? Number.POSITIVE_INFINITY)) continue;
      if (spread.allows(holders, from, to)) cheapest.set(to, { holders, from, to, cost });
    }
  }
  return [...cheapest.values()];
}
