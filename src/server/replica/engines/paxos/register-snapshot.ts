/**
 * A snapshot of a Paxos node's durable state: a magic word, then records that recreate the state, in groups
 * that each start with the number of their records.
 */
import { type PayloadReader, TruncatedBytesError } from '../../../../base/bytes/payload-reader.js';
import { PiecewiseReader } from '../../../../base/bytes/piecewise-reader.js';
import { magicOf } from '../../../../contracts/versions/formats.js';
import { MEMBERS_KEY } from '../../../../protocols/paxos/membership/membership.js';
import type { DurableState, PaxosRecord } from '../../../../protocols/paxos/records.js';
import type { Register } from '../../../../protocols/paxos/register.js';
import type { RecordVisitor } from '../../../store/keyspace/frozen-table.js';
import { encodeRecords, readRecord } from './register-codec.js';
import { type FrozenRegisters, type RegisterTable, registerOf } from './register-table.js';

const MAGIC = Uint8Array.from(magicOf('registers'), (character) => character.charCodeAt(0));
/** The memory of the registers in a group; also the size of a slice. */
const SLICE_BYTES = 64 * 1024;

export interface FrozenState {
  /** Of about 64 KiB each, to be read while the registers change. */
  readonly slices: Iterable<Uint8Array>;
  /** Call it when the slices are no longer needed, read or not. Until then, replaced registers stay in memory. */
  end(): void;
}

/** The state as it is now. */
export function freezeRegisters(state: DurableState, registers: RegisterTable): FrozenState {
  const proposer: PaxosRecord = { type: 'proposer', reservedCounter: state.reservedCounter, age: state.age };
  const ages = Array.from(state.agesRequired, ([nodeId, age]) => ({ nodeId, age }));
  const first: PaxosRecord[] = [proposer, { type: 'agesRaised', ages }];
  if (state.floor !== null) first.push({ type: 'floorRaised', floor: state.floor });
  if (state.membership !== null) first.push({ type: 'configured', membership: state.membership });
  const { members } = state.registers;
  if (members !== null) first.push(recordOf(MEMBERS_KEY, members));
  const frozen = registers.freeze();
  return {
    slices: slices(first, registers, frozen),
    end: () => {
      for (const { records } of frozen) records.end();
    },
  };
}

function* slices(
  first: readonly PaxosRecord[],
  registers: RegisterTable,
  frozen: readonly FrozenRegisters[],
): Generator<Uint8Array, void, undefined> {
  yield MAGIC;
  yield encodeRecords(first);
  for (const { database, records } of frozen) {
    let group: PaxosRecord[] = [];
    const visit: RecordVisitor = (memory, address) => {
      const name = registerOf(database, memory.keyText(address));
      group.push(recordOf(name, registers.registerAt(memory, address)));
    };
    while (records.read(SLICE_BYTES, visit)) {
      const bytes = encodeRecords(group);
      group = [];
      // Long values are cut, so that no slice takes long to write.
      for (let at = 0; at < bytes.length; at += SLICE_BYTES) yield bytes.subarray(at, at + SLICE_BYTES);
    }
  }
}

function recordOf(key: string, { promised, accepted }: Register): PaxosRecord {
  if (accepted === null) return { type: 'promised', key, ballot: promised };
  return { type: 'accepted', key, ...accepted, promised };
}

/** Restores a state from a snapshot that arrives in pieces, so that other work can be done between them. */
export class RegisterSnapshotLoader {
  private readonly pieces = new PiecewiseReader((reader) => this.readPart(reader));
  /** Records left in the current group. */
  private recordsLeft = 0;
  private isBegun = false;

  /** `state` must be empty. */
  constructor(private readonly state: DurableState) {}

  /** The piece may be changed afterwards. Throws `MalformedBytesError`. */
  add(piece: Uint8Array): void {
    this.pieces.add(piece);
  }

  /** Call it once all pieces were added. Throws `MalformedBytesError` if something is missing. */
  finish(): void {
    const { isBegun, pieces, recordsLeft } = this;
    const isComplete = isBegun && recordsLeft === 0 && pieces.undecodedBytes === 0;
    if (!isComplete) throw new TruncatedBytesError(pieces.undecodedBytes);
  }

  /** There may always be another group. */
  private readPart(reader: PayloadReader): boolean {
    if (!this.isBegun) {
      reader.pass(MAGIC.length);
      this.isBegun = true;
    } else if (this.recordsLeft === 0) this.recordsLeft = reader.readCount();
    else {
      this.state.apply(readRecord(reader));
      this.recordsLeft -= 1;
    }
    return true;
  }
}
