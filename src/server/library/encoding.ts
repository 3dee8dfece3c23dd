/**
 * Messages and entries as bytes, for a program's own network and disk. The codecs of conclave's nodes need Node.js and change with
 * the peer protocol, so this layout is a separate one. Programs store it: never change it.
 *
 *     a byte from `TAGS`
 *     the length of the description, in four bytes, little-endian
 *     the description: JSON in which each field `data` has the length of its bytes
 *     the bytes of those fields, in their order
 *     the CRC-32 of all that, in four bytes, little-endian
 */
import type { RaftMessage } from '../../protocols/raft/messages.js';
import { crc32 } from '../../protocols/ring/hashes/crc32.js';
import { copyBytes, isBytes } from './copied-bytes.js';
import { dataOf, type LogEntry, pieceOf, restoreEntry, restoreMessage } from './entries.js';
import { EncodingError } from './errors.js';

/** The first byte, by the function that writes it. */
const TAGS = { encodeMessage: 1, encodeEntries: 2 } as const;
type Encoder = keyof typeof TAGS;
const HEADER_BYTES = 5;
const CHECKSUM_BYTES = 4;

/** A message of any type as bytes, with its sender and receiver. Throws `EncodingError` if its data is not bytes. */
export function encodeMessage(message: RaftMessage): Uint8Array {
  if (typeof message?.from !== 'string' || typeof message.to !== 'string')
    throw new EncodingError(
      'Expected a message whose "from" and "to" are strings. Pass one item of effects.messages.',
    );
  if (message.type === 'appendEntries')
    return encode(
      'encodeMessage',
      { ...message, entries: message.entries.map(describeEntry) },
      message.entries.map(dataOf),
    );
  if (message.type !== 'installSnapshot') return encode('encodeMessage', message, []);
  const piece = pieceOf(message);
  return encode('encodeMessage', { ...message, data: piece.length }, [piece]);
}

/** Throws `EncodingError` unless `bytes` is exactly one result of `encodeMessage`. The caller may reuse `bytes` afterwards. */
export function decodeMessage(bytes: Uint8Array): RaftMessage {
  return restoreMessage(decode('encodeMessage', bytes) as RaftMessage);
}

/** Entries as bytes, such as those of `persist`. Throws `EncodingError` if the data of one is not bytes. */
export function encodeEntries(entries: readonly LogEntry[]): Uint8Array {
  return encode('encodeEntries', entries.map(describeEntry), entries.map(dataOf));
}

/** Throws `EncodingError` unless `bytes` is exactly one result of `encodeEntries`. The caller may reuse `bytes` afterwards. */
export function decodeEntries(bytes: Uint8Array): LogEntry[] {
  return (decode('encodeEntries', bytes) as LogEntry[]).map(restoreEntry);
}

function describeEntry(entry: LogEntry): object {
  const { length } = dataOf(entry);
  return { index: entry.index, term: entry.term, kind: entry.kind, data: length };
}

function encode(encoder: Encoder, description: object, fields: readonly Uint8Array[]): Uint8Array {
  const text = new TextEncoder().encode(JSON.stringify(description));
  const pieces = [text, ...fields];
  const bytes = new Uint8Array(
    pieces.reduce((sum, { length }) => sum + length, HEADER_BYTES + CHECKSUM_BYTES),
  );
  const view = new DataView(bytes.buffer);
  view.setUint8(0, TAGS[encoder]);
  view.setUint32(1, text.length, true);
  let end = HEADER_BYTES;
  for (const piece of pieces) {
    bytes.set(piece, end);
    end += piece.length;
  }
  view.setUint32(end, crc32(bytes.subarray(0, end)), true);
  return bytes;
}

function decode(encoder: Encoder, bytes: Uint8Array): unknown {
  const failure = (reason: string): EncodingError =>
    new EncodingError(
      `Cannot decode the input: ${reason}. Pass exactly the bytes that one call of ${encoder} returned.`,
    );
  if (!isBytes(bytes)) throw failure('it is not a Uint8Array or a Buffer');
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < HEADER_BYTES) throw failure('it is too short');
  if (bytes[0] !== TAGS[encoder]) throw failure('it has another format');
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (crc32(bytes.subarray(0, end)) !== view.getUint32(end, true))
    throw failure('its checksum is wrong, so it is damaged, incomplete, or followed by other bytes');
  let position = HEADER_BYTES;
  const take = (length: number): Uint8Array => {
    position += length;
    if (position > end) throw failure('it ends too early');
    return bytes.subarray(position - length, position);
  };
  try {
    const text = new TextDecoder().decode(take(view.getUint32(1, true)));
    return JSON.parse(text, (name, value) => (name === 'data' ? copyBytes(take(value)) : value));
  } catch (error) {
    throw error instanceof SyntaxError ? failure('it has another format') : error;
  }
}
