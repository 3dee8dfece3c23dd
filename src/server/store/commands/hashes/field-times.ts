/**
 * The expiry times of a hash's fields. They are the appendix of its dictionary, so whatever stores, copies or replicates a collection
 * carries them along, and a hash without them is stored as it always was. Never change this layout:
 *
 * | key                        | value                                                           |
 * | -------------------------- | --------------------------------------------------------------- |
 * | 0xfd                       | the origin; then, in decimal, the key's own expiry time, if any |
 * | 0xfe, hashed field         | its time                                                        |
 * | 0xff, a time, hashed field | nothing                                                         |
 *
 * A time of a field counts from the origin, so that a rewind can shift all of them at once. Both are written by `sortableTime`.
 *
 * A field that is _due_ no longer exists for any command, but stays in the collection until it is _swept_. No reply and no effect may
 * depend on when that happens, because a leader runs scripts ahead of its store, which sweeps only a few fields with each entry.
 *
 * If all fields expire, the record expires with the last of them. So every engine ends the hash as it ends any other key, without
 * looking inside. What TTL shows is then only in the appendix: see `ownExpiry`.
 */
import { EXPIRY_MS_MAX, FIELD_EXPIRY_MS_MAX } from '../../../../base/resp/limits.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../../collections/collection.js';
import { Encoding, type KeyRecord } from '../../keyspace/key-record.js';
import { SingleRecord } from '../../keyspace/single-record.js';
import {
  APPENDIX,
  addAppendix,
  deleteName,
  HASH_PREFIX_BYTES,
  hasAppendix,
  hashedKey,
  nameCount,
  removeAppendix,
} from '../elements/dictionary.js';

const HEADER = APPENDIX;
const BY_FIELD = '\xfe';
const BY_TIME = '\xff';
export const TIME_BYTES = 6;
/** It makes room for negative times. */
const TIME_BIAS = 2 ** 47;
const FIELD_START = BY_TIME.length + TIME_BYTES + HASH_PREFIX_BYTES;

/** A hash that has changed only because some of its fields were due. */
export class SweptRecord extends SingleRecord {}

/** It needs no content, so on etcd it fetches no parts. */
export function hasFieldTimes(record: Pick<KeyRecord, 'encoding' | 'layout'>): boolean {
  return record.encoding === Encoding.Hash && hasAppendix(record);
}

/** The expiry time that a client has given a key of any type, as opposed to one that follows from its fields. */
export function ownExpiry(record: KeyRecord): number | null {
  const { expiresAtMs } = record;
  return expiresAtMs !== null && hasFieldTimes(record) ? ownExpiryIn(record.read()) : expiresAtMs;
}

/** Only for a hash with times. */
export function ownExpiryIn(hash: ReadonlyCollection): number | null {
  return Number(hash.get(HEADER)?.slice(TIME_BYTES)) || null;
}

/** Call it before a changed hash is stored. It returns the expiry time of the record. */
export function settleExpiry(hash: Collection, ownMs: number | null): number | null {
  if (!hasAppendix(hash)) return ownMs;
  const expiring = hash.size - hash.rankOf(BY_TIME);
  if (expiring === 0) {
    removeAppendix(hash);
    return ownMs;
  }
  if (ownMs !== ownExpiryIn(hash)) setHeader(hash, originOf(hash), ownMs);
  if (expiring < nameCount(hash)) return ownMs;
  return Math.min(timeAt(hash, hash.size - 1), ownMs ?? Number.POSITIVE_INFINITY);
}

/** Null if the field does not expire, or is missing. */
export function fieldTime(hash: ReadonlyCollection, field: BinaryString): number | null {
  const time = hasAppendix(hash) ? hash.get(BY_FIELD + hashedKey(field)) : null;
  return time === null ? null : Math.min(originOf(hash) + readTime(time), FIELD_EXPIRY_MS_MAX);
}

export function setFieldTime(hash: Collection, field: BinaryString, expiresAtMs: number): void {
  if (!hasAppendix(hash)) {
    addAppendix(hash);
    setHeader(hash, 0, null);
  }
  const key = hashedKey(field);
  const former = hash.get(BY_FIELD + key);
  const time = sortableTime(expiresAtMs - originOf(hash));
  if (former !== null) hash.delete(BY_TIME + former + key);
  hash.set(BY_FIELD + key, time);
  hash.set(BY_TIME + time + key, '');
}

/** Returns whether the field had a time. */
export function clearFieldTime(hash: Collection, field: BinaryString): boolean {
  if (!hasAppendix(hash)) return false;
  const key = hashedKey(field);
  const time = hash.get(BY_FIELD + key);
  return time !== null && hash.delete(BY_FIELD + key) && hash.delete(BY_TIME + time + key);
}

/** When the first field of a stored hash is due; Infinity if none ever is. */
export function nextFieldTime(hash: ReadonlyCollection): number {
  return hasAppendix(hash) ? timeAt(hash, hash.rankOf(BY_TIME)) : Number.POSITIVE_INFINITY;
}

export function hasDueFields(record: KeyRecord, nowMs: number): boolean {
  return hasFieldTimes(record) && nextFieldTime(record.read()) <= nowMs;
}

export function countDueFields(hash: ReadonlyCollection, nowMs: number): number {
  if (!hasAppendix(hash)) return 0;
  const laterMs = Math.min(nowMs, FIELD_EXPIRY_MS_MAX) + 1;
  return hash.rankOf(BY_TIME + sortableTime(laterMs - originOf(hash))) - hash.rankOf(BY_TIME);
}

/** Visits the `count` fields that are due first. */
export function forEarliestFields(
  hash: ReadonlyCollection,
  count: number,
  visit: (field: BinaryString) => void,
): void {
  const start = hash.rankOf(BY_TIME);
  hash.forEach(start, start + count, (key) => void visit(key.slice(FIELD_START)));
}

/** Removes the earliest due fields, at most `countMax`, from a hash that has not ended. It may edit the record in place, so store the result. */
export function sweepFields(
  record: KeyRecord,
  nowMs: number,
  countMax: number,
): { swept: SweptRecord; count: number } {
  const ownMs = ownExpiry(record);
  const hash = record.edit();
  const count = Math.min(countDueFields(hash, nowMs), countMax);
  const fields: BinaryString[] = [];
  forEarliestFields(hash, count, (field) => fields.push(field));
  const start = hash.rankOf(BY_TIME);
  hash.removeRange(start, start + count);
  for (const field of fields) {
    hash.delete(BY_FIELD + hashedKey(field));
    deleteName(hash, field);
  }
  return { swept: new SweptRecord(hash, Encoding.Hash, settleExpiry(hash, ownMs)), count };
}

/** Lets a hash with times, and each of its fields, expire so much later. */
export function shiftTimes(hash: Collection, byMs: number): void {
  const ownMs = ownExpiryIn(hash);
  setHeader(hash, originOf(hash) + byMs, ownMs && Math.min(ownMs + byMs, EXPIRY_MS_MAX));
}

/** Whole milliseconds, as bytes that sort as the times do. */
export function sortableTime(timeMs: number): BinaryString {
  const high = Math.floor((timeMs + TIME_BIAS) / 2 ** 24);
  const low = (timeMs + TIME_BIAS) % 2 ** 24;
  return String.fromCharCode(
    high >> 16,
    (high >> 8) & 255,
    high & 255,
    low >> 16,
    (low >> 8) & 255,
    low & 255,
  );
}

export function readTime(text: BinaryString, start = 0): number {
  let time = 0;
  for (let at = start; at < start + TIME_BYTES; at += 1) time = 256 * time + text.charCodeAt(at);
  return time - TIME_BIAS;
}

function timeAt(hash: ReadonlyCollection, rank: number): number {
  return originOf(hash) + readTime(hash.keyAt(rank), BY_TIME.length);
}

function originOf(hash: ReadonlyCollection): number {
  return readTime(hash.get(HEADER) ?? '');
}

function setHeader(hash: Collection, originMs: number, ownMs: number | null): void {
  hash.set(HEADER, sortableTime(originMs) + (ownMs ?? ''));
}
