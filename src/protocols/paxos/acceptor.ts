/**
 * The acceptor of a node: promises and accepts (Paxos Made Simple, section 2.2; CASPaxos, section 2.2).
 *
 * Section 2.5 requires an acceptor to record "its intended response in stable storage before actually sending the
 * response". An acceptance is recorded as it is. Promises are recorded in advance: the disk has a counter, the one
 * that this node's proposer has reserved, and a promise is sent only if its ballot does not exceed that. After a
 * restart, the acceptor rejects every ballot up to the reserved counter, for all registers. So it keeps each promise
 * that it gave, and perhaps some that it did not give, which an acceptor may always do: it "can ignore any request
 * without compromising safety" (section 2.2).
 */
import { invariant } from '../consensus/invariant.js';
import { type Ballot, isBefore, isSameBallot } from './ballot.js';
import type { Accept, Chosen, Prepare, PromiseGiven, RaiseAges, Remove, Scan } from './messages.js';
import type { RegisterValue } from './register.js';
import type { RegisterBallots } from './registers.js';
import type { PaxosState } from './state.js';

export class Acceptor {
  /** Called when a tombstone is accepted. */
  onTombstone: (key: string, ballot: Ballot) => void = () => {};
  /** Called when the ballot of another node is promised, with the ballot that was promised before. */
  onRival: (prepare: Prepare, before: Ballot | null) => void = () => {};

  constructor(protected readonly state: PaxosState) {}

  /** "An acceptor can respond to a prepare request unless it has already promised not to" (section 2.2). */
  handlePrepare(message: Prepare): void {
    const { state } = this;
    const { key, ballot, from } = message;
    if (!this.mayAnswer(message)) return;
    const known = this.ballots(key);
    if (known !== null && isBefore(ballot, known.promised)) {
      this.reject(message, known.promised);
      return;
    }
    if (!isSameBallot(known?.promised ?? null, ballot)) {
      if (from !== state.id) this.onRival(message, known?.promised ?? null);
      state.durable.apply({ type: 'promised', key, ballot });
      state.statistics.promises += 1;
    }
    const isEmpty = known === null || known.accepted === null;
    const accepted = isEmpty ? null : (state.durable.registers.get(key)?.accepted ?? null);
    const { groupId } = state.options;
    const promise: PromiseGiven = {
      groupId,
      from: state.id,
      to: from,
      version: state.membership.version,
      type: 'promise',
      key,
      ballot,
      accepted,
    };
    // What it reports as accepted has to be on disk.
    if (isEmpty) state.sendWithBallot(promise, ballot);
    else {
      state.reserveFor(ballot);
      state.sendWhenDurable(promise);
    }
  }

  /** P1a: "An acceptor can accept a proposal numbered n iff it has not responded to a prepare > n". */
  handleAccept(message: Accept): void {
    if (!this.mayAnswer(message)) return;
    const { key, ballot, value } = message;
    const known = this.ballots(key);
    if (known !== null && isSameBallot(known.accepted, ballot)) {
      const accepted = this.state.durable.registers.get(key)?.accepted ?? null;
      const isSame = accepted !== null && isSameValue(accepted.value, value);
      invariant(isSame, () => `ballot ${ballot.counter} of ${ballot.nodeId} has two values for one key`);
      this.confirm(message, known.promised);
      return;
    }
    if (known !== null && isBefore(ballot, known.promised)) {
      this.reject(message, known.promised);
      return;
    }
    this.accept(message);
  }

  /** Marks registers as chosen. This information may be lost in a crash. */
  handleChosen({ registers }: Chosen): void {
    const { durable, statistics } = this.state;
    for (const { key, ballot } of registers) durable.registers.markChosen(key, ballot);
    statistics.learned += registers.length;
  }

  /** CASPaxos, section 3.1: from now on, rejects messages from proposers below these ages. */
  handleRaiseAges({ from, collection, ages }: RaiseAges): void {
    const { state } = this;
    const isNew = ages.some(({ nodeId, age }) => age > state.durable.ageRequiredOf(nodeId));
    if (isNew) state.write({ type: 'agesRaised', ages });
    state.sendWhenDurable({ ...state.addressed(from), type: 'agesRaised', collection });
  }

  /**
   * CASPaxos, section 3.1: removes tombstones. A register is removed only if it has promised nothing later
   * than its tombstone, because forgetting a promise would break it.
   */
  handleRemove({ from, collection, registers }: Remove): void {
    const { state } = this;
    for (const { key, ballot } of registers) {
      if (this.isLeftAs(key, ballot)) state.write({ type: 'removed', key });
    }
    state.sendWhenDurable({ ...state.addressed(from), type: 'removed', collection });
  }

  /** Lists a page of registers. The answer has to be durable, since it may be the only trace of what was accepted. */
  handleScan({ countMax, from, page, scan }: Scan): void {
    const { state } = this;
    const { registers } = state.durable;
    const { current: counter } = state.counter;
    const listed = { ...registers.page(page, countMax), size: registers.size, counter };
    state.sendWhenDurable({ ...state.addressed(from), type: 'scanned', scan, page, ...listed });
  }

  protected isLeftAs(key: string, ballot: Ballot): boolean {
    const known = this.ballots(key);
    if (known === null || !known.isTombstone) return false;
    return isSameBallot(known.accepted, ballot) && isSameBallot(known.promised, ballot);
  }

  protected ballots(key: string): RegisterBallots | null {
    return this.state.durable.registers.ballots(key);
  }

  /**
   * Whether the message may be answered. If its ballot is below the floor, or its proposer was too young when
   * it sent the message, the message is rejected.
   */
  protected mayAnswer(message: Prepare | Accept): boolean {
    const { state } = this;
    const { ballot, from, age } = message;
    state.lastKey = message.key;
    invariant(ballot.nodeId === from, () => `${from} uses a ballot of ${ballot.nodeId}`);
    if (age < state.durable.ageRequiredOf(from)) {
      this.reject(message, null);
      return false;
    }
    if (isBefore(ballot, state.durable.floor)) {
      this.reject(message, state.durable.floor);
      return false;
    }
    state.counter.see(ballot);
    return true;
  }

  private accept(message: Accept): void {
    const { state } = this;
    const { key, ballot, value, next } = message;
    if (next !== null) state.counter.see(next);
    const promised = next ?? ballot;
    state.write({ type: 'accepted', key, ballot, value, promised });
    state.statistics.acceptances += 1;
    if (next !== null) state.statistics.promises += 1;
    if (value.state === null) this.onTombstone(key, ballot);
    this.confirm(message, promised);
  }

  private confirm({ key, ballot, from, next }: Accept, promised: Ballot): void {
    const { state } = this;
    const { groupId } = state.options;
    const { version } = state.membership;
    const nextPromised = next !== null && isSameBallot(promised, next);
    const to = from;
    state.sendWhenDurable({
      groupId,
      from: state.id,
      to,
      version,
      type: 'accepted',
      key,
      ballot,
      nextPromised,
    });
  }

  private reject({ key, ballot, from }: Prepare | Accept, promised: Ballot | null): void {
    const { state } = this;
    state.statistics.rejections += 1;
    state.send({ ...state.addressed(from), type: 'rejected', key, ballot, promised });
  }
}

function isSameValue(left: RegisterValue, right: RegisterValue): boolean {
  if (left === right) return true;
  if (left.state !== right.state || left.changes.length !== right.changes.length) return false;
  return left.changes.every((change, place) => isSameBallot(change, right.changes[place] ?? null));
}
