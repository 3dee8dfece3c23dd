/**
 * The next step that brings a shard's members closer to its placement. It follows from the configuration alone, so whichever node
 * leads continues a move, after any crash. A shard never has fewer voters than planned on the way.
 */
import { isJoint, type MemberChange, NO_CHANGE } from '../../../../../protocols/consensus/member-change.js';
import { membersOf } from '../../../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId } from '../../../../../protocols/consensus/types.js';

/** The nodes that a shard should have, by the placement of this version. */
export interface Target {
  readonly version: number;
  readonly nodes: readonly NodeId[];
}

export interface Leading {
  readonly leader: NodeId;
  readonly configuration: Configuration;
  /** The followers that answer, keep up and are not recovering. */
  readonly ready: readonly NodeId[];
}

/** Null if there is nothing to do now. */
export function nextChange(
  { configuration, leader, ready }: Leading,
  { nodes, version }: Target,
): MemberChange | null {
  const { learners, placement, voters } = configuration;
  const actedOn = placement?.version ?? 0;
  // A leader that has missed a placement would move the replicas back, perhaps to a node that is being removed.
  if (isJoint(configuration) || version < actedOn) return null;
  const isPlanned = (node: NodeId): boolean => nodes.includes(node);
  const addByName = nodes.filter((node) => !membersOf(configuration).includes(node));
  const unwanted = learners.filter((node) => !isPlanned(node));
  if (version > actedOn || addByName.length + unwanted.length > 0) {
    return { ...NO_CHANGE, addByName, remove: unwanted, placement: { version } };
  }
  const promote = learners.filter((node) => ready.includes(node));
  const surplus = Math.max(voters.length + promote.length - nodes.length, 0);
  // A leader that removed itself would never learn the outcome of its last writes, so it hands over first.
  const remove = voters
    .filter((node) => !isPlanned(node) && node !== leader)
    .sort((one, other) => Number(ready.includes(one)) - Number(ready.includes(other)))
    .slice(0, surplus);
  return promote.length + remove.length > 0 ? { ...NO_CHANGE, promote, remove } : null;
}

/** The voters that could take over from a leader that is to leave, in the order of preference; none if it may stay, or has to. */
export function successorsOf(
  { configuration, leader, ready }: Leading,
  { nodes, version }: Target,
): readonly NodeId[] {
  const { placement, voters } = configuration;
  if (nodes.includes(leader) || placement?.version !== version) return [];
  return nodes.filter((node) => voters.includes(node) && ready.includes(node));
}
