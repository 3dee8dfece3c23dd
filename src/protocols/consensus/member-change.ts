/**
 * Changes of the members of a cluster, as arithmetic on configurations. Both engines use it: it knows which changes are
 * possible, and which joint configuration leads from the old voters to the new ones (dissertation, section 4.3).
 */

import { isVoter, membersOf } from './quorum.js';
import type { Configuration, MemberAddress, NodeId, PlacementNote } from './types.js';

/** One change, which may affect several members. They all change together. */
export interface MemberChange {
  /** New members. They receive the data, but do not vote. */
  readonly add: readonly MemberAddress[];
  /** Likewise, for a group that keeps no addresses. */
  readonly addByName?: readonly NodeId[];
  /** Learners that become voters. */
  readonly promote: readonly NodeId[];
  /** Voters that become learners. */
  readonly demote: readonly NodeId[];
  readonly remove: readonly NodeId[];
  /** Replaces that of the configuration. */
  readonly placement?: PlacementNote;
}

export const NO_CHANGE: MemberChange = { add: [], promote: [], demote: [], remove: [] };

/** Whether a change of the voters is under way: quorums need a majority of the old and of the new voters. */
export function isJoint(configuration: Configuration): boolean {
  return configuration.votersOutgoing.length > 0;
}

/**
 * Why `change` is impossible in `configuration`, which must not be joint; null if it is possible. The text completes
 * an error message.
 */
export function reasonAgainst(configuration: Configuration, change: MemberChange): string | null {
  const { voters, learners, removed } = configuration;
  const members = membersOf(configuration);
  const unknown = [...change.promote, ...change.demote, ...change.remove].find((id) => !members.includes(id));
  if (unknown !== undefined) return `${unknown} is not a member; the members are ${members.join(', ')}`;
  for (const id of addedBy(change)) {
    if (members.includes(id)) return `${id} is already a member`;
    if (removed.includes(id)) return `${id} is the name of a former member; choose another name`;
  }
  const conflict = sharedPort(configuration, change);
  if (conflict !== null) return conflict;
  const voting = change.promote.find((id) => voters.includes(id));
  if (voting !== undefined) return `${voting} is already a voter`;
  const learning = change.demote.find((id) => learners.includes(id));
  if (learning !== undefined) return `${learning} is already a learner`;
  const named = [...addedBy(change), ...change.promote, ...change.demote, ...change.remove];
  const twice = named.find((id, place) => named.indexOf(id) !== place);
  if (twice !== undefined) return `${twice} is named twice`;
  if (named.length === 0 && change.placement === undefined) return 'no member is named';
  return changed(configuration, change).voters.length > 0 ? null : 'the cluster needs at least one voter';
}

/**
 * The configuration to enter for `change`, which must be possible. It is joint if the voters change; `leaveJoint` then
 * completes the change.
 */
export function enterChange(configuration: Configuration, change: MemberChange): Configuration {
  const target = changed(configuration, change);
  const { voters } = configuration;
  const isSame = voters.length === target.voters.length && voters.every((id) => target.voters.includes(id));
  if (isSame) return withRemoved(configuration, target);
  const joint = { ...target, votersOutgoing: voters };
  return withRemoved(configuration, joint);
}

/** The configuration that follows a joint one. Outgoing voters that are not learners either are removed. */
export function leaveJoint(joint: Configuration): Configuration {
  return withRemoved(joint, { ...joint, votersOutgoing: [] });
}

/** `joining` and `leaving`: a voter that a change under way adds or removes. `removed`: a former member. */
export const MEMBER_ROLES = ['voter', 'learner', 'joining', 'leaving', 'removed'] as const;
export type MemberRole = (typeof MEMBER_ROLES)[number];

/** The part of a present or former member in `configuration`. */
export function memberRole(configuration: Configuration, id: NodeId): MemberRole {
  const { learners, voters, votersOutgoing } = configuration;
  if (!isVoter(configuration, id)) return learners.includes(id) ? 'learner' : 'removed';
  if (!isJoint(configuration)) return 'voter';
  if (!votersOutgoing.includes(id)) return 'joining';
  return voters.includes(id) ? 'voter' : 'leaving';
}

/** A node of Paxos that has restarted during an addition also knows the address of a node that is no member yet. */
function addressesOfMembers(configuration: Configuration): readonly MemberAddress[] {
  return configuration.addresses.filter(({ id }) => membersOf(configuration).includes(id));
}

/** Why a new member cannot use its address; null if it can. */
function sharedPort(configuration: Configuration, { add }: MemberChange): string | null {
  const addresses = addressesOfMembers(configuration);
  for (const [place, { clientPort, host, peerPort }] of add.entries()) {
    const others = [...addresses, ...add.slice(0, place)].filter((other) => isSameHost(other.host, host));
    for (const other of others) {
      const port = [clientPort, peerPort].find((one) => one === other.clientPort || one === other.peerPort);
      if (port !== undefined) return `${other.id} already uses port ${port} of ${host}`;
    }
  }
  return null;
}

function isSameHost(one: string, other: string): boolean {
  const [first, second] = [one, other].map((host) => host.toLowerCase().replace(/^localhost$/, '127.0.0.1'));
  return first === second;
}

function addedBy({ add, addByName = [] }: MemberChange): readonly NodeId[] {
  return [...add.map(({ id }) => id), ...addByName];
}

function changed(configuration: Configuration, change: MemberChange): Configuration {
  const { add, promote, demote, remove, placement } = change;
  const stays = (id: NodeId): boolean => !remove.includes(id);
  const voters = [...configuration.voters.filter((id) => !demote.includes(id)), ...promote];
  const learners = [...configuration.learners.filter((id) => !promote.includes(id)), ...demote];
  return {
    ...configuration,
    voters: voters.filter(stays),
    learners: [...learners.filter(stays), ...addedBy(change)],
    addresses: [...addressesOfMembers(configuration), ...add],
    ...(placement && { placement }),
  };
}

/** Members of `before` that `after` does not have are removed for good, with their addresses. */
function withRemoved(before: Configuration, after: Configuration): Configuration {
  const members = membersOf(after);
  const gone = before.mayRejoin ? [] : membersOf(before).filter((id) => !members.includes(id));
  const addresses = after.addresses.filter(({ id }) => members.includes(id));
  return { ...after, addresses, removed: [...before.removed, ...gone] };
}
