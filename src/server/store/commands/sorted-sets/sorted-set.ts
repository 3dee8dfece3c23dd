/**
 * A sorted set as a collection with two entries for each member, which form its two halves. This is a stored format.
 *
 *     by member   hashedKey(member)   -> score
 *     by score    0xff score member   -> nothing
 *
 * A hash begins with a byte below 0x80. A score is a big-endian double with its sign bit set if it is positive, and all
 * bits inverted if it is negative, so that bytes compare like numbers. Ranks here count members, from the lowest score.
 */

import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../../collections/collection.js';
import type { LongTask } from '../../long-task.js';
import { HASH_PREFIX_BYTES, hashedKey } from '../elements/dictionary.js';
import { inSlices } from '../elements/slices.js';

const BY_SCORE = '\xff';
const MEMBER_OFFSET = 9;
const SIGN = 1 << 31;
const bits = new DataView(new ArrayBuffer(8));

/** `end` is excluded. */
export interface Ranks {
  readonly start: number;
  readonly end: number;
}

/** Returns false to stop. */
export type MemberVisit = (member: BinaryString, score: number) => unknown;

export function memberCount(set: ReadonlyCollection | null): number {
  return set === null ? 0 : set.size / 2;
}

export function scoreOf(set: ReadonlyCollection | null, member: BinaryString): number | null {
  const score = set?.get(hashedKey(member)) ?? null;
  return score === null ? null : decodeScore(score, 0);
}

export function rankOfMember(set: ReadonlyCollection, member: BinaryString): number | null {
  const score = set.get(hashedKey(member));
  return score === null ? null : set.find(BY_SCORE + score + member) - memberCount(set);
}

/** The number of members with a lower score, or also with the same if `isPast`. */
export function rankOfScore(set: ReadonlyCollection, score: number, isPast: boolean): number {
  return set.rankOf(BY_SCORE + encodeScore(score, isPast)) - memberCount(set);
}

export function memberAt(set: ReadonlyCollection, rank: number): BinaryString {
  return set.keyAt(memberCount(set) + rank).slice(MEMBER_OFFSET);
}

export function forEachMember(
  set: ReadonlyCollection,
  { start, end }: Ranks,
  visit: MemberVisit,
  isReverse = false,
): void {
  const base = memberCount(set);
  const visitKey = (key: BinaryString): unknown => visit(key.slice(MEMBER_OFFSET), decodeScore(key, 1));
  if (isReverse) set.forEachBackward(base + start, base + end, visitKey);
  else set.forEach(base + start, base + end, visitKey);
}

/** Like `forEachMember`, with pauses, for all of the ranks. */
export function visitMembers(
  set: ReadonlyCollection,
  { start, end }: Ranks,
  visit: (member: BinaryString, score: number) => void,
  isReverse = false,
): LongTask<void> {
  return inSlices(end - start, (from, to) => {
    const part = isReverse ? { start: end - to, end: end - from } : { start: start + from, end: start + to };
    forEachMember(set, part, (member, score) => void visit(member, score), isReverse);
  });
}

/** Visits the members in the order of their hashes, from `prefix` on. */
export function forEachByHash(set: ReadonlyCollection, prefix: BinaryString, visit: MemberVisit): void {
  set.forEach(set.rankOf(prefix), memberCount(set), (key, score) =>
    visit(key.slice(HASH_PREFIX_BYTES), decodeScore(score, 0)),
  );
}

/**
 * Gives a member the score that `choose` returns for its present one. Null stands for a missing member, and for no
 * change. Returns whether anything has changed.
 */
export function updateScore(
  set: Collection,
  member: BinaryString,
  choose: (present: number | null) => number | null,
): boolean {
  const key = hashedKey(member);
  const rank = set.find(key);
  const old = rank < 0 ? null : set.valueAt(rank);
  const score = choose(old === null ? null : decodeScore(old, 0));
  const encoded = score === null ? old : encodeScore(score);
  if (encoded === null || encoded === old) return false;
  if (old === null) set.insertAt(~rank, key, encoded);
  else {
    set.setAt(rank, encoded);
    set.delete(BY_SCORE + old + member);
  }
  set.set(BY_SCORE + encoded + member, '');
  return true;
}

/** Returns whether the member existed. */
export function removeMember(set: Collection, member: BinaryString): boolean {
  const rank = set.find(hashedKey(member));
  if (rank < 0) return false;
  const score = set.valueAt(rank);
  set.removeRange(rank, rank + 1);
  return set.delete(BY_SCORE + score + member);
}

export function* removeMembers(set: Collection, { start, end }: Ranks): LongTask<void> {
  if (end - start === memberCount(set)) set.removeRange(0, set.size);
  else {
    yield* inSlices(end - start, (from, to) => {
      const first = memberCount(set) + start;
      const members: BinaryString[] = [];
      set.forEach(first, first + to - from, (key) => members.push(key.slice(MEMBER_OFFSET)));
      set.removeRange(first, first + members.length);
      for (const member of members) set.delete(hashedKey(member));
    });
  }
}

/** With `isNext`, the smallest code above that of the score. Minus zero is stored as zero. */
function encodeScore(score: number, isNext = false): BinaryString {
  bits.setFloat64(0, score + 0);
  let high = score < 0 ? ~bits.getInt32(0) : bits.getInt32(0) ^ SIGN;
  let low = score < 0 ? ~bits.getInt32(4) : bits.getInt32(4);
  if (isNext) low += 1;
  if (isNext && low === 0) high += 1;
  return String.fromCharCode(
    high >>> 24,
    (high >>> 16) & 255,
    (high >>> 8) & 255,
    high & 255,
    low >>> 24,
    (low >>> 16) & 255,
    (low >>> 8) & 255,
    low & 255,
  );
}

function decodeScore(text: BinaryString, offset: number): number {
  const isNegative = text.charCodeAt(offset) < 128;
  for (let at = 0; at < 8; at += 1) bits.setUint8(at, text.charCodeAt(offset + at) ^ (isNegative ? 255 : 0));
  return isNegative ? bits.getFloat64(0) : -bits.getFloat64(0);
}
