/** What the acceptances of one register say about the value of its key. */

import type { HeldRegister } from '../../report/paxos-report.js';
import { isLaterBallot } from './ballot-text.js';

export interface RegisterValue {
  /** An acceptor that holds the value. */
  readonly holder: HeldRegister;
  readonly isChosen: boolean;
  /** Whether it is chosen, and no later value can have been chosen by the acceptors that have not answered. */
  readonly isCertain: boolean;
}

/** The newest value that a majority may have accepted, or else the newest of all. Null if nothing was accepted. */
export function registerValue(acceptors: readonly HeldRegister[]): RegisterValue | null {
  const isMajority = (test: (acceptor: HeldRegister) => boolean): boolean =>
    acceptors.filter(test).length > acceptors.length / 2;
  // An acceptor that has a later ballot may have accepted this one before it.
  const mayBeChosen = (held: HeldRegister): boolean =>
    held.isChosen || isMajority((other) => !other.hasAnswered || !isNewer(held, other));
  const newestFirst = acceptors
    .filter(({ accepted }) => accepted !== null)
    .toSorted((one, other) => (isNewer(one, other) ? -1 : 1));
  const holder = newestFirst.find(mayBeChosen) ?? newestFirst[0];
  if (holder === undefined) return null;
  const holds = ({ accepted }: HeldRegister): boolean => accepted === holder.accepted;
  // A majority has chosen the value even if no acceptor knows that, as after a restart.
  const isChosen = acceptors.some((one) => holds(one) && one.isChosen) || isMajority(holds);
  return { holder, isChosen, isCertain: isChosen && isMajority(({ hasAnswered }) => hasAnswered) };
}

function isNewer({ accepted }: HeldRegister, other: HeldRegister): boolean {
  return accepted !== null && (other.accepted === null || isLaterBallot(accepted, other.accepted));
}
