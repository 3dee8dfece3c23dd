/**
 * The next step that brings a shard's members closer to its placement. It follows from the configuration alone, so whichever node
 * leads continues a move, after any crash. On the way, a shard never has fewer voters than planned, nor a worse spread over
 * zones than both before and after the move.
 */
import { pairsInOneZone } from '../../../../../contracts/shards/spread.js';
import type { NodeZones } from '../../../../../contracts/zones/zones.js';
import { isJoint, type MemberChange, NO_CHANGE } from '../../../../../protocols/consensus/member-change.js';
import { membersOf } from '../../../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId } from '../../../../../protocols/consensus/types.js';

/** The nodes that a shard should have, by the placement of this version. */
export interface Target {
  readonly version: number;
  readonly nodes: readonly NodeId[];
  /** Of all members, if the cluster has zones. */
  readonly zones?: NodeZones;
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
  { nodes, version, zones }: Target,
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
  // A leader that removed itself would never learn the outcome of its last writes, so it hands over first.
  const leaving = voters
    .filter((node) => !isPlanned(node) && node !== leader)
    .sort((one, other) => Number(ready.includes(one)) - Number(ready.includes(other)));
  // A sole voter has no one to hand over to before another node has a vote.
  if (zones !== undefined && voters.length > 1)
    return spreadKeepingChange(voters, { promote, leaving }, nodes, zones);
  const remove = leaving.slice(0, Math.max(voters.length + promote.length - nodes.length, 0));
  return promote.length + remove.length > 0 ? { ...NO_CHANGE, promote, remove } : null;
}

/**
 * Changes one voter at a time. A new replica waits without a vote until it can take the place of an old one in the same step, since
 * a zone with two of four votes would take the majority with it.
 */
function spreadKeepingChange(
  voters: readonly NodeId[],
  { leaving, promote }: { readonly promote: readonly NodeId[]; readonly leaving: readonly NodeId[] },
  planned: readonly NodeId[],
  zones: NodeZones,
): MemberChange | null {
  const steps = [
    ...leaving.flatMap((from) => promote.map((to) => ({ promote: [to], remove: [from] }))),
    ...(voters.length < planned.length ? promote.map((to) => ({ promote: [to], remove: [] })) : []),
    ...(voters.length > planned.length ? leaving.map((from) => ({ promote: [], remove: [from] })) : []),
  ].map((step): MemberChange => ({ ...NO_CHANGE, ...step }));
  const pairsAfter = (step: MemberChange): number =>
    pairsInOneZone([...voters.filter((node) => !step.remove.includes(node)), ...step.promote], zones);
  const pairsMax = Math.max(pairsInOneZone(voters, zones), pairsInOneZone(planned, zones));
  const [best] = steps.toSorted((one, other) => pairsAfter(one) - pairsAfter(other));
  return best !== undefined && pairsAfter(best) <= pairsMax ? best : null;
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
