/** The groups into which injected faults split the nodes of a cluster. */
import { type LinkedNode, linkCondition } from '../../../contracts/report/links.js';
import { type ClusterState, isPresent, type NodeState } from './cluster-state.js';

/**
 * One group if no link is cut. Null if the cuts form no groups: they concern one direction only, or a node still reaches
 * both sides. A node that is down belongs to the nodes that do not cut their links to it.
 */
export function groupsOf({ nodes }: ClusterState): readonly (readonly string[])[] | null {
  const groups: NodeState[][] = [];
  // Nodes that are down come last, since only the others report their links.
  for (const node of nodes.toSorted((one, other) => Number(isPresent(other)) - Number(isPresent(one)))) {
    const group = groups.find((members) => members.every((member) => cutsBetween(member, node) === 0));
    if (group === undefined) groups.push([node]);
    else group.push(node);
  }
  const isClean = groups.every((group, place) =>
    groups.slice(place + 1).every((other) => areApart(group, other)),
  );
  if (!isClean) return null;
  const ids = nodes.map(({ id }) => id);
  return groups
    .map((group) => ids.filter((id) => group.some((node) => node.id === id)))
    .sort(([one = ''], [other = '']) => ids.indexOf(one) - ids.indexOf(other));
}

/** Each end reports at least what it sends, so the directions that are known to be cut are as many as the nodes that answer. */
function areApart(group: readonly NodeState[], others: readonly NodeState[]): boolean {
  return group.every((one) =>
    others.every((other) => cutsBetween(one, other) >= [one, other].filter(isPresent).length),
  );
}

/** In how many of the two directions all messages are lost, as far as the nodes report. */
function cutsBetween(one: NodeState, other: NodeState): number {
  const [first, second] = [linksOf(one), linksOf(other)];
  return [linkCondition(first, second), linkCondition(second, first)].filter((it) => it === 'cut').length;
}

function linksOf(node: NodeState): LinkedNode {
  return isPresent(node) ? node.report : { id: node.id, peers: [] };
}
