/**
 * The keys of a database: records in memory outside the JavaScript heap, found by hash and by expiry time. No
 * change visits more than a few records, regardless of their number.
 */

import { latin1Text } from '../../../base/bytes/latin1-text.js';
import { Collection } from '../collections/collection.js';
import { hasAppendix } from '../commands/elements/dictionary.js';
import { nextFieldTime, ownExpiryIn } from '../commands/hashes/field-times.js';
import { ExpiryHeap } from './expiry-heap.js';
import { FieldSchedule } from './field-schedule.js';
import { FrozenTable } from './frozen-table.js';
import { HashIndex } from './hash-index.js';
import type { KeyBytes } from './key-bytes.js';
import { Encoding, isCollection } from './key-record.js';
import {
  LONG_VALUE_BYTES_MIN,
  RecordMemory,
  type RecordShape,
  type RecordValue,
  storedLength,
} from './record-memory.js';
import { type Address, NO_RECORD } from './slabs.js';

/**
 * For each released unit of memory, this many units of a slab with much released space are looked at, and the
 * other records there move. That is enough to keep up, since at most four fifths of the slab are in use.
 */
const EMPTIED_PER_RELEASED_UNIT = 8;
/** About what a key takes in the index and in the heap. */
const INDEXED_BYTES = 16;

/** What is stored for a key. */
export interface NewRecord {
  /** A collection may be packed. If it is not, the table takes it over. */
  readonly value: RecordValue;
  readonly encoding: Encoding;
  /** Milliseconds since the epoch; null if the key does not expire. */
  readonly expiresAtMs: number | null;
  /** Log index of the entry that stores it. */
  readonly version: number;
}

export class KeyTable {
  readonly memory = new RecordMemory();
  readonly expiry = new ExpiryHeap(this.memory);
  /** Null until a hash has a field that expires. */
  fields: FieldSchedule | null = null;
  private readonly index = new HashIndex(this.memory);
  /** The number of keys that hold a collection. */
  collectionCount = 0;
  /** Whether it has ever had a key. Each request looks at all databases, and most of them never have one. */
  isUsed = false;
  /** Frozen copies that are still being read. */
  private frozen: readonly FrozenTable[] = [];

  get size(): number {
    return this.index.size;
  }

  /** The memory that the keys take, without space that is waiting to be used again. */
  get dataBytes(): number {
    return this.memory.liveBytes + this.size * INDEXED_BYTES;
  }

  /** When the next key or field is due; Infinity if none ever is. */
  get nextExpiryMs(): number {
    return this.fields === null ? this.expiry.nextMs : Math.min(this.expiry.nextMs, this.fields.nextMs);
  }

  /** The share of one record in `dataBytes`. */
  bytesAt(address: Address): number {
    return this.memory.recordBytes(address) + INDEXED_BYTES;
  }

  /** The record of a key, or `NO_RECORD`. */
  find(key: KeyBytes): Address {
    const { memory } = this;
    let address = this.index.first(key.hash);
    while (address !== NO_RECORD && !memory.hasKey(address, key)) address = memory.next(address);
    return address;
  }

  /** Creates or replaces the record of a key. */
  put(key: KeyBytes, { encoding, expiresAtMs, value: given, version }: NewRecord): void {
    const { hash, length: keyLength } = key;
    const value = isCollection(encoding) ? storedForm(given) : given;
    const shape = { hash, keyLength, valueLength: storedLength(value), encoding, expiresAtMs, version };
    const existing = this.find(key);
    if (isCollection(encoding)) this.collectionCount += 1;
    const timed = encoding === Encoding.Hash ? withFieldTimes(value) : null;
    if (timed !== null) this.schedule(key, timed, expiresAtMs);
    else if (existing !== NO_RECORD) this.unschedule(existing);
    if (existing === NO_RECORD) this.insert(key, value, shape);
    else this.replace(existing, key, value, shape);
  }

  /** Whether a frozen copy has yet to read a record. Its collection must not change in place then. */
  isFrozen(address: Address): boolean {
    for (const each of this.frozen) if (each.needs(address)) return true;
    return false;
  }

  remove(address: Address): void {
    this.retire(address);
    this.unschedule(address);
    if (this.memory.expiresAtMs(address) !== null) this.expiry.remove(address);
    this.index.remove(address);
    this.release(address);
  }

  /**
   * The current records, to be read while the table changes. Every later record must have a version above
   * `version`, and no current one may.
   */
  freeze(version: number): FrozenTable {
    const view: FrozenTable = new FrozenTable(version, this.size, this.memory, this.index, () => {
      this.frozen = this.frozen.filter((each) => each !== view);
    });
    this.frozen = [...this.frozen, view];
    return view;
  }

  /** The records whose hash is at least `fromHash`, see `HashIndex`. The table must not change meanwhile. */
  inOrder(fromHash: number): Iterable<Address> {
    return this.index.inOrder(fromHash);
  }

  /** All records, some at a time, in no certain order. The table must not change meanwhile. */
  unordered(): Iterable<readonly Address[]> {
    return this.index.unordered();
  }

  private schedule({ bytes, length, start }: KeyBytes, hash: Collection, expiresAtMs: number | null): void {
    const endsOnlyByFields = expiresAtMs !== null && ownExpiryIn(hash) === null;
    this.fields ??= new FieldSchedule();
    this.fields.set(latin1Text(bytes, start, start + length), nextFieldTime(hash), endsOnlyByFields);
  }

  private unschedule(address: Address): void {
    const { fields, memory } = this;
    if (fields === null || fields.size === 0 || memory.encoding(address) !== Encoding.Hash) return;
    // A large hash changes in place, so only a small one still shows whether it had times.
    if (memory.largeCollection(address) !== null || hasAppendix({ layout: memory.firstByte(address) }))
      fields.delete(memory.keyText(address));
  }

  private insert(key: KeyBytes, value: RecordValue, shape: RecordShape): void {
    const address = this.add(key, value, shape);
    this.isUsed = true;
    this.index.add(address);
    if (shape.expiresAtMs !== null) this.expiry.add(address);
  }

  private replace(existing: Address, key: KeyBytes, value: RecordValue, shape: RecordShape): void {
    const { expiry, memory } = this;
    this.retire(existing);
    if (memory.fits(existing, shape)) {
      memory.dropLongValue(existing);
      memory.describe(existing, shape);
      memory.write(existing, key, value);
      if (shape.expiresAtMs !== null) expiry.update(existing);
      return;
    }
    if (memory.expiresAtMs(existing) !== null) expiry.remove(existing);
    const address = this.add(key, value, shape);
    this.index.replace(existing, address);
    if (shape.expiresAtMs !== null) expiry.add(address);
    this.release(existing);
  }

  private add(key: KeyBytes, value: RecordValue, shape: RecordShape): Address {
    const address = this.memory.add(shape);
    this.memory.write(address, key, value);
    return address;
  }

  /** Call it before a record is replaced or removed. */
  private retire(address: Address): void {
    if (isCollection(this.memory.encoding(address))) this.collectionCount -= 1;
    for (const each of this.frozen) each.keep(address);
  }

  private release(address: Address): void {
    const { memory } = this;
    let budget = EMPTIED_PER_RELEASED_UNIT * memory.units(address);
    memory.release(address);
    while (budget > 0 && memory.isWasteful) {
      const units = memory.emptyNext(this.move);
      if (units === 0) return;
      budget -= units;
    }
  }

  private readonly move = (address: Address): void => {
    const { memory } = this;
    const moved = memory.copy(memory, address);
    this.index.replace(address, moved);
    if (memory.expiresAtMs(moved) !== null) this.expiry.update(moved);
    memory.release(address);
  };
}

/** Null unless the value of a hash has fields that expire. */
function withFieldTimes(value: RecordValue): Collection | null {
  if (value instanceof Collection) return hasAppendix(value) ? value : null;
  return typeof value === 'string' && hasAppendix({ layout: value.charCodeAt(0) })
    ? Collection.unpack(value)
    : null;
}

/** A large collection is stored as a tree, even if it is given packed. */
function storedForm(value: RecordValue): RecordValue {
  return typeof value === 'string' && value.length >= LONG_VALUE_BYTES_MIN ? Collection.unpack(value) : value;
}
