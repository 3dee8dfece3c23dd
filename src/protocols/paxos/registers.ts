/**
 * Where an acceptor keeps its registers. There may be millions, so the replica stores them outside the
 * JavaScript heap, and nothing here visits all of them.
 */
import type { Ballot } from './ballot.js';
import type { Register, RegisterBallot } from './register.js';

/** What is known about a register without reading its value. */
export interface RegisterBallots {
  readonly promised: Ballot;
  /** The ballot of the newest acceptance, or null. */
  readonly accepted: Ballot | null;
  /** Whether a tombstone was accepted. */
  readonly isTombstone: boolean;
}

/** A part of the registers, in an order that is the same on every node. */
export interface RegisterPage {
  /** Every register from the requested place to `next` for which something was accepted, with its newest ballot. */
  readonly registers: readonly RegisterBallot[];
  /** The place at which the next page starts; null if there is no other. */
  readonly next: number | null;
}

export interface Registers {
  readonly size: number;
  /** The number of registers that are marked as prepared. */
  readonly preparedCount: number;
  /** Reads the value as well: `ballots` costs less. */
  get(key: string): Register | null;
  ballots(key: string): RegisterBallots | null;
  /** Creates or replaces a register, which is not prepared afterwards. */
  set(key: string, register: Register): void;
  /** Replaces the promise of a register, or creates one. It is not prepared afterwards. */
  promise(key: string, ballot: Ballot): void;
  remove(key: string): void;
  /** Marks the newest acceptance as chosen if it has this ballot. Setting the register removes the mark. */
  markChosen(key: string, ballot: Ballot): void;
  /**
   * Marks a register as prepared: a majority has accepted `accepted` and promised `promised`, which is not used
   * yet. Does nothing if this acceptor has another acceptance or promise by now.
   */
  markPrepared(key: string, accepted: Ballot, promised: Ballot): void;
  /** Removes the mark. Returns whether there was one. */
  takePrepared(key: string): boolean;
  /** A page of about `countMax` registers, which starts at a place. The first place is 0. */
  page(from: number, countMax: number): RegisterPage;
  /** The place of a register. Several registers may have the same place. */
  placeOf(key: string): number;
  [Symbol.iterator](): Iterator<readonly [key: string, register: Register]>;
}
