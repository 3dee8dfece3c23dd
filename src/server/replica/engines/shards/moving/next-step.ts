/**
 * The next step that brings a shard's members closer to its placement. It follows from the configuration alone, so whichever node
 * leads continues a move, after any crash. On the way, a shard never has fewer voters than planned, nor a worse spread over
 * zones than both before and after the move.
 */
import { pairsInOneZone } from '../../../../../contracts/shards/spread.js';
import type { NodeZones } from '../../../../../contracts/zones/zones.js';
import { isJoint, type MemberChange, NO_CHANGE } from '../../../../../protocols/consensus/member-change.js';
import { majorityOf, membersOf } from '../../../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId } from '../../../../../protocols/consensus/types.js';

type Nodes = readonly NodeId[];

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
  if (promote.length + leaving.length === 0) return null;
  const surplusAfter = (promoted: Nodes): number =>
    Math.max(voters.length + promoted.length - nodes.length, 0);
  if (zones === undefined) return stepOf(promote, leaving.slice(0, surplusAfter(promote)));
  // The step is the largest one that keeps the spread, so a new replica may have to wait without a vote for another one.
  for (const promoted of subsetsOf(promote)) {
    for (const removed of subsetsOf(leaving).filter(({ length }) => length <= surplusAfter(promoted))) {
      const next = [...voters.filter((node) => !removed.includes(node)), ...promoted];
      // If silent voters were to stay instead of those that answer, the step could not be committed.
      const answering = next.filter((node) => node === leader || ready.includes(node));
      if (answering.length >= majorityOf(next.length) && keepsSpread(next, voters, nodes, zones))
        return stepOf(promoted, removed);
    }
  }
  return null;
}

function stepOf(promote: Nodes, remove: Nodes): MemberChange | null {
  return promote.length + remove.length > 0 ? { ...NO_CHANGE, promote, remove } : null;
}

/** The largest come first, and of equal ones those with the earliest nodes. */
function subsetsOf(nodes: Nodes): readonly Nodes[] {
  let subsets: Nodes[] = [[]];
  for (const node of nodes) subsets = subsets.flatMap((subset) => [[...subset, node], subset]);
  return subsets.sort((one, other) => other.length - one.length);
}

/** Whether `next` is in no respect worse than both the present and the planned voters. */
function keepsSpread(next: Nodes, voters: Nodes, planned: Nodes, zones: NodeZones): boolean {
  const isKept = (cost: (nodes: Nodes) => number): boolean =>
    cost(next) <= Math.max(cost(voters), cost(planned));
  const beside = (node: NodeId, nodes: Nodes): number =>
    nodes.filter((other) => zones[other] === zones[node]).length;
  const survivesLosses = next.every((node) =>
    isKept((nodes) => Number(nodes.length - beside(node, nodes) < majorityOf(nodes.length))),
  );
  // A leader hands over only to a voter, so a single replica that moves within its zone has to share it for a moment.
  if (planned.length === 1) return survivesLosses;
  const crowdsNoZone = next.every((node) => isKept((nodes) => beside(node, nodes)));
  const leavesNoZone = isKept((nodes) => -new Set(nodes.map((node) => zones[node])).size);
  return survivesLosses && crowdsNoZone && leavesNoZone && isKept((nodes) => pairsInOneZone(nodes, zones));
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
