/**
 * Everything a node must not forget, as a sequence of changes. The disk stores a list of these records, and
 * applying them in order gives the `DurableState`. The core changes its state in memory only through them
 * too, so recovery restores exactly the same state.
 */
import { invariant } from '../consensus/invariant.js';
import type { NodeId } from '../consensus/types.js';
import { AllRegisters } from './all-registers.js';
import { type Ballot, isBefore } from './ballot.js';
import type { Membership } from './membership/membership.js';
import type { NodeAge } from './messages.js';
import { Register, type RegisterValue } from './register.js';
import type { Registers } from './registers.js';

/** One change. `proposer` records belong to the proposer, all others to the acceptor. */
export type PaxosRecord =
  | { readonly type: 'promised'; readonly key: string; readonly ballot: Ballot }
  | {
      readonly type: 'accepted';
      readonly key: string;
      readonly ballot: Ballot;
      readonly value: RegisterValue;
      /** At least `ballot`. Later if the accept included the prepare of the next round. */
      readonly promised: Ballot;
    }
  | { readonly type: 'removed'; readonly key: string }
  | { readonly type: 'agesRaised'; readonly ages: readonly NodeAge[] }
  | {
      readonly type: 'proposer';
      /** Counters up to this one may have been used, or may be used later. */
      readonly reservedCounter: number;
      readonly age: number;
    }
  /** A promise that covers all registers. */
  | { readonly type: 'floorRaised'; readonly floor: Ballot }
  /** An acceptance copied from another acceptor during recovery. */
  | { readonly type: 'copied'; readonly key: string; readonly ballot: Ballot; readonly value: RegisterValue }
  /** Another configuration is in force. Only the newest one counts. */
  | { readonly type: 'configured'; readonly membership: Membership };

export class DurableState {
  /** The keys of the registers that hold only a tombstone. */
  readonly tombstones = new Set<string>();
  /** At least the counter of every ballot that was promised or accepted. */
  newestCounter = 0;
  /** The minimum age required of each proposer; 0 if missing. */
  readonly agesRequired = new Map<NodeId, number>();
  /** Ballots below this one are rejected, for all registers. Null if there is no such limit. */
  floor: Ballot | null = null;
  reservedCounter = 0;
  /** The age of this node's proposer. */
  age = 0;

  /** The newest configuration known to be chosen; null if it is the one with which the cluster was created. */
  membership: Membership | null = null;
  readonly registers: AllRegisters;

  /** `registers` must be empty. */
  constructor(registers: Registers) {
    this.registers = new AllRegisters(registers);
  }

  apply(record: PaxosRecord): void {
    switch (record.type) {
      case 'promised':
        this.promise(record.key, record.ballot);
        return;
      case 'accepted':
        this.accept(record);
        return;
      case 'removed':
        this.registers.remove(record.key);
        this.tombstones.delete(record.key);
        return;
      case 'agesRaised':
        for (const { nodeId, age } of record.ages) {
          this.agesRequired.set(nodeId, Math.max(age, this.ageRequiredOf(nodeId)));
        }
        return;
      case 'proposer':
        this.reservedCounter = Math.max(this.reservedCounter, record.reservedCounter);
        this.age = Math.max(this.age, record.age);
        return;
      case 'floorRaised':
        invariant(!isBefore(record.floor, this.floor), 'the floor must not decrease');
        this.floor = record.floor;
        return;
      case 'copied':
        this.copy(record);
        return;
      case 'configured':
        this.configure(record.membership);
        return;
    }
  }

  ageRequiredOf(nodeId: NodeId): number {
    return this.agesRequired.get(nodeId) ?? 0;
  }

  private configure(membership: Membership): void {
    const before = this.membership?.version ?? 0;
    invariant(
      membership.version > before,
      () => `configuration ${membership.version} is older than ${before}`,
    );
    this.membership = membership;
    // The lowest of all ballots with this counter, since no node has an empty name.
    const floor = { counter: membership.floor, nodeId: '' };
    if (this.floor === null || isBefore(this.floor, floor)) this.floor = floor;
  }

  private promise(key: string, ballot: Ballot): void {
    const known = this.registers.ballots(key);
    invariant(!isBefore(ballot, known?.promised ?? null), () => `the promise for ${key} must not decrease`);
    this.registers.promise(key, ballot);
    this.see(ballot);
  }

  private accept({ key, ballot, value, promised }: Extract<PaxosRecord, { type: 'accepted' }>): void {
    const known = this.registers.ballots(key);
    invariant(
      !isBefore(ballot, known?.promised ?? null),
      () => `accepting this ballot for ${key} would break a promise`,
    );
    invariant(!isBefore(promised, ballot), () => `the promise for ${key} must not decrease`);
    this.set(key, promised, ballot, value);
  }

  private copy({ key, ballot, value }: Extract<PaxosRecord, { type: 'copied' }>): void {
    const known = this.registers.ballots(key);
    const accepted = known?.accepted ?? null;
    invariant(
      accepted === null || isBefore(accepted, ballot),
      () => `the copied acceptance for ${key} is not newer`,
    );
    const promised = known !== null && isBefore(ballot, known.promised) ? known.promised : ballot;
    this.set(key, promised, ballot, value);
  }

  private set(key: string, promised: Ballot, ballot: Ballot, value: RegisterValue): void {
    this.registers.set(key, new Register(promised, { ballot, value }));
    if (value.state === null) this.tombstones.add(key);
    else if (this.tombstones.size > 0) this.tombstones.delete(key);
    this.see(promised);
  }

  private see({ counter }: Ballot): void {
    if (counter > this.newestCounter) this.newestCounter = counter;
  }
}
