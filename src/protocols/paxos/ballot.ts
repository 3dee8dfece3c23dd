/** Ballots: the totally ordered numbers of proposals. No ballot is ever used twice. */
import type { NodeId } from '../consensus/types.js';

/**
 * "Different proposers choose their numbers from disjoint sets of numbers" (Paxos Made Simple, section 2.2):
 * the proposer's name is part of the number. Immutable, so it can be shared.
 */
export interface Ballot {
  /** Starts at 1. A proposer never reuses a counter, not even for another register or after a restart. */
  readonly counter: number;
  /** The proposer. */
  readonly nodeId: NodeId;
}

/** Negative if `left` is the lower ballot, 0 if they are equal. */
export function compareBallots(left: Ballot, right: Ballot): number {
  if (left.counter !== right.counter) return left.counter - right.counter;
  if (left.nodeId === right.nodeId) return 0;
  return left.nodeId < right.nodeId ? -1 : 1;
}

/** Whether `left` is lower than `right`; false if `right` is null. */
export function isBefore(left: Ballot, right: Ballot | null): boolean {
  return right !== null && compareBallots(left, right) < 0;
}

export function isSameBallot(left: Ballot | null, right: Ballot | null): boolean {
  if (left === null || right === null) return left === right;
  return left.counter === right.counter && left.nodeId === right.nodeId;
}

/** For example, `17.n2`: the counter and the proposer. */
export function ballotText({ counter, nodeId }: Ballot): string {
  return `${counter}.${nodeId}`;
}
