/**
 * SET key value, without options: the most frequent command by far. Its key and value are found in the log entry
 * and copied from there, without becoming texts first.
 */
import { SHORT_COPY_BYTES_MAX, viewOf } from '../../../base/bytes/copy-bytes.js';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { type ByteRange, KeyBytes } from '../keyspace/key-bytes.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import { commandTime, setsClock } from './command-codec.js';

/** A single command with three arguments, the first of which is `SET`; the database comes in between. */
const KIND_AT = 8;
const DATABASE_AT = 9;
const ARGUMENTS_AT = 10;
const KEY_AT = 15;

export interface PlainSet {
  /** Milliseconds since the epoch. */
  readonly timeMs: number;
  readonly database: number;
  readonly key: KeyBytes;
  readonly value: ByteRange;
}

/** Whether the command at `start`, encoded by `encodeCommand`, is a plain SET that does not set the clock back. */
export function isPlainSet(bytes: Uint8Array, start: number): boolean {
  const at = start + ARGUMENTS_AT;
  const isSet = bytes[at + 1] === 3 && bytes[at + 2] === 83 && bytes[at + 3] === 69 && bytes[at + 4] === 84;
  if (!isSet || bytes[at] !== 3 || bytes[start + KIND_AT] !== 0) return false;
  return (bytes[start + DATABASE_AT] as number) < DATABASE_COUNT && !setsClock(bytes, start);
}

/** Null if `bytes` from `start` to `end` are another command. */
export function plainSetIn(bytes: Uint8Array, start: number, end: number): PlainSet | null {
  if (!isPlainSet(bytes, start)) return null;
  const reader = new PayloadReader(bytes, start + KEY_AT, end);
  const keyLength = reader.readCount();
  const key = new KeyBytes(bytes, reader.pass(keyLength), keyLength);
  const length = reader.readCount();
  const valueStart = reader.pass(length);
  reader.expectEnd();
  // The value is copied twice, to its record and to the history. One view serves both.
  const value =
    length > SHORT_COPY_BYTES_MAX
      ? { bytes: viewOf(bytes, valueStart, end), start: 0, length }
      : { bytes, start: valueStart, length };
  return { timeMs: commandTime(bytes, start), database: bytes[start + DATABASE_AT] as number, key, value };
}
