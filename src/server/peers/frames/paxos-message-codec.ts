/**
 * Paxos messages as bytes. Sender and receiver are omitted, since the connection has proved both. Registers
 * and ballots have the same format as on disk.
 */

import {
  type ByteSink,
  readFlag,
  readList,
  readOptional,
  writeList,
  writeOptional,
} from '../../../base/bytes/composite-fields.js';
import type { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type {
  Addressed,
  CollectionMessage,
  Configured,
  PaxosMessage,
  RecoveryMessage,
  ScanMessage,
} from '../../../protocols/paxos/messages.js';
import type { RegisterBallot } from '../../../protocols/paxos/register.js';
import {
  readAcceptance,
  readAges,
  readBallot,
  readMembership,
  readValue,
  readWhole,
  writeAcceptance,
  writeAges,
  writeBallot,
  writeMembership,
  writeValue,
} from '../../replica/engines/paxos/register-codec.js';
import { MalformedFrameError } from './malformed-frame-error.js';

/** The numbers are on the wire: never renumber. */
const TYPES = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'rejected',
  'chosen',
  'invalidate',
  'invalidated',
  'raiseAges',
  'agesRaised',
  'remove',
  'removed',
  'recall',
  'recalled',
  'raiseFloor',
  'floorRaised',
  'configured',
  'scan',
  'scanned',
] as const satisfies readonly PaxosMessage['type'][];

type RoundMessage = Extract<PaxosMessage, RegisterBallot>;

/** Appends a message. */
export function encodePaxosMessage(output: OutputBuffer, message: PaxosMessage): void {
  output.writeByte(TYPES.indexOf(message.type));
  output.writeCount(message.groupId);
  output.writeCount(message.version);
  if ('collection' in message) writeCollection(output, message);
  else if ('recovery' in message) writeRecovery(output, message);
  else if ('scan' in message) writeScan(output, message);
  else if ('membership' in message) writeConfigured(output, message);
  else if (message.type === 'chosen') writeList(output, message.registers, writeRound);
  else writeOfRound(output, message);
}

function writeOfRound(output: OutputBuffer, message: RoundMessage): void {
  writeRound(output, message);
  switch (message.type) {
    case 'prepare':
      output.writeFloat64(message.age);
      return;
    case 'promise':
      writeOptional(output, message.accepted, writeAcceptance);
      return;
    case 'accept':
      output.writeFloat64(message.age);
      writeValue(output, message.value);
      writeOptional(output, message.next, writeBallot);
      return;
    case 'accepted':
      output.writeByte(message.nextPromised ? 1 : 0);
      return;
    case 'rejected':
      writeOptional(output, message.promised, writeBallot);
      return;
  }
}

function writeCollection(output: OutputBuffer, message: CollectionMessage): void {
  output.writeFloat64(message.collection);
  switch (message.type) {
    case 'invalidate':
    case 'remove':
      writeList(output, message.registers, writeRound);
      return;
    case 'invalidated':
      output.writeFloat64(message.age);
      return;
    case 'raiseAges':
      writeAges(output, message.ages);
      return;
    case 'agesRaised':
    case 'removed':
      return;
  }
}

function writeRecovery(output: OutputBuffer, message: RecoveryMessage): void {
  output.writeFloat64(message.recovery);
  switch (message.type) {
    case 'recalled':
      output.writeFloat64(message.counter);
      output.writeFloat64(message.age);
      return;
    case 'raiseFloor':
      writeBallot(output, message.floor);
      return;
    case 'floorRaised':
      writeOptional(output, message.members, writeAcceptance);
      return;
    case 'recall':
      return;
  }
}

function writeScan(output: OutputBuffer, message: ScanMessage): void {
  output.writeFloat64(message.scan);
  output.writeFloat64(message.page);
  if (message.type === 'scan') output.writeCount(message.countMax);
  else {
    writeOptional(output, message.next, writeNumber);
    output.writeFloat64(message.size);
    output.writeFloat64(message.counter);
    writeList(output, message.registers, writeRound);
  }
}

function writeConfigured(output: OutputBuffer, { counter, membership, progress }: Configured): void {
  writeMembership(output, membership);
  output.writeFloat64(counter);
  writeOptional(output, progress?.scanned ?? null, writeNumber);
  if (progress !== null) output.writeFloat64(progress.total);
}

/**
 * The message that `from` sent to `to`: everything left in `reader`. Throws MalformedFrameError or
 * MalformedBytesError if that is not exactly one message.
 */
export function decodePaxosMessage(reader: PayloadReader, from: NodeId, to: NodeId): PaxosMessage {
  const type = TYPES[reader.readByte()];
  if (type === undefined) throw new MalformedFrameError('unknown message type');
  const addressed = { groupId: reader.readCount(), from, to, version: reader.readCount() };
  const message = readFields(reader, type, addressed);
  reader.expectEnd();
  return message;
}

function readFields(reader: PayloadReader, type: PaxosMessage['type'], addressed: Addressed): PaxosMessage {
  switch (type) {
    case 'prepare':
    case 'promise':
    case 'accept':
    case 'accepted':
    case 'rejected':
      return readOfRound(reader, type, addressed);
    case 'chosen': {
      const { groupId, from, to, version } = addressed;
      return { groupId, from, to, version, type, registers: readList(reader, readRound) };
    }
    case 'recall':
    case 'recalled':
    case 'raiseFloor':
    case 'floorRaised':
      return readRecovery(reader, type, addressed);
    case 'configured': {
      const membership = readMembership(reader);
      return { ...addressed, type, membership, counter: readWhole(reader), progress: readProgress(reader) };
    }
    case 'scan':
    case 'scanned':
      return readScan(reader, type, addressed);
    default:
      return readCollection(reader, type, addressed);
  }
}

function readOfRound(reader: PayloadReader, type: RoundMessage['type'], addressed: Addressed): RoundMessage {
  // The messages of rounds are frequent, and copying the fields of other objects takes long.
  const { groupId, from, to, version } = addressed;
  const { ballot, key } = readRound(reader);
  switch (type) {
    case 'prepare':
      return { groupId, from, to, version, type, key, ballot, age: readWhole(reader) };
    case 'promise':
      return {
        groupId,
        from,
        to,
        version,
        type,
        key,
        ballot,
        accepted: readOptional(reader, readAcceptance),
      };
    case 'accept': {
      const age = readWhole(reader);
      const value = readValue(reader);
      const next = readOptional(reader, readBallot);
      return { groupId, from, to, version, type, key, ballot, age, value, next };
    }
    case 'accepted':
      return { groupId, from, to, version, type, key, ballot, nextPromised: readFlag(reader) };
    case 'rejected':
      return { groupId, from, to, version, type, key, ballot, promised: readOptional(reader, readBallot) };
  }
}

function readRecovery(reader: PayloadReader, type: RecoveryMessage['type'], head: Addressed): PaxosMessage {
  const addressed = { ...head, recovery: readWhole(reader) };
  switch (type) {
    case 'recalled':
      return { ...addressed, type, counter: readWhole(reader), age: readWhole(reader) };
    case 'raiseFloor':
      return { ...addressed, type, floor: readBallot(reader) };
    case 'floorRaised':
      return { ...addressed, type, members: readOptional(reader, readAcceptance) };
    case 'recall':
      return { ...addressed, type };
  }
}

function readScan(reader: PayloadReader, type: ScanMessage['type'], head: Addressed): PaxosMessage {
  const addressed = { ...head, scan: readWhole(reader), page: readWhole(reader) };
  if (type === 'scan') return { ...addressed, type, countMax: reader.readCount() };
  const next = readOptional(reader, readWhole);
  const size = readWhole(reader);
  const counter = readWhole(reader);
  return { ...addressed, type, next, size, counter, registers: readList(reader, readRound) };
}

function readProgress(reader: PayloadReader): Configured['progress'] {
  const scanned = readOptional(reader, readWhole);
  return scanned === null ? null : { scanned, total: readWhole(reader) };
}

function readCollection(
  reader: PayloadReader,
  type: CollectionMessage['type'],
  head: Addressed,
): PaxosMessage {
  const addressed = { ...head, collection: readWhole(reader) };
  switch (type) {
    case 'invalidate':
    case 'remove':
      return { ...addressed, type, registers: readList(reader, readRound) };
    case 'invalidated':
      return { ...addressed, type, age: readWhole(reader) };
    case 'raiseAges':
      return { ...addressed, type, ages: readAges(reader) };
    case 'agesRaised':
    case 'removed':
      return { ...addressed, type };
  }
}

function writeNumber(sink: ByteSink, value: number): void {
  sink.writeFloat64(value);
}

function writeRound(sink: ByteSink, { ballot, key }: RegisterBallot): void {
  sink.writeString(key);
  writeBallot(sink, ballot);
}

function readRound(reader: PayloadReader): RegisterBallot {
  return { key: reader.readString(), ballot: readBallot(reader) };
}
