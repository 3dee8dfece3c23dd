/** Splits the network: `partition`, `isolate` and the presets. */

import { usageError } from '../../../base/errors/user-error.js';
import type { FaultKind, Rules } from '../fault-kind.js';
import { ALL_PEERS, type LinkDirections, type NodeFault, type Peers } from '../node-fault.js';

/** All partitions share it: a new one replaces the last one. */
export const PARTITION_SLOT = 'partition';
/** The isolated nodes follow it. */
export const ISOLATE_SLOT = 'isolate ';

export const partition: FaultKind<Rules> = {
  name: 'partition',
  summary: 'Split the network into groups that cannot reach each other.',
  details:
    'Each argument is a group. The nodes that are not named form one more group. The endpoint is in the group with the most voters, or the first of those, unless a group names proxy. A new partition replaces the last one.',
  examples: ['partition n1,n2', 'partition minority --for 10s', 'partition leader --one-way'],
  aliases: { 'one-way-partition': ['--one-way'] },
  draw: ({ nodes, random, target }) => {
    const sizeMax = Math.max(1, nodes.length - 1);
    const group = random.chance(0.5) ? target() : random.sample(nodes, random.integer(1, sizeMax)).join();
    return random.chance(0.3) ? [group, '--one-way'] : [group];
  },
  arguments: [
    {
      name: 'groups',
      description: 'Nodes that stay connected, such as n1,n2 or zone:b.',
      isRequired: true,
      isMultiple: true,
    },
  ],
  options: {
    'one-way': {
      description: 'Cut only messages from earlier groups to later ones.',
      value: null,
    },
  },
  async plan({ arguments: selectors, options }, cluster) {
    const groups: (readonly string[])[] = [];
    // One after the other, so that "random" and "minority" can be compared with what was chosen before.
    for (const selector of selectors) groups.push(await cluster.resolve(selector));
    checkGroups(groups, cluster.members);
    return { parts: partitionParts(groups, cluster.members, options.has('one-way')), slot: PARTITION_SLOT };
  },
};

export const isolate: FaultKind<Rules> = {
  name: 'isolate',
  summary: 'Cut nodes off from all others.',
  details: 'The nodes keep running and accept clients, but every message to and from their peers is lost.',
  examples: ['isolate leader', 'isolate n1,n3 --for 10s'],
  draw: ({ target }) => [target()],
  arguments: [
    { name: 'nodes', description: 'Nodes to isolate, such as n1, zone:b or leader.', isRequired: true },
  ],
  async plan({ arguments: [selector = ''] }, cluster) {
    const nodes = await cluster.resolve(selector);
    return {
      parts: new Map(nodes.map((node) => [node, [cut(ALL_PEERS, 'both')]])),
      slot: ISOLATE_SLOT + nodes.join(),
    };
  },
};

/** Messages from earlier groups to later ones are cut, and unless `isOneWay` also the other way. */
function partitionParts(
  groups: readonly (readonly string[])[],
  members: readonly string[],
  isOneWay: boolean,
): ReadonlyMap<string, readonly NodeFault[]> {
  const named = groups.flat();
  return new Map(
    [...new Set([...named, ...members])].map((member) => {
      const place = groups.findIndex((group) => group.includes(member));
      const isNamed = place >= 0;
      // A node that joins later belongs to the unnamed ones, which are the last group.
      const own = (groups[place] ?? []).filter((node) => node !== member);
      const earlier = isNamed ? groups.slice(0, place).flat() : named;
      const later: Peers = { type: 'except', nodes: [...earlier, ...own] };
      const others: Peers = isNamed ? { type: 'except', nodes: own } : { type: 'only', nodes: named };
      if (!isOneWay) return [member, [cut(others, 'both')]];
      return [
        member,
        [
          ...(earlier.length === 0 ? [] : [cut({ type: 'only', nodes: earlier }, 'in')]),
          ...(isNamed ? [cut(later, 'out')] : []),
        ],
      ];
    }),
  );
}

export function cut(peers: Peers, directions: LinkDirections): NodeFault {
  return { of: 'links', peers, directions, rule: { type: 'cut' } };
}

function checkGroups(groups: readonly (readonly string[])[], members: readonly string[]): void {
  const named = groups.flat();
  const twice = named.find((node, place) => named.indexOf(node) !== place);
  if (twice !== undefined) {
    throw usageError('NODE_IN_TWO_GROUPS', `${twice} is in two groups.`, 'Name each node once.');
  }
  if (groups.length > 1 || named.length < members.length) return;
  throw usageError(
    'ONE_GROUP',
    'All nodes are in one group, so nothing would be cut.',
    'Leave some nodes out, or name several groups: conclave fault partition n1 n2,n3',
  );
}
