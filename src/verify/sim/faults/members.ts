/** An operator changes the members of the cluster, while other faults continue. */
import type { Random } from '../../../base/random/random.js';
import type { DrawnFault } from '../plan.js';
import type { Leaving } from './membership-goal.js';

/** All sizes occur, but most clusters have three voters or more. */
const SIZES = [1, 2, 3, 3, 4, 5];
const LEAVING = ['demoted', 'removed', 'removed and stopped', 'kept'] as const satisfies readonly Leaving[];

/** The `amount` that keeps all nodes. */
export const DEMOTED = LEAVING.indexOf('demoted');
/** Takes the place of `DEMOTED` under Paxos, and is never drawn. */
export const KEPT = LEAVING.indexOf('kept');

/** The target is the voters that the operator wants. The amount says what becomes of the other members. */
export function drawMembers(random: Random, nodes: readonly string[]): DrawnFault {
  return { target: random.sample(nodes, random.pick(SIZES)), amount: random.integer(0, KEPT - 1) };
}

export function leavingOf(amount: number): Leaving {
  return LEAVING[amount] ?? 'removed';
}
