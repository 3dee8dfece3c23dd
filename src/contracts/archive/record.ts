/**
 * One key in a backup. Its record has nothing of the engine that stored it: a byte for the database and the flags below, the
 * expiry time if it has one (float64), the key and the value, each after its length.
 *
 * A collection has one or more consecutive records, its parts. The value of each is a byte for the type and the place of the
 * part, then packed elements. Each format only adds flags, so one reader reads them all.
 */
import type { OutputBuffer } from '../../base/bytes/output-buffer.js';
import { PayloadReader } from '../../base/bytes/payload-reader.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { COLLECTION_TYPES, type CollectionType } from './elements.js';

export interface CollectionPart {
  readonly type: CollectionType;
  readonly isFirst: boolean;
  readonly isLast: boolean;
  /** Without it, no element of this part has an expiry time. */
  readonly hasFieldTimes?: true;
}

export interface ArchivedKey {
  readonly database: number;
  readonly key: BinaryString;
  /** A string, or packed elements. */
  readonly value: BinaryString;
  /** Milliseconds since the epoch; null if the key does not expire. */
  readonly expiresAtMs: number | null;
  /** Left out for a string. */
  readonly part?: CollectionPart;
}

/** What all parts of a key share. */
export type KeyHead = Omit<ArchivedKey, 'part' | 'value'>;

/** Consecutive records, as a node sends them. */
export interface ArchivedPiece {
  /** The keys that end in this piece. */
  readonly keyCount: number;
  readonly bytes: Buffer;
}

const EXPIRES_FLAG = 128;
const COLLECTION_FLAG = 64;
const FIRST_FLAG = 128;
const LAST_FLAG = 64;
const FIELD_TIMES_FLAG = 32;

export function beginsKey({ part }: ArchivedKey): boolean {
  return part?.isFirst ?? true;
}

export function endsKey({ part }: ArchivedKey): boolean {
  return part?.isLast ?? true;
}

/** Begins the record of a string. The key and the value must follow, each after its length. */
export function beginRecord(output: OutputBuffer, database: number, expiresAtMs: number | null): void {
  output.writeByte(database + (expiresAtMs === null ? 0 : EXPIRES_FLAG));
  if (expiresAtMs !== null) output.writeFloat64(expiresAtMs);
}

export function writeRecord(
  output: OutputBuffer,
  { database, expiresAtMs, key, part, value }: ArchivedKey,
): void {
  beginRecord(output, database + (part === undefined ? 0 : COLLECTION_FLAG), expiresAtMs);
  output.writeString(key);
  output.writeString(part === undefined ? value : String.fromCharCode(partByte(part)) + value);
}

/** Throws `MalformedBytesError` if `bytes` are not complete records. */
export function readRecords(bytes: Uint8Array): readonly ArchivedKey[] {
  const reader = new PayloadReader(bytes);
  const found: ArchivedKey[] = [];
  while (reader.position < bytes.length) {
    const head = reader.readByte();
    const database = head % COLLECTION_FLAG;
    const expiresAtMs = head >= EXPIRES_FLAG ? reader.readFloat64() : null;
    const key = reader.readString();
    const value = reader.readString();
    if ((head & COLLECTION_FLAG) === 0) found.push({ database, key, value, expiresAtMs });
    else {
      const part = partIn(value.charCodeAt(0)) ?? reader.fail('a collection has an unknown type');
      found.push({ database, key, value: value.slice(1), expiresAtMs, part });
    }
  }
  return found;
}

/** A filter for consecutive records that keeps or drops all parts of a key, as `isWanted` decides at the first. */
export function byWholeKeys(isWanted: (first: ArchivedKey) => boolean): (record: ArchivedKey) => boolean {
  let isKept = false;
  return (record) => {
    if (beginsKey(record)) isKept = isWanted(record);
    return isKept;
  };
}

function partByte({ hasFieldTimes, isFirst, isLast, type }: CollectionPart): number {
  return (
    COLLECTION_TYPES.indexOf(type) +
    (isFirst ? FIRST_FLAG : 0) +
    (isLast ? LAST_FLAG : 0) +
    (hasFieldTimes ? FIELD_TIMES_FLAG : 0)
  );
}

function partIn(byte: number): CollectionPart | null {
  const type = COLLECTION_TYPES[byte % FIELD_TIMES_FLAG];
  if (type === undefined) return null;
  const part = { type, isFirst: byte >= FIRST_FLAG, isLast: (byte & LAST_FLAG) !== 0 };
  if ((byte & FIELD_TIMES_FLAG) === 0) return part;
  return type === 'hash' ? { ...part, hasFieldTimes: true } : null;
}
