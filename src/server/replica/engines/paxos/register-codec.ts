/**
 * Encodes registers and ballots for the log, snapshots and messages between nodes. Counts are varints; texts,
 * which include node names, have one byte per character.
 */

import { type ByteSink, readFlag, readList, writeList } from '../../../../base/bytes/composite-fields.js';
import type { PayloadReader } from '../../../../base/bytes/payload-reader.js';
import { PayloadWriter } from '../../../../base/bytes/payload-writer.js';
import type { Ballot } from '../../../../protocols/paxos/ballot.js';
import {
  decodeMembership,
  encodeMembership,
  type Membership,
} from '../../../../protocols/paxos/membership/membership.js';
import type { NodeAge } from '../../../../protocols/paxos/messages.js';
import type { PaxosRecord } from '../../../../protocols/paxos/records.js';
import type { Acceptance, RegisterValue } from '../../../../protocols/paxos/register.js';

const COUNT_BYTES = 5;
const NUMBER_BYTES = 8;

/** Stored on disk: never renumber. */
const TYPES = [
  'promised',
  'accepted',
  'removed',
  'agesRaised',
  'proposer',
  'floorRaised',
  'copied',
  'configured',
] as const satisfies readonly PaxosRecord['type'][];

/** Takes the place of a sink, to find out how much room the same calls need at most. */
class ByteCounter implements ByteSink {
  bytesMax = 0;

  writeByte(): void {
    this.bytesMax += 1;
  }

  writeFloat64(): void {
    this.bytesMax += NUMBER_BYTES;
  }

  writeCount(): void {
    this.bytesMax += COUNT_BYTES;
  }

  writeString(text: string): void {
    this.bytesMax += COUNT_BYTES + text.length;
  }
}

export function writeBallot(sink: ByteSink, { counter, nodeId }: Ballot): void {
  sink.writeFloat64(counter);
  sink.writeString(nodeId);
}

export function readBallot(reader: PayloadReader): Ballot {
  return { counter: readWhole(reader), nodeId: reader.readString() };
}

export function writeValue(sink: ByteSink, { state, changes }: RegisterValue): void {
  sink.writeByte(state === null ? 0 : 1);
  if (state !== null) sink.writeString(state);
  writeList(sink, changes, writeBallot);
}

export function readValue(reader: PayloadReader): RegisterValue {
  const state = readFlag(reader) ? reader.readString() : null;
  return { state, changes: readList(reader, readBallot) };
}

export function writeAcceptance(sink: ByteSink, { ballot, value }: Acceptance): void {
  writeBallot(sink, ballot);
  writeValue(sink, value);
}

export function readAcceptance(reader: PayloadReader): Acceptance {
  return { ballot: readBallot(reader), value: readValue(reader) };
}

export function writeMembership(sink: ByteSink, membership: Membership): void {
  sink.writeString(encodeMembership(membership));
}

export function readMembership(reader: PayloadReader): Membership {
  return decodeMembership(reader.readString()) ?? reader.fail('invalid configuration');
}

export function readWhole(reader: PayloadReader): number {
  const value = reader.readFloat64();
  return Number.isSafeInteger(value) && value >= 0 ? value : reader.fail('a number is not a safe integer');
}

/** Encodes all records of a turn as the data of one log entry. */
export function encodeRecords(records: readonly PaxosRecord[]): Uint8Array {
  const counter = new ByteCounter();
  writeList(counter, records, writeRecord);
  const writer = new PayloadWriter(counter.bytesMax);
  writeList(writer, records, writeRecord);
  return writer.take();
}

function writeRecord(sink: ByteSink, record: PaxosRecord): void {
  sink.writeByte(TYPES.indexOf(record.type));
  switch (record.type) {
    case 'promised':
      sink.writeString(record.key);
      writeBallot(sink, record.ballot);
      return;
    case 'accepted':
      sink.writeString(record.key);
      writeAcceptance(sink, record);
      writeBallot(sink, record.promised);
      return;
    case 'removed':
      sink.writeString(record.key);
      return;
    case 'agesRaised':
      writeAges(sink, record.ages);
      return;
    case 'proposer':
      sink.writeFloat64(record.reservedCounter);
      sink.writeFloat64(record.age);
      return;
    case 'floorRaised':
      writeBallot(sink, record.floor);
      return;
    case 'copied':
      sink.writeString(record.key);
      writeAcceptance(sink, record);
      return;
    case 'configured':
      writeMembership(sink, record.membership);
  }
}

/** Throws `TruncatedBytesError` if the record is incomplete. */
export function readRecord(reader: PayloadReader): PaxosRecord {
  const type = TYPES[reader.readByte()];
  switch (type) {
    case 'promised':
      return { type, key: reader.readString(), ballot: readBallot(reader) };
    case 'accepted':
      return { type, key: reader.readString(), ...readAcceptance(reader), promised: readBallot(reader) };
    case 'removed':
      return { type, key: reader.readString() };
    case 'agesRaised':
      return { type, ages: readAges(reader) };
    case 'proposer':
      return { type, reservedCounter: readWhole(reader), age: readWhole(reader) };
    case 'floorRaised':
      return { type, floor: readBallot(reader) };
    case 'copied':
      return { type, key: reader.readString(), ...readAcceptance(reader) };
    case 'configured':
      return { type, membership: readMembership(reader) };
    default:
      return reader.fail('a record has an unknown type');
  }
}

export function writeAges(sink: ByteSink, ages: readonly NodeAge[]): void {
  writeList(sink, ages, (_, { age, nodeId }) => {
    sink.writeString(nodeId);
    sink.writeFloat64(age);
  });
}

export function readAges(reader: PayloadReader): readonly NodeAge[] {
  return readList(reader, () => ({ nodeId: reader.readString(), age: readWhole(reader) }));
}
