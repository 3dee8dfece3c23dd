/**
 * SET key value, without options: the most frequent command by far. Its key and value are found in the log entry
 * and copied from there, without becoming texts first.
 */
import { SHORT_COPY_BYTES_MAX } from '../../../base/bytes/copy-bytes.js';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { KeyBytes } from '../keyspace/key-bytes.js';
import { Encoding } from '../keyspace/key-record.js';
import type { NewRecord } from '../keyspace/key-table.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import { setsClock } from './command-codec.js';
import { commandEnd, KIND_AT, KIND_MASK } from './entry-trailer.js';

/** A single command with three arguments, the first of which is `SET`; the database comes in between. */
const DATABASE_AT = 9;
const ARGUMENTS_AT = 10;
const KEY_AT = 15;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Whether the command at `start`, encoded by `encodeCommand`, is a plain SET that does not set the clock back. */
export function isPlainSet(bytes: Uint8Array, start: number): boolean {
  const at = start + ARGUMENTS_AT;
  const isSet = bytes[at + 1] === 3 && bytes[at + 2] === 83 && bytes[at + 3] === 69 && bytes[at + 4] === 84;
  if (!isSet || bytes[at] !== 3 || ((bytes[start + KIND_AT] as number) & KIND_MASK) !== 0) return false;
  return (bytes[start + DATABASE_AT] as number) < DATABASE_COUNT && !setsClock(bytes, start);
}

/** The plain SET that is being applied, as the record that it stores. Every node applies every SET, so one object serves for all of them. */
export class PlainSet implements NewRecord {
  readonly encoding = Encoding.Automatic;
  readonly expiresAtMs = null;
  version = 0;
  database = 0;
  readonly key = new KeyBytes(NO_BYTES, 0, 0);
  readonly value = { bytes: NO_BYTES, start: 0, length: 0 };
  /** The entries of a batch share their bytes, and asking those for their buffer is a call into the runtime. */
  private source = { bytes: NO_BYTES, buffer: NO_BYTES.buffer, offset: 0 };

  /** The command from `start` to `end` must be a plain SET. */
  read(bytes: Uint8Array, start: number, end: number, version: number): void {
    const reader = new PayloadReader(bytes, start + KEY_AT, commandEnd(bytes, start, end));
    const keyLength = reader.readCount();
    this.key.moveTo(bytes, reader.pass(keyLength), keyLength);
    const { value } = this;
    value.length = reader.readCount();
    value.start = reader.pass(value.length);
    value.bytes = bytes;
    reader.expectEnd();
    this.database = bytes[start + DATABASE_AT] as number;
    this.version = version;
    if (value.length <= SHORT_COPY_BYTES_MAX) return;
    // The value is copied twice, to its record and to the history. One view serves both.
    if (bytes !== this.source.bytes) this.source = { bytes, buffer: bytes.buffer, offset: bytes.byteOffset };
    value.bytes = new Uint8Array(this.source.buffer, this.source.offset + value.start, value.length);
    value.start = 0;
  }
}
