/**
 * All registers of an acceptor: those of the keys, and the one of the configurations, which is no key and so not stored
 * among them. Everything that acceptors and proposers do with a register works with both.
 */
import { type Ballot, isSameBallot } from './ballot.js';
import { MEMBERS_KEY } from './membership/membership.js';
import { Register } from './register.js';
import type { RegisterBallots, RegisterPage, Registers } from './registers.js';

export class AllRegisters implements Registers {
  /** The register of the configurations; null until the members change for the first time. */
  members: Register | null = null;

  constructor(private readonly keys: Registers) {}

  get size(): number {
    return this.keys.size;
  }

  get preparedCount(): number {
    return this.keys.preparedCount;
  }

  get(key: string): Register | null {
    return key === MEMBERS_KEY ? this.members : this.keys.get(key);
  }

  ballots(key: string): RegisterBallots | null {
    if (key !== MEMBERS_KEY) return this.keys.ballots(key);
    if (this.members === null) return null;
    const { accepted, promised } = this.members;
    return { promised, accepted: accepted?.ballot ?? null, isTombstone: false };
  }

  set(key: string, register: Register): void {
    if (key === MEMBERS_KEY) this.members = register;
    else this.keys.set(key, register);
  }

  promise(key: string, ballot: Ballot): void {
    if (key === MEMBERS_KEY) this.members = new Register(ballot, this.members?.accepted ?? null);
    else this.keys.promise(key, ballot);
  }

  /** The register of the configurations is never removed. */
  remove(key: string): void {
    this.keys.remove(key);
  }

  markChosen(key: string, ballot: Ballot): void {
    if (key !== MEMBERS_KEY) this.keys.markChosen(key, ballot);
    else if (this.members !== null && isSameBallot(this.members.accepted?.ballot ?? null, ballot))
      this.members = new Register(this.members.promised, this.members.accepted, true);
  }

  /** The members change too rarely for a prepared ballot. */
  markPrepared(key: string, accepted: Ballot, promised: Ballot): void {
    if (key !== MEMBERS_KEY) this.keys.markPrepared(key, accepted, promised);
  }

  takePrepared(key: string): boolean {
    return key !== MEMBERS_KEY && this.keys.takePrepared(key);
  }

  page(from: number, countMax: number): RegisterPage {
    return this.keys.page(from, countMax);
  }

  placeOf(key: string): number {
    return this.keys.placeOf(key);
  }

  /** The registers of the keys. */
  [Symbol.iterator](): Iterator<readonly [key: string, register: Register]> {
    return this.keys[Symbol.iterator]();
  }
}
