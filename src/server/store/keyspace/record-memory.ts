/**
 * Keys with their values as records of bytes.
 *
 * | unit of 8 bytes | content                                                                       |
 * | --------------- | ----------------------------------------------------------------------------- |
 * | 0               | the next record in the same bucket, the hash of the key (32 bits each)        |
 * | 1               | version (float64)                                                             |
 * | 2               | flags and length of the key, length of the value (32 bits each)               |
 * | 3 and 4         | only if it expires: the time (float64), its position in the heap (32 bits)    |
 * | the rest        | the key, then the value; unused bytes at the end are zero                     |
 *
 * A long value is a `LongString`, and its record has the number of that string instead (32 bits). The
 * string never changes, so replies and snapshots refer to it without a copy. A large collection is held in the same way,
 * and has the memory that it takes in place of a length.
 */

import { latin1Text } from '../../../base/bytes/latin1-text.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection } from '../collections/collection.js';
import { type ByteRange, copyRange, type KeyBytes } from './key-bytes.js';
import { LongString } from './long-string.js';
import { type Address, NO_RECORD, Slabs, UNIT_BYTES, WITHIN_SLAB } from './slabs.js';

const HEADER_UNITS = 3;
const EXPIRY_UNITS = 2;
const KEY_LENGTH_MASK = 0xff_ffff;
const ENCODING_SHIFT = 24;
const ENCODING_MASK = 7;
const EXPIRES = 1 << 27;
const RELEASED = 1 << 28;
const LENGTH_MAX = 2 ** 31 - 1;
/** Longer parts are copied by the runtime, shorter ones one by one. */
const SHORT_WORDS_MAX = 48;

export type RecordValue = BinaryString | ByteRange | LongString | Collection;

/** A record without its content. */
export interface RecordShape {
  readonly hash: number;
  readonly keyLength: number;
  readonly valueLength: number;
  /** 0 to 7. */
  readonly encoding: number;
  /** Milliseconds since the epoch; null if it does not expire. */
  readonly expiresAtMs: number | null;
  readonly version: number;
}

/** The shortest long value, in bytes. A buffer of its own takes about 200 bytes more. */
export const LONG_VALUE_BYTES_MIN = 4096;
const NUMBER_BYTES = 4;

export class RecordMemory extends Slabs {
  /** By number; null if the number is free. */
  private readonly longValues: (LongString | Collection | null)[] = [];
  private readonly freeLongNumbers: number[] = [];
  /** Increases whenever a record may have changed or moved. */
  changes = 0;
  private longBytes = 0;

  /** The memory of all records that are not released. */
  get liveBytes(): number {
    return this.live * UNIT_BYTES + this.longBytes;
  }

  /** Adds a record. The caller must write its key and value at once. */
  add(shape: RecordShape): Address {
    const address = this.reserve(unitsOf(shape));
    this.setNext(address, NO_RECORD);
    this.setWord(address, 1, shape.hash);
    this.describe(address, shape);
    return address;
  }

  /** Whether a record of this shape can take the place of the one at `address`. */
  fits(address: Address, shape: RecordShape): boolean {
    const expires = (this.word(address, 4) & EXPIRES) !== 0;
    return expires === (shape.expiresAtMs !== null) && this.units(address) === unitsOf(shape);
  }

  /** Replaces a record by one of a shape that `fits`. The caller must write its key and value at once. */
  describe(address: Address, shape: RecordShape): void {
    this.changes += 1;
    const { numbers } = this.slabAt(address);
    const unit = address & WITHIN_SLAB;
    const { encoding, expiresAtMs, keyLength, valueLength, version } = shape;
    if (keyLength + valueLength > 0) numbers[unit + unitsOf(shape) - 1] = 0;
    numbers[unit + 1] = version;
    if (expiresAtMs !== null) numbers[unit + 3] = expiresAtMs;
    const flags = (encoding << ENCODING_SHIFT) | (expiresAtMs === null ? 0 : EXPIRES);
    this.setWord(address, 4, flags | keyLength);
    this.setWord(address, 5, valueLength);
  }

  /** Writes the content of a record whose shape it has. */
  write(address: Address, key: ByteRange, value: RecordValue): void {
    const bytes = this.bytes(address);
    const start = this.keyStart(address);
    copyRange(key, bytes, start);
    if (value instanceof Collection) {
      if (isLarge(value)) this.keepLongValue(address, value);
      else value.packInto(bytes, start + key.length);
    } else if (value instanceof LongString) this.keepLongValue(address, value);
    else if (value.length >= LONG_VALUE_BYTES_MIN) this.keepLongValue(address, LongString.copyOf(value));
    else if (typeof value !== 'string') copyRange(value, bytes, start + key.length);
    else if (value.length > 0) bytes.write(value, start + key.length, value.length, 'latin1');
  }

  /** Adds a copy of a record of this or another memory. */
  copy(source: RecordMemory, address: Address): Address {
    const units = source.units(address);
    const copied = this.reserve(units);
    const from = 2 * (address & WITHIN_SLAB);
    const to = 2 * (copied & WITHIN_SLAB);
    const sourceWords = source.slabAt(address).words;
    const { words } = this.slabAt(copied);
    if (2 * units > SHORT_WORDS_MAX) words.set(sourceWords.subarray(from, from + 2 * units), to);
    else for (let at = 0; at < 2 * units; at += 1) words[to + at] = sourceWords[from + at] as number;
    const long = source.outside(address);
    if (long !== null) this.keepLongValue(copied, long);
    return copied;
  }

  /** Call it before a record gets another value. */
  dropLongValue(address: Address): void {
    if (!this.hasLongValue(address)) return;
    const number = this.longNumber(address);
    this.longBytes -= this.valueLength(address);
    this.longValues[number] = null;
    this.freeLongNumbers.push(number);
  }

  /** The record is no longer needed. */
  release(address: Address): void {
    this.changes += 1;
    this.dropLongValue(address);
    this.setWord(address, 4, this.word(address, 4) | RELEASED);
    this.giveBack(address, this.units(address));
  }

  /**
   * Looks at the next record of the slab that is being emptied. If it is still needed, `move` must copy and
   * release it. Returns its size in units, or 0 if no slab has released records.
   */
  emptyNext(move: (address: Address) => void): number {
    const address = this.nextToEmpty(this.unitsAt);
    if (address === NO_RECORD) return 0;
    const units = this.units(address);
    if ((this.word(address, 4) & RELEASED) === 0) move(address);
    return units;
  }

  /** The size of a record in units. */
  units(address: Address): number {
    const flags = this.word(address, 4);
    const header = (flags & EXPIRES) === 0 ? HEADER_UNITS : HEADER_UNITS + EXPIRY_UNITS;
    return header + contentUnits(flags & KEY_LENGTH_MASK, this.word(address, 5));
  }

  /** The next record in the same bucket. */
  next(address: Address): Address {
    return this.word(address, 0);
  }

  setNext(address: Address, next: Address): void {
    this.setWord(address, 0, next);
  }

  hash(address: Address): number {
    return this.word(address, 1);
  }

  version(address: Address): number {
    return this.slabAt(address).numbers[(address & WITHIN_SLAB) + 1] as number;
  }

  keyLength(address: Address): number {
    return this.word(address, 4) & KEY_LENGTH_MASK;
  }

  valueLength(address: Address): number {
    return this.word(address, 5);
  }

  encoding(address: Address): number {
    return (this.word(address, 4) >>> ENCODING_SHIFT) & ENCODING_MASK;
  }

  /** Replaces only the encoding, also in frozen copies of the table. */
  setEncoding(address: Address, encoding: number): void {
    const flags = this.word(address, 4) & ~(ENCODING_MASK << ENCODING_SHIFT);
    this.setWord(address, 4, flags | (encoding << ENCODING_SHIFT));
  }

  /** Null if the record does not expire. */
  expiresAtMs(address: Address): number | null {
    if ((this.word(address, 4) & EXPIRES) === 0) return null;
    return this.slabAt(address).numbers[(address & WITHIN_SLAB) + 3] as number;
  }

  /** Only for records that expire. */
  heapPosition(address: Address): number {
    return this.word(address, 8);
  }

  setHeapPosition(address: Address, position: number): void {
    this.setWord(address, 8, position);
  }

  /** Whether a record has this key. */
  hasKey(address: Address, key: KeyBytes): boolean {
    const { length } = key;
    if (this.hash(address) !== key.hash || this.keyLength(address) !== length) return false;
    const bytes = this.bytes(address);
    const start = this.keyStart(address);
    for (let at = 0; at < length; at += 1) if (bytes[start + at] !== key.bytes[key.start + at]) return false;
    return true;
  }

  /** Orders records by hash, then by key: negative if `one` comes first. */
  compareKeys(one: Address, other: Address): number {
    const difference = this.hash(one) - this.hash(other);
    if (difference !== 0) return difference;
    const [from, otherFrom] = [this.keyStart(one), this.keyStart(other)];
    const [to, otherTo] = [from + this.keyLength(one), otherFrom + this.keyLength(other)];
    return this.bytes(one).compare(this.bytes(other), otherFrom, otherTo, from, to);
  }

  keyText(address: Address): BinaryString {
    const start = this.keyStart(address);
    return latin1Text(this.bytes(address), start, start + this.keyLength(address));
  }

  /** It costs much less than making the text of the key. */
  keyBeginsWith(address: Address, prefix: BinaryString): boolean {
    if (this.keyLength(address) < prefix.length) return false;
    const bytes = this.bytes(address);
    const start = this.keyStart(address);
    for (let at = 0; at < prefix.length; at += 1)
      if (bytes[start + at] !== prefix.charCodeAt(at)) return false;
    return true;
  }

  /** The memory of a record and its value, wherever that is. */
  recordBytes(address: Address): number {
    const longBytes = this.hasLongValue(address) ? this.valueLength(address) : 0;
    return this.units(address) * UNIT_BYTES + longBytes;
  }

  /** The buffer of a long value, which must not be changed; null if the record has its value itself. */
  longValue(address: Address): Buffer | null {
    return this.longString(address)?.join() ?? null;
  }

  /** Null for a short string or a collection. */
  longString(address: Address): LongString | null {
    const value = this.outside(address);
    return value instanceof Collection ? null : value;
  }

  /** Null for a string or a packed collection. The methods for the bytes of a value do not apply to a large one. */
  largeCollection(address: Address): Collection | null {
    const value = this.outside(address);
    return value instanceof Collection ? value : null;
  }

  /** Where the value is; valid until the next change of the memory. It must not be changed. */
  valueRange(address: Address): ByteRange {
    const length = this.valueLength(address);
    const long = this.longValue(address);
    if (long !== null) return { bytes: long, start: 0, length };
    return { bytes: this.bytes(address), start: this.keyStart(address) + this.keyLength(address), length };
  }

  /** Only for a value that is neither long nor empty. */
  firstByte(address: Address): number {
    return this.bytes(address)[this.keyStart(address) + this.keyLength(address)] as number;
  }

  /** Part of the value. Empty unless `start` is below `end`, which must not exceed its length. */
  valueText(address: Address, start: number, end: number): BinaryString {
    if (start >= end) return '';
    const long = this.longString(address);
    if (long !== null) return long.slice(start, end);
    const valueStart = this.keyStart(address) + this.keyLength(address);
    return this.bytes(address).toString('latin1', valueStart + start, valueStart + end);
  }

  /** The memory around the record. */
  bytes(address: Address): Buffer {
    return this.slabAt(address).bytes;
  }

  /** Where the key starts in `bytes`, a multiple of 8. The value follows it. */
  keyStart(address: Address): number {
    const header = (this.word(address, 4) & EXPIRES) === 0 ? HEADER_UNITS : HEADER_UNITS + EXPIRY_UNITS;
    return ((address & WITHIN_SLAB) + header) * UNIT_BYTES;
  }

  private hasLongValue(address: Address): boolean {
    return this.valueLength(address) >= LONG_VALUE_BYTES_MIN;
  }

  private outside(address: Address): LongString | Collection | null {
    return this.hasLongValue(address) ? (this.longValues[this.longNumber(address)] ?? null) : null;
  }

  private keepLongValue(address: Address, value: LongString | Collection): void {
    const number = this.freeLongNumbers.pop() ?? this.longValues.length;
    this.longValues[number] = value;
    this.longBytes += this.valueLength(address);
    this.bytes(address).writeUInt32LE(number, this.keyStart(address) + this.keyLength(address));
  }

  private longNumber(address: Address): number {
    return this.bytes(address).readUInt32LE(this.keyStart(address) + this.keyLength(address));
  }

  private readonly unitsAt = (address: Address): number => this.units(address);

  private word(address: Address, offset: number): number {
    return this.slabAt(address).words[2 * (address & WITHIN_SLAB) + offset] as number;
  }

  private setWord(address: Address, offset: number, value: number): void {
    this.slabAt(address).words[2 * (address & WITHIN_SLAB) + offset] = value;
  }
}

/** The `valueLength` of a record with this value. */
export function storedLength(value: RecordValue): number {
  if (!(value instanceof Collection)) return value.length;
  return isLarge(value) ? Math.min(value.memoryBytes, LENGTH_MAX) : value.packedBytes;
}

/** A small collection is stored packed, and a large one as a tree. Its size alone decides, so all replicas agree. */
function isLarge({ packedBytes }: Collection): boolean {
  return packedBytes >= LONG_VALUE_BYTES_MIN;
}

function unitsOf({ expiresAtMs, keyLength, valueLength }: RecordShape): number {
  const header = expiresAtMs === null ? HEADER_UNITS : HEADER_UNITS + EXPIRY_UNITS;
  return header + contentUnits(keyLength, valueLength);
}

function contentUnits(keyLength: number, valueLength: number): number {
  const stored = valueLength < LONG_VALUE_BYTES_MIN ? valueLength : NUMBER_BYTES;
  return (keyLength + stored + UNIT_BYTES - 1) >>> 3;
}
