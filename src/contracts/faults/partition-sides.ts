/** Reads the groups of a partition from the links that it cuts, since its text may say `leader` or `minority`. */
import type { NodeFault, Peers } from './node-fault.js';

/** Those that were named come first; in a one-way partition, the order is that of the cut. Undefined for other faults. */
export function sidesOf(
  text: string,
  nodes: readonly string[],
  partsAt: (node: string) => readonly NodeFault[],
): readonly (readonly string[])[] | undefined {
  if (!text.startsWith('partition ')) return undefined;
  const covers = (peers: Peers, node: string): boolean =>
    peers.nodes.includes(node) === (peers.type === 'only');
  const sides = new Map<string, { readonly side: string[]; readonly rank: number }>();
  for (const node of nodes) {
    const cuts = partsAt(node).filter((part) => part.of === 'links');
    const side = nodes.filter((other) => other === node || !cuts.some(({ peers }) => covers(peers, other)));
    // Only a later group lists the nodes from which it hears nothing.
    const rank = cuts.find(({ peers }) => peers.type === 'only')?.peers.nodes.length ?? 0;
    sides.set(side.join(), { side, rank });
  }
  return [...sides.values()].sort((one, other) => one.rank - other.rank).map(({ side }) => side);
}
