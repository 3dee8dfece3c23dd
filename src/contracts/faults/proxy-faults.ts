/**
 * The proxy is the application's side of the network. Unless a fault names it, the fault leaves it alone, with two exceptions: faults of
 * clients reach it, and a split of the network puts it into the largest group. The kinds of fault know nothing of this.
 */

import { splitList } from '../../base/text/list.js';
import { PROXY_WORD } from '../members/proxy-name.js';
import type { Action, FaultCluster, FaultKind, FaultWords, Rules } from './fault-kind.js';
import { cut, ISOLATE_SLOT } from './kinds/partition.js';
import { losesAll } from './link-rule.js';
import { concerns, isForEveryNode, type LinkDirection, type NodeFault } from './node-fault.js';

type Group = readonly string[];

export async function planBesideProxy<Effect extends Rules | Action>(
  kind: FaultKind<Effect>,
  words: FaultWords,
  cluster: FaultCluster,
): Promise<Effect> {
  const { proxy } = cluster;
  const names = [...words.arguments, ...words.options.values()].flatMap((word) =>
    splitList(word.toLowerCase()),
  );
  const isWordFree = !cluster.members.some((id) => id.toLowerCase() === PROXY_WORD);
  const isNamed = names.some((name) => name === proxy || (name === PROXY_WORD && isWordFree));
  if (proxy === undefined || isNamed) return kind.plan(words, cluster);
  const others = (nodes: readonly string[]): readonly string[] => nodes.filter((node) => node !== proxy);
  const members = others(cluster.members);
  const effect = await kind.plan(words, {
    ...cluster,
    members,
    resolve: async (selector) => others(await cluster.resolve(selector)),
  });
  return 'parts' in effect
    ? { ...effect, parts: partsWithProxy(effect, proxy, members, cluster.voters) }
    : effect;
}

/** Extends a fault of `members` to the proxy. The nodes spare it, and it cuts its own links to the other groups. */
export function partsWithProxy(
  { parts, slot }: Pick<Rules, 'parts' | 'slot'>,
  proxy: string,
  members: Group,
  voters: Group = members,
): Rules['parts'] {
  // A node that is cut off from all others does not reach the proxy either.
  if (slot.startsWith(ISOLATE_SLOT)) return parts;
  const spared = new Map([...parts].map(([node, own]) => [node, own.map((part) => sparing(proxy, part))]));
  const ofClients =
    [...parts.values()][0]?.filter((part) => part.of === 'clients' || isForEveryNode(part)) ?? [];
  const own = [...ofClients, ...cutsOfProxy(parts, members, voters)];
  return own.length === 0 ? spared : spared.set(proxy, own);
}

/** The group with the most voters, since only that one can have a majority. Of several, it takes the first. */
export function largestGroup(groups: readonly Group[], voters: Group): Group {
  const size = (group: Group): number => group.filter((node) => voters.includes(node)).length;
  return groups.reduce((largest, group) => (size(group) > size(largest) ? group : largest));
}

function sparing(proxy: string, fault: NodeFault): NodeFault {
  if (fault.of !== 'links' || fault.peers.type === 'only') return fault;
  return { ...fault, peers: { type: 'except', nodes: [...fault.peers.nodes, proxy] } };
}

/** The proxy loses the same messages as its group. A fault that leaves one group, such as a bridge, does not affect it. */
function cutsOfProxy(parts: Rules['parts'], members: Group, voters: Group): readonly NodeFault[] {
  const cuts = (node: string, direction: LinkDirection, peer: string): boolean =>
    (parts.get(node) ?? []).some(
      (part) =>
        part.of === 'links' &&
        losesAll(part.rule) &&
        [direction, 'both'].includes(part.directions) &&
        concerns(part.peers, peer),
    );
  const isLost = (from: string, to: string): boolean => cuts(from, 'out', to) || cuts(to, 'in', from);
  // The parts are in the order in which the user has named the groups.
  const nodes = [...new Set([...parts.keys(), ...members])];
  const groups = nodes.map((node) =>
    groupOf(node, nodes, (one, other) => !isLost(one, other) && !isLost(other, one)),
  );
  const side = largestGroup(groups, voters);
  const byDirections = Map.groupBy(
    members.filter((node) => !side.includes(node)),
    (node) => {
      if (!side.some((near) => isLost(node, near))) return 'out';
      return side.some((near) => isLost(near, node)) ? 'both' : 'in';
    },
  );
  return [...byDirections].map(([directions, far]) => cut({ type: 'only', nodes: far }, directions));
}

/** The nodes to which a chain of working links leads from `first`. */
function groupOf(first: string, nodes: Group, areLinked: (one: string, other: string) => boolean): Group {
  const group = new Set([first]);
  // The loop also visits the nodes that it adds.
  for (const known of group) for (const node of nodes) if (areLinked(known, node)) group.add(node);
  return [...group];
}
