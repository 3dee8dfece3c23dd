/**
 * Messages and entries as bytes, for a program's own network and disk. The layouts are those of conclave's nodes. This file adds what
 * a node gets from its connections and files: a first byte that names the content, the sender and the receiver, and a CRC-32 at the end.
 */
import { types } from 'node:util';
import { crc32 } from 'node:zlib';
import { asBuffer } from '../../base/bytes/as-buffer.js';
import { OutputBuffer } from '../../base/bytes/output-buffer.js';
import { MalformedBytesError, PayloadReader } from '../../base/bytes/payload-reader.js';
import { FORMATS } from '../../contracts/versions/formats.js';
import { LogEntry as CoreEntry, type NodeId } from '../../protocols/consensus/types.js';
import type { RaftMessage } from '../../protocols/raft/messages.js';
import { MalformedFrameError } from '../node/peers/frames/malformed-frame-error.js';
import {
  decodeMessage as readMessage,
  encodeMessage as writeMessage,
} from '../node/peers/frames/message-codec.js';
import { DamagedRecordError } from '../wal/errors.js';
import { decodeRuns, forEachPiece } from '../wal/log/entry-runs.js';
import { dataOf, LogEntry, pieceOf } from './entries.js';
import { EncodingError } from './errors.js';

/** The first byte, by the function that writes it. Programs store these numbers, so a new layout needs a new one. */
const TAGS = { encodeMessage: 1, encodeEntries: 2 } as const;
type Encoder = keyof typeof TAGS;
const CHECKSUM_BYTES = 4;

/** All calls share this buffer, because a new one would allocate far more than a heartbeat needs. */
const output = new OutputBuffer();

/** A message of any type as bytes, with its sender and receiver. Throws `EncodingError` if its data is not bytes. */
export function encodeMessage(message: RaftMessage): Uint8Array {
  if (typeof message?.from !== 'string' || typeof message.to !== 'string')
    throw new EncodingError(
      'Expected a message whose "from" and "to" are strings. Pass one item of effects.messages.',
    );
  return encode('encodeMessage', () => {
    for (const id of [message.from, message.to]) output.writeString(Buffer.from(id).toString('latin1'));
    writeMessage(output, messageToWrite(message), FORMATS.peerProtocol.version);
  });
}

/** Throws `EncodingError` unless `bytes` is exactly one result of `encodeMessage`. The caller may reuse `bytes` afterwards. */
export function decodeMessage(bytes: Uint8Array): RaftMessage {
  return decode('encodeMessage', bytes, (content) => {
    const reader = new PayloadReader(content);
    const readId = (): NodeId => Buffer.from(reader.readString(), 'latin1').toString();
    const message = readMessage(reader, readId(), readId());
    return message.type === 'appendEntries'
      ? { ...message, entries: message.entries.map(entryToReturn) }
      : message;
  });
}

/** Entries as bytes, such as those of `persist`. Throws `EncodingError` if the data of one is not bytes. */
export function encodeEntries(entries: readonly LogEntry[]): Uint8Array {
  return encode('encodeEntries', () =>
    forEachPiece(entries.map(entryToWrite), (piece) => output.writeLastingBytes(piece)),
  );
}

/** Throws `EncodingError` unless `bytes` is exactly one result of `encodeEntries`. The caller may reuse `bytes` afterwards. */
export function decodeEntries(bytes: Uint8Array): LogEntry[] {
  return decode('encodeEntries', bytes, (content) =>
    decodeRuns(content, 0, content.length).map(entryToReturn),
  );
}

function messageToWrite(message: RaftMessage): RaftMessage {
  if (message.type === 'installSnapshot') return { ...message, data: pieceOf(message) };
  return message.type === 'appendEntries'
    ? { ...message, entries: message.entries.map(entryToWrite) }
    : message;
}

/** The codec moves the entries that it writes into shared memory, which must not appear in a program's own entries. */
function entryToWrite(entry: LogEntry): CoreEntry {
  const data = dataOf(entry);
  return new CoreEntry(entry.index, entry.term, entry.kind, data);
}

function entryToReturn({ data, index, kind, term }: CoreEntry): LogEntry {
  return new LogEntry(index, term, kind, Buffer.from(data));
}

function encode(encoder: Encoder, write: () => void): Uint8Array {
  // An earlier call may have thrown halfway.
  output.truncate(0);
  output.reuse();
  output.writeByte(TAGS[encoder]);
  write();
  const end = output.length;
  const bytes = Buffer.concat(output.take(), end + CHECKSUM_BYTES);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, end)), end);
  return bytes;
}

function decode<Result>(encoder: Encoder, input: Uint8Array, read: (content: Buffer) => Result): Result {
  const failure = (reason: string): EncodingError =>
    new EncodingError(
      `Cannot decode the input: ${reason}. Pass exactly the bytes that one call of ${encoder} returned.`,
    );
  if (!types.isUint8Array(input)) throw failure('it is not a Uint8Array or a Buffer');
  const bytes = asBuffer(input);
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < 1) throw failure('it is too short');
  if (bytes[0] !== TAGS[encoder]) throw failure('it has another format');
  if (crc32(bytes.subarray(0, end)) !== bytes.readUInt32LE(end))
    throw failure('its checksum is wrong, so it is damaged, incomplete, or followed by other bytes');
  try {
    return read(bytes.subarray(1, end));
  } catch (error) {
    if (error instanceof MalformedBytesError || error instanceof DamagedRecordError)
      throw failure(error.reason);
    throw error instanceof MalformedFrameError ? failure(error.message) : error;
  }
}
