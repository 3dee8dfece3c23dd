/** How evenly a ring is divided among its nodes: exact, from the lengths of arcs instead of sample keys. */
import type { WeightedNode } from './placement.js';
import { checkRing, RING_SIZE, type Ring } from './ring.js';
import { noNodes, totalWeight } from './weighted-node.js';

export interface NodeShare extends WeightedNode {
  readonly tokens: number;
  /** The number of places that the node owns. The lengths of all nodes add up to 2^32. */
  readonly length: number;
  /** `length` as a fraction of the ring. */
  readonly share: number;
  /** `share` divided by the node's fair share according to its weight. 1 is perfectly fair. */
  readonly load: number;
}

export interface Balance {
  /** In the order of `ring.nodes`. */
  readonly nodes: readonly NodeShare[];
  /** The standard deviation of the loads, weighted by node. Their mean is 1. */
  readonly coefficientOfVariation: number;
  /** The highest load: how much the fullest node has, relative to its fair share. */
  readonly maxOverMean: number;
}

/** Throws `NO_NODES`. */
export function balanceOf(ring: Ring): Balance {
  checkRing(ring);
  if (ring.nodes.length === 0) throw noNodes();
  const lengths = ownedLengths(ring);
  const total = totalWeight(ring.nodes);
  const nodes = ring.nodes.map((node, rank): NodeShare => {
    const length = lengths[rank] ?? 0;
    const share = length / RING_SIZE;
    const load = share / (node.weight / total);
    return { ...node, tokens: ring.tokenCounts[rank] ?? 0, length, share, load };
  });
  return { nodes, ...spreadOf(nodes) };
}

/** Computes both figures for a list of loads, each relative to the node's fair share. */
export function spreadOf(
  nodes: ReadonlyArray<{ readonly weight: number; readonly load: number }>,
): Pick<Balance, 'coefficientOfVariation' | 'maxOverMean'> {
  const total = nodes.reduce((sum, node) => sum + node.weight, 0);
  const variance = nodes.reduce((sum, { weight, load }) => sum + (weight / total) * (load - 1) ** 2, 0);
  const maxOverMean = nodes.reduce((most, { load }) => Math.max(most, load), 0);
  return { coefficientOfVariation: Math.sqrt(variance), maxOverMean };
}

/** The number of places owned by each of `ring.nodes`. Sums up to 2^32 are exact in floating point. */
function ownedLengths(ring: Ring): Float64Array {
  const lengths = new Float64Array(ring.nodes.length);
  const { tokens, owners, length } = ring.table;
  let after = (tokens[length - 1] ?? 0) - RING_SIZE;
  for (let position = 0; position < length; position += 1) {
    const token = tokens[position] ?? 0;
    const owner = owners[position] ?? 0;
    // If two nodes claim the same token, the second gets nothing, because the distance is 0.
    lengths[owner] = (lengths[owner] ?? 0) + token - after;
    after = token;
  }
  return lengths;
}
