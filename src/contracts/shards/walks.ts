/** Explains a placement: the nodes that follow each shard clockwise on the ring, which of them get a replica, and why one is skipped. */
import type { NodeId } from '../../protocols/consensus/types.js';
import { boundsOf, distancesOf, placeOnRing, placeShards } from './placement.js';
import type { Sharding } from './slots.js';
import { type Bounds, type Holder, Spread } from './spread.js';

/** The next ring token of one node. */
export interface WalkStop {
  readonly node: NodeId;
  readonly zone?: string | undefined;
  /** Clockwise from the shard. */
  readonly distance: number;
  /**
   * A node is skipped if a later one is chosen: for its `zone`, if it could replace none of those without a worse spread. Else it is `full` if
   * it has the most replicas that its share allows. Otherwise it has `yielded` to the later ones, which have the fewest that theirs allow.
   * `beyond`: the shard has all its replicas before it.
   */
  readonly verdict: 'chosen' | 'zone' | 'full' | 'yielded' | 'beyond';
  /** With zones, the last of the chosen nodes that a skipped one could replace. */
  readonly yieldsTo?: NodeId;
  /** How many replicas of all shards the node should have. */
  readonly bounds: Bounds;
}

export interface ShardWalk {
  /** The place of the shard on the ring. */
  readonly hash: number;
  /** All nodes, nearest first. */
  readonly stops: readonly WalkStop[];
}

/** One for each shard. The arguments are those of `placeShards`, which alone decides who is chosen. */
export function walksOf(
  nodes: readonly Holder[],
  sharding: Pick<Sharding, 'replicas' | 'shards'>,
  algorithm: number,
): readonly ShardWalk[] {
  const placement = placeShards(nodes, sharding, algorithm);
  const boundsByNode = boundsOf(nodes, sharding, algorithm);
  const spread = new Spread(nodes, placement[0]?.length ?? 0);
  const loadOf = (node: NodeId): number => placement.filter((held) => held.includes(node)).length;
  return distancesOf(nodes, sharding.shards).map((distances, shard) => {
    const chosen = new Set(placement[shard]);
    const stops = [...distances].map(([node, distance], at): WalkStop => {
      const bounds = boundsByNode.get(node) as Bounds;
      const zone = nodes.find(({ name }) => name === node)?.zone;
      const stop = { node, distance, bounds, ...(zone && { zone }) };
      if (chosen.has(node)) return { ...stop, verdict: 'chosen' };
      const later = [...distances.keys()].slice(at).filter((other) => chosen.has(other));
      const yieldsTo = later.findLast((other) => spread.allows(chosen, other, node));
      if (yieldsTo === undefined) return { ...stop, verdict: later.length === 0 ? 'beyond' : 'zone' };
      return { ...stop, verdict: loadOf(node) >= bounds.max ? 'full' : 'yielded', ...(zone && { yieldsTo }) };
    });
    return { hash: placeOnRing(shard), stops };
  });
}
