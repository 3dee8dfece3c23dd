/** An operator changes the members of the cluster, while other faults continue. */
import type { Leaving } from '../membership-goal.js';
import type { FaultKind } from './fault.js';

/** All sizes occur, but most clusters have three voters or more. */
const SIZES = [1, 2, 3, 3, 4, 5];
const LEAVING = ['demoted', 'removed', 'removed and stopped', 'kept'] as const satisfies readonly Leaving[];

/** The `amount` that keeps all nodes. */
export const DEMOTED = LEAVING.indexOf('demoted');
/** Takes the place of `DEMOTED` under Paxos, and is never drawn. */
export const KEPT = LEAVING.indexOf('kept');

export const members: FaultKind = {
  name: 'members',
  summary: 'adds, promotes, demotes, replaces and removes members of the cluster',
  draw: (random, nodes) => ({
    target: random.sample(nodes, random.pick(SIZES)),
    amount: random.integer(0, KEPT - 1),
  }),
  /** The struck nodes are the voters that the operator wants. `amount` says what becomes of the other members. */
  begin({ struck, operator }, amount) {
    const voters = struck.map((node) => node.id);
    return operator.pursue({ voters, leaving: leavingOf(amount) });
  },
};

export function leavingOf(amount: number): Leaving {
  return LEAVING[amount] ?? 'removed';
}
