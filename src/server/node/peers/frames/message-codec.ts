/**
 * Raft messages as bytes. Sender and receiver are omitted, since the connection has proved both. Entries are
 * sent in the same format as on disk, including their checksums.
 */
import { asInteger } from '../../../../base/bytes/integers.js';
import type { OutputBuffer } from '../../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../../base/bytes/payload-reader.js';
import { decodeConfiguration, encodeConfiguration } from '../../../../protocols/consensus/configuration.js';
import type { RefusalReason } from '../../../../protocols/consensus/effects.js';
import type { Configuration, LogEntry, NodeId } from '../../../../protocols/consensus/types.js';
import type {
  Addressed,
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  RaftMessage,
} from '../../../../protocols/raft/messages.js';
import { frameEntry } from '../../../wal/log/entry-runs.js';
import { decodeEntry, encodeRecords } from '../../../wal/log/record.js';
import { MalformedFrameError } from './malformed-frame-error.js';

/** The first version of the peer protocol that carries runs. */
export const RUNS_PROTOCOL = 4;

/** The numbers are on the wire: never renumber. */
const TYPES = [
  'requestVote',
  'requestVoteResponse',
  'appendEntries',
  'appendEntriesResponse',
  'installSnapshot',
  'installSnapshotResponse',
  'timeoutNow',
  'readIndex',
  'readIndexResponse',
] as const satisfies readonly RaftMessage['type'][];

const REFUSALS = [
  'notLeader',
  'transferring',
  'overloaded',
  'noLeader',
] as const satisfies readonly RefusalReason[];

/** Appends a message. */
export function encodeMessage(output: OutputBuffer, message: RaftMessage): void {
  output.writeByte(TYPES.indexOf(message.type));
  output.writeCount(message.groupId);
  output.writeFloat64(message.term);
  writeFields(output, message);
}

function writeFields(output: OutputBuffer, message: RaftMessage): void {
  switch (message.type) {
    case 'requestVote':
      writeFlags(output, message.preVote, message.leadershipTransfer);
      output.writeFloat64(message.lastLogIndex);
      output.writeFloat64(message.lastLogTerm);
      return;
    case 'requestVoteResponse':
      writeFlags(output, message.preVote, message.granted);
      writeProcess(output, message.recovering);
      return;
    case 'appendEntries':
      output.writeFloat64(message.prevLogIndex);
      output.writeFloat64(message.prevLogTerm);
      output.writeFloat64(message.leaderCommit);
      output.writeFloat64(message.readRound);
      writeProcess(output, message.wholeIncarnation);
      writeFlags(output, message.announcesSilence, false);
      output.writeCount(message.entries.length);
      for (const entry of message.entries) frameEntry(entry);
      output.writeLastingBytes(encodeRecords(message.groupId, message.entries));
      return;
    case 'appendEntriesResponse':
      writeFlags(output, message.success, false);
      output.writeFloat64(message.matchIndex);
      output.writeFloat64(message.rejectedIndex);
      output.writeFloat64(message.hintIndex);
      output.writeFloat64(message.hintTerm);
      output.writeFloat64(message.readRound);
      writeProcess(output, message.recovering);
      return;
    case 'installSnapshot':
      writeFlags(output, message.done, false);
      output.writeFloat64(message.offset);
      output.writeFloat64(message.metadata.index);
      output.writeFloat64(message.metadata.term);
      writeConfiguration(output, message.metadata.configuration);
      output.writeBytes(message.data);
      return;
    case 'installSnapshotResponse':
      output.writeFloat64(message.snapshotIndex);
      output.writeFloat64(message.receivedBytes);
      output.writeFloat64(message.matchIndex);
      writeProcess(output, message.recovering);
      return;
    case 'readIndex':
      output.writeFloat64(message.incarnation);
      output.writeFloat64(message.context);
      return;
    case 'readIndexResponse':
      output.writeFloat64(message.incarnation);
      output.writeFloat64(message.context);
      output.writeFloat64(message.index);
      output.writeByte(message.refused === null ? 0 : 1 + REFUSALS.indexOf(message.refused));
      return;
    case 'timeoutNow':
      return;
  }
}

/**
 * The message that `from` sent to `to`: everything left in `reader`. Throws MalformedFrameError,
 * MalformedBytesError or DamagedRecordError if that is not exactly one message.
 */
export function decodeMessage(reader: PayloadReader, from: NodeId, to: NodeId): RaftMessage {
  const type = TYPES[reader.readByte()];
  if (type === undefined) throw new MalformedFrameError('unknown message type');
  const addressed = { from, to, groupId: reader.readCount(), term: readInteger(reader) };
  if (type === 'appendEntries') return decodeAppendEntries(reader, addressed);
  if (type === 'installSnapshot') return decodeInstallSnapshot(reader, addressed);
  const message = readFields(reader, type, addressed);
  reader.expectEnd();
  return message;
}

type SmallType = Exclude<RaftMessage['type'], 'appendEntries' | 'installSnapshot'>;

function readFields(reader: PayloadReader, type: SmallType, addressed: Addressed): RaftMessage {
  switch (type) {
    case 'requestVote': {
      const [preVote, leadershipTransfer] = readFlags(reader);
      const lastLogIndex = readInteger(reader);
      return {
        ...addressed,
        type,
        preVote,
        leadershipTransfer,
        lastLogIndex,
        lastLogTerm: readInteger(reader),
      };
    }
    case 'requestVoteResponse': {
      const [preVote, granted] = readFlags(reader);
      return { ...addressed, type, preVote, granted, recovering: readProcess(reader) };
    }
    case 'appendEntriesResponse':
      return readAppendEntriesResponse(reader, addressed);
    case 'installSnapshotResponse':
      return {
        ...addressed,
        type,
        snapshotIndex: readInteger(reader),
        receivedBytes: readInteger(reader),
        matchIndex: readInteger(reader),
        recovering: readProcess(reader),
      };
    case 'readIndex':
      return { ...addressed, type, incarnation: readInteger(reader), context: readInteger(reader) };
    case 'readIndexResponse':
      return {
        ...addressed,
        type,
        incarnation: readInteger(reader),
        context: readInteger(reader),
        index: readInteger(reader),
        refused: readRefusal(reader),
      };
    case 'timeoutNow':
      return { ...addressed, type };
  }
}

/** Written out field by field for speed, as in `decodeAppendEntries`: these two arrive by the thousand. */
function readAppendEntriesResponse(reader: PayloadReader, addressed: Addressed): AppendEntriesResponse {
  return {
    groupId: addressed.groupId,
    from: addressed.from,
    to: addressed.to,
    term: addressed.term,
    type: 'appendEntriesResponse',
    success: readFlags(reader)[0],
    matchIndex: readInteger(reader),
    rejectedIndex: readInteger(reader),
    hintIndex: readInteger(reader),
    hintTerm: readInteger(reader),
    readRound: readInteger(reader),
    recovering: readProcess(reader),
  };
}

function decodeAppendEntries(reader: PayloadReader, addressed: Addressed): AppendEntries {
  const prevLogIndex = readInteger(reader);
  const prevLogTerm = readInteger(reader);
  const leaderCommit = readInteger(reader);
  const readRound = readInteger(reader);
  const wholeIncarnation = readProcess(reader);
  const [announcesSilence] = readFlags(reader);
  const entries = decodeEntries(reader, addressed.groupId);
  const consecutive = entries.every((entry, position) => entry.index === prevLogIndex + 1 + position);
  if (!consecutive) throw new MalformedFrameError('its entries are not consecutive');
  return {
    groupId: addressed.groupId,
    from: addressed.from,
    to: addressed.to,
    term: addressed.term,
    type: 'appendEntries',
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    readRound,
    wholeIncarnation,
    announcesSilence,
  };
}

/** Entries stay views of the frame, which contains little else. */
function decodeEntries(reader: PayloadReader, groupId: number): readonly LogEntry[] {
  const count = reader.readCount();
  const { bytes } = reader;
  const entries: LogEntry[] = [];
  let offset = reader.position;
  while (entries.length < count) {
    const { entry, end, groupId: entryGroupId } = decodeEntry(bytes, offset);
    if (entryGroupId !== groupId) throw new MalformedFrameError('an entry belongs to another group');
    if (!Number.isSafeInteger(entry.term)) throw new MalformedFrameError(`${entry.term} is not a term`);
    entries.push(entry);
    offset = end;
  }
  if (offset !== bytes.length) throw new MalformedFrameError('unexpected bytes after its entries');
  return entries;
}

function decodeInstallSnapshot(reader: PayloadReader, addressed: Addressed): InstallSnapshot {
  const done = readFlags(reader)[0];
  const offset = readInteger(reader);
  const index = readInteger(reader);
  const term = readInteger(reader);
  const metadata = { index, term, configuration: readConfiguration(reader) };
  const data = Buffer.from(reader.bytes.subarray(reader.position));
  return { ...addressed, type: 'installSnapshot', done, offset, metadata, data };
}

function writeFlags(output: OutputBuffer, first: boolean, second: boolean): void {
  output.writeByte((first ? 1 : 0) + (second ? 2 : 0));
}

function readFlags(reader: PayloadReader): [boolean, boolean] {
  const flags = reader.readByte();
  if (flags > 3) throw new MalformedFrameError('unknown flags');
  return [flags % 2 === 1, flags >= 2];
}

/** The incarnation of a process. It is nearly always 0, which takes one byte. */
function writeProcess(output: OutputBuffer, incarnation: number): void {
  output.writeByte(incarnation === 0 ? 0 : 1);
  if (incarnation !== 0) output.writeFloat64(incarnation);
}

function readProcess(reader: PayloadReader): number {
  return readFlags(reader)[0] ? readInteger(reader) : 0;
}

/** Indexes, terms and similar numbers: whole, and never negative. */
export function readInteger(reader: PayloadReader): number {
  const value = reader.readFloat64();
  if (Number.isSafeInteger(value) && value >= 0) return asInteger(value);
  throw new MalformedFrameError(`${value} is not an index`);
}

function readRefusal(reader: PayloadReader): RefusalReason | null {
  const code = reader.readByte();
  if (code === 0) return null;
  const reason = REFUSALS[code - 1];
  if (reason === undefined) throw new MalformedFrameError('unknown reason');
  return reason;
}

export function writeConfiguration(output: OutputBuffer, configuration: Configuration): void {
  output.writeString(Buffer.from(encodeConfiguration(configuration)).toString('latin1'));
}

export function readConfiguration(reader: PayloadReader): Configuration {
  const configuration = decodeConfiguration(Buffer.from(reader.readString(), 'latin1'));
  if (configuration === null) throw new MalformedFrameError('unreadable configuration');
  return configuration;
}
