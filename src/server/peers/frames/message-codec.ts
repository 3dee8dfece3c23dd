/**
 * Raft messages as bytes. Sender and receiver are omitted, since the connection has proved both. Entries are
 * sent in the same format as on disk: as runs, followed by one checksum.
 */
import { crc32 } from 'node:zlib';
import { asBuffer } from '../../../base/bytes/as-buffer.js';
import { asInteger } from '../../../base/bytes/integers.js';
import type { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { decodeConfiguration, encodeConfiguration } from '../../../protocols/consensus/configuration.js';
import type { RefusalReason } from '../../../protocols/consensus/effects.js';
import type { Configuration, LogEntry, NodeId } from '../../../protocols/consensus/types.js';
import type {
  Addressed,
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  RaftMessage,
  ReadIndexResponse,
  Writable,
} from '../../../protocols/raft/messages.js';
import { decodeRuns, forEachPiece } from '../../wal/log/entry-runs.js';
import { MalformedFrameError } from './malformed-frame-error.js';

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
  'appendEntries',
  'timeoutNow',
] as const satisfies readonly RaftMessage['type'][];
/** The second `appendEntries`. The first has no entries. */
const APPEND_RUNS = 9;
/** The second `timeoutNow`, with `isChoice`. */
const CHOICE = 10;
const CHECKSUM_BYTES = 4;

const REFUSALS = [
  'notLeader',
  'transferring',
  'overloaded',
  'noLeader',
] as const satisfies readonly RefusalReason[];
/** In the place of a refusal. */
const LEASE_FOLLOWS = 128;

/** Followers at the same index are sent the same array of entries, so its checksum is computed once. */
const checksums = new WeakMap<readonly LogEntry[], number>();

export function encodeMessage(output: OutputBuffer, message: RaftMessage): void {
  const hasEntries = message.type === 'appendEntries' && message.entries.length > 0;
  const isChoice = message.type === 'timeoutNow' && message.isChoice;
  output.writeByte(hasEntries ? APPEND_RUNS : isChoice ? CHOICE : TYPES.indexOf(message.type));
  output.writeCount(message.groupId);
  output.writeFloat64(message.term);
  writeFields(output, message);
  if (hasEntries) writeRuns(output, message.entries);
}

function writeRuns(output: OutputBuffer, entries: readonly LogEntry[]): void {
  const known = checksums.get(entries);
  let checksum = known ?? 0;
  forEachPiece(entries, (piece) => {
    if (known === undefined) checksum = crc32(piece, checksum);
    output.writeLastingBytes(piece);
  });
  if (known === undefined) checksums.set(entries, checksum);
  output.writeUint32(checksum);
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
      writeAppendEntries(output, message);
      return;
    case 'appendEntriesResponse':
      writeFlags(output, message.success, message.promises === true, message.adapts, message.wakes);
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
      writeReadOutcome(output, message);
      return;
    case 'timeoutNow':
      return;
  }
}

function writeAppendEntries(output: OutputBuffer, message: AppendEntries): void {
  const { idleTicks } = message;
  output.writeFloat64(message.prevLogIndex);
  output.writeFloat64(message.prevLogTerm);
  output.writeFloat64(message.leaderCommit);
  output.writeFloat64(message.readRound);
  writeProcess(output, message.wholeIncarnation);
  writeFlags(output, message.announcesSilence, message.usesLeases === true, idleTicks !== undefined);
  if (idleTicks !== undefined) output.writeCount(idleTicks);
  output.writeCount(message.entries.length);
}

/**
 * The message that `from` sent to `to`: everything left in `reader`. Throws MalformedFrameError,
 * MalformedBytesError or DamagedRecordError if that is not exactly one message.
 */
export function decodeMessage(reader: PayloadReader, from: NodeId, to: NodeId): RaftMessage {
  const code = reader.readByte();
  const type = TYPES[code];
  if (type === undefined) throw new MalformedFrameError('unknown message type');
  const addressed = { from, to, groupId: reader.readCount(), term: readInteger(reader) };
  if (type === 'appendEntries') return decodeAppendEntries(reader, addressed, code === APPEND_RUNS);
  if (type === 'installSnapshot') return decodeInstallSnapshot(reader, addressed);
  const message = readFields(reader, type, addressed);
  reader.expectEnd();
  return code === CHOICE ? { ...addressed, type: 'timeoutNow', isChoice: true } : message;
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
        ...readReadOutcome(reader),
      };
    case 'timeoutNow':
      return { ...addressed, type };
  }
}

/** Written out field by field for speed, as in `decodeAppendEntries`: these two arrive by the thousand. */
function readAppendEntriesResponse(reader: PayloadReader, addressed: Addressed): AppendEntriesResponse {
  const [success, promises, adapts, wakes] = readFlags(reader, 4);
  const message: Writable<AppendEntriesResponse> = {
    groupId: addressed.groupId,
    from: addressed.from,
    to: addressed.to,
    term: addressed.term,
    type: 'appendEntriesResponse',
    success,
    matchIndex: readInteger(reader),
    rejectedIndex: readInteger(reader),
    hintIndex: readInteger(reader),
    hintTerm: readInteger(reader),
    readRound: readInteger(reader),
    recovering: readProcess(reader),
  };
  if (promises) message.promises = true;
  if (adapts) message.adapts = true;
  if (wakes) message.wakes = true;
  return message;
}

function decodeAppendEntries(reader: PayloadReader, addressed: Addressed, hasRuns: boolean): AppendEntries {
  const prevLogIndex = readInteger(reader);
  const prevLogTerm = readInteger(reader);
  const leaderCommit = readInteger(reader);
  const readRound = readInteger(reader);
  const wholeIncarnation = readProcess(reader);
  const [announcesSilence, usesLeases, adapts] = readFlags(reader, 3);
  const idleTicks = adapts ? reader.readCount() : undefined;
  const count = reader.readCount();
  if (!hasRuns) reader.expectEnd();
  // Entries stay in the bytes of the frame, which contains little else.
  const entries = hasRuns ? readRuns(asBuffer(reader.bytes), reader.position) : [];
  if (entries.length !== count) throw new MalformedFrameError(`it does not have ${count} entries`);
  for (let place = 0; place < count; place += 1) {
    const { index, term } = entries[place] as LogEntry;
    if (index !== prevLogIndex + 1 + place) throw new MalformedFrameError('its entries are not consecutive');
    if (term > Number.MAX_SAFE_INTEGER) throw new MalformedFrameError(`${term} is not a term`);
  }
  const message: Writable<AppendEntries> = {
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
  if (usesLeases) message.usesLeases = true;
  if (idleTicks !== undefined) message.idleTicks = idleTicks;
  return message;
}

function readRuns(bytes: Buffer, start: number): readonly LogEntry[] {
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < start || crc32(bytes.subarray(start, end)) !== bytes.readUInt32LE(end))
    throw new MalformedFrameError('the checksum of its entries is wrong');
  return decodeRuns(bytes, start, end);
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

function writeFlags(
  output: OutputBuffer,
  first: boolean,
  second: boolean,
  third = false,
  fourth = false,
): void {
  output.writeByte((first ? 1 : 0) + (second ? 2 : 0) + (third ? 4 : 0) + (fourth ? 8 : 0));
}

/** `count`: how many flags this byte has. */
function readFlags(reader: PayloadReader, count = 2): [boolean, boolean, boolean, boolean] {
  const flags = reader.readByte();
  if (flags >> count !== 0) throw new MalformedFrameError('unknown flags');
  return [(flags & 1) !== 0, (flags & 2) !== 0, (flags & 4) !== 0, (flags & 8) !== 0];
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

export function readRequestId(reader: PayloadReader): number {
  const requestId = reader.readFloat64();
  if (Number.isSafeInteger(requestId)) return requestId;
  throw new MalformedFrameError(`${requestId} is not a request number`);
}

type ReadOutcome = Pick<ReadIndexResponse, 'lease' | 'refused'>;

function writeReadOutcome(output: OutputBuffer, { lease, refused }: ReadOutcome): void {
  if (lease === undefined) {
    output.writeByte(refused === null ? 0 : 1 + REFUSALS.indexOf(refused));
    return;
  }
  output.writeByte(LEASE_FOLLOWS);
  output.writeFloat64(lease.durationMs);
  output.writeFloat64(lease.leaderWallMs);
}

function readReadOutcome(reader: PayloadReader): ReadOutcome {
  const code = reader.readByte();
  if (code === LEASE_FOLLOWS) {
    const lease = { durationMs: reader.readFloat64(), leaderWallMs: reader.readFloat64() };
    if (Number.isFinite(lease.durationMs + lease.leaderWallMs)) return { refused: null, lease };
    throw new MalformedFrameError('its lease has no time');
  }
  const refused = code === 0 ? null : REFUSALS[code - 1];
  if (refused === undefined) throw new MalformedFrameError('unknown reason');
  return { refused };
}

export function writeConfiguration(output: OutputBuffer, configuration: Configuration): void {
  output.writeString(Buffer.from(encodeConfiguration(configuration)).toString('latin1'));
}

export function readConfiguration(reader: PayloadReader): Configuration {
  const configuration = decodeConfiguration(Buffer.from(reader.readString(), 'latin1'));
  if (configuration === null) throw new MalformedFrameError('unreadable configuration');
  return configuration;
}
