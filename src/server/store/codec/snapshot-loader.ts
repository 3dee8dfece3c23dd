/**
 * Restores a machine from a snapshot that arrives in pieces, so that other work can be done between them.
 * Rejects bytes that no machine would have written.
 */

import {
  MalformedBytesError,
  PayloadReader,
  TruncatedBytesError,
} from '../../../base/bytes/payload-reader.js';
import { PiecewiseReader } from '../../../base/bytes/piecewise-reader.js';
import { CollectionReader } from '../collections/collection-reader.js';
import { type Database, DELETION_VERSION_COUNT } from '../keyspace/database.js';
import { KeyBytes } from '../keyspace/key-bytes.js';
import { isCollection } from '../keyspace/key-record.js';
import type { NewRecord } from '../keyspace/key-table.js';
import { INTERNAL_DATABASE, Keyspace } from '../keyspace/keyspace.js';
import { Receipts } from '../receipts/receipts.js';
import { MARKS_WITHOUT_RECEIPTS } from './migrations/earlier-snapshots.js';
import { encodingIn, expiresIn } from './record-head.js';
import { END_OF_DATABASES, SNAPSHOT_MARK } from './snapshot-format.js';

export interface RestoredMachine {
  readonly keyspace: Keyspace;
  readonly lastApplied: number;
  readonly timeMs: number;
  /** Default: none. */
  readonly receipts?: Receipts;
}

export class SnapshotLoader {
  private readonly pieces = new PiecewiseReader((reader) => this.readNext(reader));
  private readonly keyspace = new Keyspace();
  private receipts = new Receipts();
  private hasReceipts = true;
  private lastApplied = 0;
  private timeMs = 0;
  private number = -1;
  private recordsLeft = 0;
  /** Reads the next part of the snapshot, which may not have arrived completely; null after the end. */
  private readPart: ((reader: PayloadReader) => void) | null = (reader) => this.readBeginning(reader);

  /** The piece may be changed afterwards. Throws `MalformedBytesError`. */
  add(piece: Uint8Array): void {
    this.pieces.add(piece);
  }

  /** The machine, once all pieces were added. Throws `MalformedBytesError`. */
  finish(): RestoredMachine {
    const { keyspace, lastApplied, pieces, receipts, timeMs } = this;
    if (this.readPart !== null) throw new TruncatedBytesError(pieces.undecodedBytes);
    if (pieces.undecodedBytes > 0) throw new MalformedBytesError('unexpected bytes after the end', 0);
    return { keyspace, lastApplied, timeMs, receipts };
  }

  private readNext(reader: PayloadReader): boolean {
    this.readPart?.(reader);
    return this.readPart !== null;
  }

  private readBeginning(reader: PayloadReader): void {
    const mark = reader.readString();
    this.hasReceipts = !MARKS_WITHOUT_RECEIPTS.includes(mark);
    if (this.hasReceipts && mark !== SNAPSHOT_MARK) reader.fail('it is not a snapshot of this machine');
    this.lastApplied = readWhole(reader);
    this.timeMs = readWhole(reader);
    this.readPart = this.readDatabase;
  }

  private readonly readDatabase = (reader: PayloadReader): void => {
    const number = reader.readByte();
    if (number === END_OF_DATABASES) {
      this.readPart = this.hasReceipts ? this.readReceipts : null;
      return;
    }
    if (number > INTERNAL_DATABASE || number <= this.number)
      reader.fail(`database ${number} is out of place`);
    const database = this.keyspace.database(number);
    database.swappedAtVersion = this.readVersion(reader);
    this.readDeletionVersions(reader, database);
    this.recordsLeft = reader.readCount();
    this.number = number;
    this.readPart = this.recordsLeft === 0 ? this.readDatabase : this.readRecord;
  };

  private readonly readReceipts = (reader: PayloadReader): void => {
    const length = reader.readCount();
    const start = reader.pass(length);
    const whole = new PayloadReader(reader.bytes, start, start + length);
    this.receipts = Receipts.read(whole);
    whole.expectEnd();
    this.readPart = null;
  };

  private readDeletionVersions(reader: PayloadReader, database: Database): void {
    const count = reader.readCount();
    if (count === 0) return;
    if (count > DELETION_VERSION_COUNT) reader.fail('there are too many deletion versions');
    database.deletionVersions = new Float64Array(DELETION_VERSION_COUNT);
    for (let index = 0; index < count; index += 1) {
      const at = reader.readCount();
      if (at >= DELETION_VERSION_COUNT) reader.fail('a deletion version is out of place');
      const version = reader.readFloat64();
      // An expired key leaves half a version, so only the double of it is whole.
      const valid = Number.isSafeInteger(2 * version) && version > 0 && version <= this.lastApplied + 1;
      if (!valid) reader.fail('a deletion version is invalid');
      database.deletionVersions[at] = version;
    }
  }

  private readonly readRecord = (reader: PayloadReader): void => {
    const head = reader.readByte();
    const encoding = encodingIn(head) ?? reader.fail('a record has an unknown kind');
    const version = this.readVersion(reader);
    const expiresAtMs = expiresIn(head) ? readTime(reader) : null;
    const { bytes } = reader;
    const keyLength = reader.readCount();
    const key = new KeyBytes(bytes, reader.pass(keyLength), keyLength);
    if (isCollection(encoding)) {
      this.beginCollection(reader, key, { encoding, expiresAtMs, version });
      return;
    }
    const length = reader.readCount();
    const value = { bytes, start: reader.pass(length), length };
    this.put(reader, key, { value, encoding, expiresAtMs, version });
  };

  private beginCollection(beginning: PayloadReader, key: KeyBytes, record: Omit<NewRecord, 'value'>): void {
    const collection = new CollectionReader(beginning, readWhole(beginning));
    const ownKey = new KeyBytes(
      Buffer.from(key.bytes.subarray(key.start, key.start + key.length)),
      0,
      key.length,
    );
    this.readPart = (reader) => {
      const value = collection.readPage(reader);
      if (value !== null) this.put(reader, ownKey, { ...record, value });
    };
  }

  private put(reader: PayloadReader, key: KeyBytes, record: NewRecord): void {
    const { keys } = this.keyspace.database(this.number);
    const { size } = keys;
    keys.put(key, record);
    if (keys.size === size) reader.fail('a key is duplicated');
    this.recordsLeft -= 1;
    this.readPart = this.recordsLeft === 0 ? this.readDatabase : this.readRecord;
  }

  private readVersion(reader: PayloadReader): number {
    const version = readWhole(reader);
    return version <= this.lastApplied ? version : reader.fail('a version is later than the snapshot');
  }
}

/** Times may exceed 2^53, where doubles are integers but not exact. */
function readTime(reader: PayloadReader): number {
  const timeMs = reader.readFloat64();
  return Number.isInteger(timeMs) && timeMs > 0 ? timeMs : reader.fail('a time is invalid');
}

function readWhole(reader: PayloadReader): number {
  const value = reader.readFloat64();
  const whole = Number.isSafeInteger(value) && value >= 0 && !Object.is(value, -0);
  return whole ? value : reader.fail('a number is not a safe integer');
}
