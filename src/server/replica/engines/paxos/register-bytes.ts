/**
 * A register as bytes in a record of the store.
 *
 * | bytes        | content                                                                  |
 * | ------------ | ------------------------------------------------------------------------ |
 * | 1            | what was accepted: nothing, a tombstone or a state                       |
 * | 9            | the promised ballot: its counter (float64), the number of its proposer   |
 * | 9            | the accepted ballot, unless nothing was accepted; likewise all that follows |
 * | 1 + 9 each   | the number of changes in the value, and their ballots                    |
 * | the rest     | the state                                                                |
 *
 * Snapshots and messages have node names instead of numbers, which are only valid in this process.
 */

import { asBuffer } from '../../../../base/bytes/as-buffer.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Ballot } from '../../../../protocols/paxos/ballot.js';
import { Register } from '../../../../protocols/paxos/register.js';
import type { RegisterBallots } from '../../../../protocols/paxos/registers.js';
import type { ByteRange } from '../../../store/keyspace/key-bytes.js';

const NOTHING = 0;
const TOMBSTONE = 1;
const STATE = 2;

const COUNTER_BYTES = 8;
const BALLOT_BYTES = COUNTER_BYTES + 1;
const PROMISED_AT = 1;
const ACCEPTED_AT = PROMISED_AT + BALLOT_BYTES;
const CHANGES_AT = ACCEPTED_AT + BALLOT_BYTES;
const NUMBERS_MAX = 256;
const SCRATCH_BYTES = 8 * 1024;

export class RegisterBytes {
  private readonly names: NodeId[] = [];
  private readonly numbers = new Map<NodeId, number>();
  private readonly scratch = Buffer.allocUnsafeSlow(SCRATCH_BYTES);

  /** Valid only until the next call, because short registers share one buffer. */
  encode({ accepted, promised }: Register): ByteRange {
    if (accepted === null) return this.promiseOnly(promised);
    const { ballot, value } = accepted;
    const { changes, state } = value;
    const stateAt = CHANGES_AT + 1 + changes.length * BALLOT_BYTES;
    const length = stateAt + (state?.length ?? 0);
    const bytes = this.room(length);
    bytes[0] = state === null ? TOMBSTONE : STATE;
    this.writeBallot(bytes, PROMISED_AT, promised);
    this.writeBallot(bytes, ACCEPTED_AT, ballot);
    bytes[CHANGES_AT] = changes.length;
    let at = CHANGES_AT + 1;
    for (const change of changes) {
      this.writeBallot(bytes, at, change);
      at += BALLOT_BYTES;
    }
    if (state !== null) bytes.write(state, stateAt, state.length, 'latin1');
    return { bytes, start: 0, length };
  }

  /** A copy of a register with another promise, valid only until the next call. */
  withPromise(register: ByteRange | null, promised: Ballot): ByteRange {
    if (register === null) return this.promiseOnly(promised);
    const { length, start } = register;
    const bytes = this.room(length);
    bytes.set(register.bytes.subarray(start, start + length));
    this.writeBallot(bytes, PROMISED_AT, promised);
    return { bytes, start: 0, length };
  }

  decode(register: ByteRange, isChosen: boolean): Register {
    const { bytes, length, start } = register;
    const promised = this.readBallot(bytes, start + PROMISED_AT);
    if (!hasAccepted(register)) return new Register(promised, null, isChosen);
    const changes: Ballot[] = [];
    let at = start + CHANGES_AT + 1;
    for (let left = bytes[start + CHANGES_AT] as number; left > 0; left -= 1) {
      changes.push(this.readBallot(bytes, at));
      at += BALLOT_BYTES;
    }
    const state = isTombstone(register) ? null : asBuffer(bytes).toString('latin1', at, start + length);
    const ballot = this.readBallot(bytes, start + ACCEPTED_AT);
    return new Register(promised, { ballot, value: { state, changes } }, isChosen);
  }

  ballots(register: ByteRange): RegisterBallots {
    const { bytes, start } = register;
    return {
      promised: this.readBallot(bytes, start + PROMISED_AT),
      accepted: hasAccepted(register) ? this.readBallot(bytes, start + ACCEPTED_AT) : null,
      isTombstone: isTombstone(register),
    };
  }

  /** Whether this ballot is the newest that was accepted. */
  hasAcceptedBallot(register: ByteRange, ballot: Ballot): boolean {
    return hasAccepted(register) && this.hasBallot(register, ACCEPTED_AT, ballot);
  }

  hasPromised(register: ByteRange, ballot: Ballot): boolean {
    return this.hasBallot(register, PROMISED_AT, ballot);
  }

  private promiseOnly(promised: Ballot): ByteRange {
    const { scratch: bytes } = this;
    bytes[0] = NOTHING;
    this.writeBallot(bytes, PROMISED_AT, promised);
    return { bytes, start: 0, length: ACCEPTED_AT };
  }

  private room(length: number): Buffer {
    return length <= SCRATCH_BYTES ? this.scratch : Buffer.allocUnsafeSlow(length);
  }

  private writeBallot(bytes: Buffer, at: number, { counter, nodeId }: Ballot): void {
    bytes.writeDoubleLE(counter, at);
    bytes[at + COUNTER_BYTES] = this.numberOf(nodeId);
  }

  private readBallot(bytes: Uint8Array, at: number): Ballot {
    const nodeId = this.names[bytes[at + COUNTER_BYTES] as number] as NodeId;
    return { counter: asBuffer(bytes).readDoubleLE(at), nodeId };
  }

  private hasBallot({ bytes, start }: ByteRange, at: number, { counter, nodeId }: Ballot): boolean {
    const number = bytes[start + at + COUNTER_BYTES] as number;
    return this.names[number] === nodeId && asBuffer(bytes).readDoubleLE(start + at) === counter;
  }

  private numberOf(nodeId: NodeId): number {
    const known = this.numbers.get(nodeId);
    if (known !== undefined) return known;
    const number = this.names.length;
    invariant(number < NUMBERS_MAX, 'there are too many proposers');
    this.names.push(nodeId);
    this.numbers.set(nodeId, number);
    return number;
  }
}

export function hasAccepted({ bytes, start }: ByteRange): boolean {
  return bytes[start] !== NOTHING;
}

export function isTombstone({ bytes, start }: ByteRange): boolean {
  return bytes[start] === TOMBSTONE;
}
