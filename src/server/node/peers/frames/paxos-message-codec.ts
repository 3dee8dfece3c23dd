/**
 * Paxos messages as bytes. Sender and receiver are omitted, since the connection has proved both. Registers
 * and ballots have the same format as on disk.
 */
import type { OutputBuffer } from '../../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../../base/bytes/payload-reader.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Ballot } from '../../../../protocols/paxos/ballot.js';
import type {
  Addressed,
  CollectionMessage,
  Configured,
  PaxosMessage,
  RecoveryMessage,
  ScanMessage,
} from '../../../../protocols/paxos/messages.js';
import type { Acceptance, RegisterBallot } from '../../../../protocols/paxos/register.js';
import {
  readAcceptance,
  readAges,
  readBallot,
  readFlag,
  readMembership,
  readValue,
  readWhole,
  writeAcceptance,
  writeAges,
  writeBallot,
  writeMembership,
  writeValue,
} from '../../../replica/paxos/register-codec.js';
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

/** Appends a message. */
export function encodePaxosMessage(output: OutputBuffer, message: PaxosMessage): void {
  output.writeByte(TYPES.indexOf(message.type));
  output.writeCount(message.groupId);
  output.writeCount(message.version);
  if ('collection' in message) writeCollection(output, message);
  else if ('recovery' in message) writeRecovery(output, message);
  else if ('scan' in message) writeScan(output, message);
  else if ('membership' in message) writeConfigured(output, message);
  else writeFields(output, message);
}

function writeFields(
  output: OutputBuffer,
  message: Exclude<PaxosMessage, CollectionMessage | RecoveryMessage | ScanMessage | Configured>,
): void {
  if (message.type === 'chosen') {
    writeRegisters(output, message.registers);
    return;
  }
  output.writeString(message.key);
  writeBallot(output, message.ballot);
  switch (message.type) {
    case 'prepare':
      output.writeFloat64(message.age);
      return;
    case 'promise':
      writeOptionalAcceptance(output, message.accepted);
      return;
    case 'accept':
      output.writeFloat64(message.age);
      writeValue(output, message.value);
      writeOptionalBallot(output, message.next);
      return;
    case 'accepted':
      output.writeByte(message.nextPromised ? 1 : 0);
      return;
    case 'rejected':
      writeOptionalBallot(output, message.promised);
      return;
  }
}

function writeCollection(output: OutputBuffer, message: CollectionMessage): void {
  output.writeFloat64(message.collection);
  switch (message.type) {
    case 'invalidate':
    case 'remove':
      writeRegisters(output, message.registers);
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
      writeOptionalAcceptance(output, message.members);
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
    writeOptionalNumber(output, message.next);
    output.writeFloat64(message.size);
    output.writeFloat64(message.counter);
    writeRegisters(output, message.registers);
  }
}

function writeConfigured(output: OutputBuffer, { counter, membership, progress }: Configured): void {
  writeMembership(output, membership);
  output.writeFloat64(counter);
  writeOptionalNumber(output, progress?.scanned ?? null);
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
  // The messages of rounds are frequent, and copying the fields of other objects takes long.
  const { groupId, from, to, version } = addressed;
  switch (type) {
    case 'prepare': {
      const key = reader.readString();
      const ballot = readBallot(reader);
      return { groupId, from, to, version, type, key, ballot, age: readWhole(reader) };
    }
    case 'promise': {
      const key = reader.readString();
      const ballot = readBallot(reader);
      const accepted = readOptionalAcceptance(reader);
      return { groupId, from, to, version, type, key, ballot, accepted };
    }
    case 'accept': {
      const key = reader.readString();
      const ballot = readBallot(reader);
      const age = readWhole(reader);
      const value = readValue(reader);
      return { groupId, from, to, version, type, key, ballot, age, value, next: readOptionalBallot(reader) };
    }
    case 'accepted': {
      const key = reader.readString();
      const ballot = readBallot(reader);
      return { groupId, from, to, version, type, key, ballot, nextPromised: readFlag(reader) };
    }
    case 'rejected': {
      const key = reader.readString();
      const ballot = readBallot(reader);
      return { groupId, from, to, version, type, key, ballot, promised: readOptionalBallot(reader) };
    }
    case 'chosen':
      return { groupId, from, to, version, type, registers: readRegisters(reader) };
    case 'recall':
    case 'recalled':
    case 'raiseFloor':
    case 'floorRaised':
      return readRecovery(reader, type, { ...addressed, recovery: readWhole(reader) });
    case 'configured':
      return {
        ...addressed,
        type,
        membership: readMembership(reader),
        counter: readWhole(reader),
        progress: readProgress(reader),
      };
    case 'scan':
    case 'scanned':
      return readScan(reader, type, { ...addressed, scan: readWhole(reader), page: readWhole(reader) });
    default:
      return readCollection(reader, type, { ...addressed, collection: readWhole(reader) });
  }
}

function readRecovery(
  reader: PayloadReader,
  type: RecoveryMessage['type'],
  addressed: Addressed & { readonly recovery: number },
): RecoveryMessage {
  switch (type) {
    case 'recalled':
      return { ...addressed, type, counter: readWhole(reader), age: readWhole(reader) };
    case 'raiseFloor':
      return { ...addressed, type, floor: readBallot(reader) };
    case 'floorRaised':
      return { ...addressed, type, members: readOptionalAcceptance(reader) };
    case 'recall':
      return { ...addressed, type };
  }
}

function readScan(
  reader: PayloadReader,
  type: ScanMessage['type'],
  addressed: Addressed & { readonly scan: number; readonly page: number },
): ScanMessage {
  if (type === 'scan') return { ...addressed, type, countMax: reader.readCount() };
  const next = readOptionalNumber(reader);
  const size = readWhole(reader);
  const counter = readWhole(reader);
  return { ...addressed, type, next, size, counter, registers: readRegisters(reader) };
}

function readProgress(reader: PayloadReader): Configured['progress'] {
  const scanned = readOptionalNumber(reader);
  return scanned === null ? null : { scanned, total: readWhole(reader) };
}

function readCollection(
  reader: PayloadReader,
  type: CollectionMessage['type'],
  addressed: Addressed & { readonly collection: number },
): CollectionMessage {
  switch (type) {
    case 'invalidate':
    case 'remove':
      return { ...addressed, type, registers: readRegisters(reader) };
    case 'invalidated':
      return { ...addressed, type, age: readWhole(reader) };
    case 'raiseAges':
      return { ...addressed, type, ages: readAges(reader) };
    case 'agesRaised':
    case 'removed':
      return { ...addressed, type };
  }
}

function readRound(reader: PayloadReader): RegisterBallot {
  return { key: reader.readString(), ballot: readBallot(reader) };
}

function writeOptionalBallot(output: OutputBuffer, ballot: Ballot | null): void {
  output.writeByte(ballot === null ? 0 : 1);
  if (ballot !== null) writeBallot(output, ballot);
}

function readOptionalBallot(reader: PayloadReader): Ballot | null {
  return readFlag(reader) ? readBallot(reader) : null;
}

function writeRegisters(output: OutputBuffer, registers: readonly RegisterBallot[]): void {
  output.writeCount(registers.length);
  for (const { key, ballot } of registers) {
    output.writeString(key);
    writeBallot(output, ballot);
  }
}

function writeOptionalAcceptance(output: OutputBuffer, acceptance: Acceptance | null): void {
  output.writeByte(acceptance === null ? 0 : 1);
  if (acceptance !== null) writeAcceptance(output, acceptance);
}

function readOptionalAcceptance(reader: PayloadReader): Acceptance | null {
  return readFlag(reader) ? readAcceptance(reader) : null;
}

function writeOptionalNumber(output: OutputBuffer, value: number | null): void {
  output.writeByte(value === null ? 0 : 1);
  if (value !== null) output.writeFloat64(value);
}

function readOptionalNumber(reader: PayloadReader): number | null {
  return readFlag(reader) ? readWhole(reader) : null;
}

/** Allocates only for registers that are present, whatever count is declared. */
function readRegisters(reader: PayloadReader): readonly RegisterBallot[] {
  const count = reader.readCount();
  const registers: RegisterBallot[] = [];
  while (registers.length < count) registers.push(readRound(reader));
  return registers;
}
