/**
 * SET key value, without options: the most frequent command by far. Its key and value are found in the log entry
 * and copied from there, without becoming texts first.
 */
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { type ByteRange, KeyBytes } from '../keyspace/key-bytes.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import { commandTime } from './command-codec.js';

/** A single command with three arguments, the first of which is `SET`; the database comes in between. */
const KIND_AT = 8;
const DATABASE_AT = 9;
const ARGUMENTS_AT = 10;
const BEGINNING = [3, 3, 83, 69, 84];

export interface PlainSet {
  /** Milliseconds since the epoch. */
  readonly timeMs: number;
  readonly database: number;
  readonly key: KeyBytes;
  readonly value: ByteRange;
}

/** Null if `bytes` from `start` to `end`, encoded by `encodeCommand`, are another command. */
export function plainSetIn(bytes: Uint8Array, start: number, end: number): PlainSet | null {
  const database = bytes[start + DATABASE_AT] ?? DATABASE_COUNT;
  if (bytes[start + KIND_AT] !== 0 || database >= DATABASE_COUNT) return null;
  for (let at = 0; at < BEGINNING.length; at += 1) {
    if (bytes[start + ARGUMENTS_AT + at] !== BEGINNING[at]) return null;
  }
  const reader = new PayloadReader(bytes, start + ARGUMENTS_AT + BEGINNING.length);
  const keyLength = reader.readCount();
  const key = new KeyBytes(bytes, reader.pass(keyLength), keyLength);
  const length = reader.readCount();
  const value = { bytes, start: reader.pass(length), length };
  if (reader.position !== end) reader.fail('the command does not end with its value');
  return { timeMs: commandTime(bytes, start), database, key, value };
}
