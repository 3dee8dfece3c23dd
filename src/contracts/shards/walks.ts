/** Explains a placement: the nodes that follow each shard clockwise on the ring, which of them get a replica, and why one is skipped. */
import type { NodeId } from '../../protocols/consensus/types.js';
import type { WeightedNode } from '../../protocols/ring/placement.js';
import { boundsOf, distancesOf, placeOnRing, placeShards } from './placement.js';
import type { Sharding } from './slots.js';
import type { Bounds } from './spread.js';

/** The next ring token of one node. */
export interface WalkStop {
  readonly node: NodeId;
  /** Clockwise from the shard. */
  readonly distance: number;
  /**
   * A node is skipped if a later one is chosen. It is `full` if it has the most replicas that its share allows. Otherwise it has `yielded`
   * to the later ones, which have the fewest that theirs allow. `beyond`: the shard has all its replicas before it.
   */
  readonly verdict: 'chosen' | 'full' | 'yielded' | 'beyond';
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
  nodes: readonly WeightedNode[],
  sharding: Pick<Sharding, 'replicas' | 'shards'>,
  algorithm: number,
): readonly ShardWalk[] {
  const placement = placeShards(nodes, sharding, algorithm);
  const boundsByNode = boundsOf(nodes, sharding, algorithm);
  const loadOf = (node: NodeId): number => placement.filter((held) => held.includes(node)).length;
  return distancesOf(nodes, sharding.shards).map((distances, shard) => {
    const chosen = placement[shard] ?? [];
    const last = [...distances.keys()].findLastIndex((node) => chosen.includes(node));
    const stops = [...distances].map(([node, distance], at): WalkStop => {
      const bounds = boundsByNode.get(node) as Bounds;
      const skipped = loadOf(node) >= bounds.max ? 'full' : 'yielded';
      const verdict = chosen.includes(node) ? 'chosen' : at > last ? 'beyond' : skipped;
      return { node, distance, verdict, bounds };
    });
    return { hash: placeOnRing(shard), stops };
  });
}
