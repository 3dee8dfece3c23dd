/**
 * Hashes and sets as collections of names with values; the values of a set are empty. A small one has the order that
 * users see in Redis. A large one is sorted by the hashes of its names, so a cursor stays valid whatever changes. As in
 * Redis, it never returns to a small layout. The layouts and their limits are part of the stored format.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../../collections/collection.js';
import { hashText } from '../../keyspace/key-hash.js';
import { parseInteger } from '../integers.js';

export const Layout = {
  /** A small hash, in the order of insertion. */
  Listed: 0,
  /** A small set of integers, in ascending order. */
  Integers: 1,
  /** Each key is a `hashedKey`, and they are sorted. */
  Hashed: 2,
} as const;

/** Redis's defaults for `hash-max-listpack-entries` and `set-max-intset-entries`. */
export const SMALL_SIZE_MAX = 512;
/** Redis's default for `hash-max-listpack-value`. */
export const LISTED_BYTES_MAX = 64;
export const HASH_PREFIX_BYTES = 4;

export function newDictionary(layout: number): Collection {
  const dictionary = new Collection();
  dictionary.layout = layout;
  return dictionary;
}

/** The hash of a name, then the name. */
export function hashedKey(name: BinaryString): BinaryString {
  return hashPrefix(hashText(name)) + name;
}

export function hashPrefix(hash: number): BinaryString {
  return String.fromCharCode(hash >>> 24, (hash >>> 16) & 255, (hash >>> 8) & 255, hash & 255);
}

/** Negative if the name is missing. */
function findName(dictionary: ReadonlyCollection, name: BinaryString): number {
  return dictionary.layout === Layout.Hashed ? dictionary.find(hashedKey(name)) : dictionary.indexOf(name);
}

export function hasName(dictionary: ReadonlyCollection | null, name: BinaryString): boolean {
  return dictionary !== null && findName(dictionary, name) >= 0;
}

export function valueOfName(dictionary: ReadonlyCollection | null, name: BinaryString): BinaryString | null {
  if (dictionary === null) return null;
  const rank = findName(dictionary, name);
  return rank < 0 ? null : dictionary.valueAt(rank);
}

export function nameAt(dictionary: ReadonlyCollection, rank: number): BinaryString {
  return dictionary.keyAt(rank).slice(prefixBytes(dictionary));
}

/** Visits all names, or those of a range of ranks, until `visit` returns false. */
export function forEachName(
  dictionary: ReadonlyCollection,
  visit: (name: BinaryString, value: BinaryString, rank: number) => unknown,
  start = 0,
  end: number = dictionary.size,
): void {
  const skipped = prefixBytes(dictionary);
  dictionary.forEach(start, end, (key, value, rank) => visit(key.slice(skipped), value, rank));
}

/** Returns whether the name is new. */
export function setName(dictionary: Collection, name: BinaryString, value: BinaryString): boolean {
  if (dictionary.layout !== Layout.Hashed) {
    const rank = dictionary.indexOf(name);
    if (staysSmall(dictionary, name, value, rank < 0)) {
      if (rank < 0) dictionary.insertAt(rankForNew(dictionary, name), name, value);
      else dictionary.setAt(rank, value);
      return rank < 0;
    }
    rehash(dictionary);
  }
  return dictionary.set(hashedKey(name), value);
}

/** Returns whether the name existed. */
export function deleteName(dictionary: Collection, name: BinaryString): boolean {
  const rank = findName(dictionary, name);
  if (rank >= 0) dictionary.removeRange(rank, rank + 1);
  return rank >= 0;
}

function prefixBytes({ layout }: ReadonlyCollection): number {
  return layout === Layout.Hashed ? HASH_PREFIX_BYTES : 0;
}

function staysSmall(
  { layout, size }: Collection,
  name: BinaryString,
  value: BinaryString,
  isNew: boolean,
): boolean {
  if (isNew && size >= SMALL_SIZE_MAX) return false;
  if (layout === Layout.Integers) return parseInteger(name) !== null;
  return name.length <= LISTED_BYTES_MAX && value.length <= LISTED_BYTES_MAX;
}

function rankForNew(dictionary: Collection, name: BinaryString): number {
  if (dictionary.layout === Layout.Listed) return dictionary.size;
  const integer = parseInteger(name) ?? 0;
  let low = 0;
  for (let high = dictionary.size; low < high; ) {
    const middle = (low + high) >> 1;
    if ((parseInteger(dictionary.keyAt(middle)) ?? 0) < integer) low = middle + 1;
    else high = middle;
  }
  return low;
}

function rehash(dictionary: Collection): void {
  const small = dictionary.fork();
  dictionary.removeRange(0, dictionary.size);
  dictionary.layout = Layout.Hashed;
  forEachName(small, (name, value) => {
    dictionary.set(hashedKey(name), value);
  });
}
