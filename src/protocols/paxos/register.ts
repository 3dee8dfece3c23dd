/** What an acceptor stores for one key (CASPaxos, section 2.2). Values are replaced, never changed. */
import type { Ballot } from './ballot.js';

/** The content of a register: bytes, one per character. The Paxos core does not interpret them. */
export type RegisterState = string;

/** The value that a ballot proposes and an acceptor accepts. */
export interface RegisterValue {
  /** Null is a tombstone: the key is deleted, but the register still exists. */
  readonly state: RegisterState | null;
  /**
   * For each proposer, its newest change that is included in `state`, identified by its ballot. After a
   * conflict, a proposer can see here whether its change was chosen, so it neither repeats nor loses it.
   */
  readonly changes: readonly Ballot[];
}

export interface Acceptance {
  readonly ballot: Ballot;
  readonly value: RegisterValue;
}

export class Register {
  constructor(
    /** Ballots below this one are rejected. */
    readonly promised: Ballot,
    /** The newest acceptance. Its ballot is never above `promised`. */
    readonly accepted: Acceptance | null,
    /** Whether `accepted` is known to be chosen. This may be lost in a crash. */
    readonly isChosen = false,
  ) {}
}

/** A register, and a ballot for which something is known about it. */
export interface RegisterBallot {
  readonly key: string;
  readonly ballot: Ballot;
}
