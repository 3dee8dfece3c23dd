/**
 * Hashes and sets as collections of names with values; the values of a set are empty. A small one has the order that
 * users see in Redis. A large one is sorted by the hashes of its names, so a cursor stays valid whatever changes. As in
 * Redis, it never returns to a small layout. The layouts and their limits are part of the stored format.
 *
 * A hash may have an _appendix_ after its names, for `hashes/field-times.ts`. Its keys are sorted, and greater than that of any name, so
 * a binary search finds them even if the names are in no order.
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

/** The least key of an appendix. No hash of a name begins with such a byte, and no text in UTF-8 has one. */
export const APPENDIX = '\xfd';
/** This bit is added to the layout. */
const WITH_APPENDIX = 128;

export function hasAppendix({ layout }: { readonly layout: number }): boolean {
  return layout >= WITH_APPENDIX;
}

export function isHashed({ layout }: ReadonlyCollection): boolean {
  return (layout & ~WITH_APPENDIX) === Layout.Hashed;
}

export function nameCount(dictionary: ReadonlyCollection): number {
  return hasAppendix(dictionary) ? dictionary.rankOf(APPENDIX) : dictionary.size;
}

export function addAppendix(dictionary: Collection): void {
  let fits = true;
  if (!isHashed(dictionary)) forEachName(dictionary, (name) => (fits = name < APPENDIX));
  if (!fits) rehash(dictionary);
  dictionary.layout |= WITH_APPENDIX;
}

export function removeAppendix(dictionary: Collection): void {
  dictionary.removeRange(nameCount(dictionary), dictionary.size);
  dictionary.layout &= ~WITH_APPENDIX;
}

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
export function findName(dictionary: ReadonlyCollection, name: BinaryString): number {
  if (isHashed(dictionary)) return dictionary.find(hashedKey(name));
  return looksAppended(dictionary, name) ? -1 : dictionary.indexOf(name);
}

function looksAppended(dictionary: ReadonlyCollection, name: BinaryString): boolean {
  return hasAppendix(dictionary) && name >= APPENDIX;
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
  end: number = nameCount(dictionary),
): void {
  const skipped = prefixBytes(dictionary);
  dictionary.forEach(start, end, (key, value, rank) => visit(key.slice(skipped), value, rank));
}

/** Returns whether the name is new. */
export function setName(dictionary: Collection, name: BinaryString, value: BinaryString): boolean {
  if (!isHashed(dictionary)) {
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

function prefixBytes(dictionary: ReadonlyCollection): number {
  return isHashed(dictionary) ? HASH_PREFIX_BYTES : 0;
}

function staysSmall(
  dictionary: Collection,
  name: BinaryString,
  value: BinaryString,
  isNew: boolean,
): boolean {
  if ((isNew && nameCount(dictionary) >= SMALL_SIZE_MAX) || looksAppended(dictionary, name)) return false;
  if (dictionary.layout === Layout.Integers) return parseInteger(name) !== null;
  return name.length <= LISTED_BYTES_MAX && value.length <= LISTED_BYTES_MAX;
}

function rankForNew(dictionary: Collection, name: BinaryString): number {
  if (dictionary.layout !== Layout.Integers) return nameCount(dictionary);
  const integer = parseInteger(name) ?? 0;
  let low = 0;
  for (let high = dictionary.size; low < high;) {
    const middle = (low + high) >> 1;
    if ((parseInteger(dictionary.keyAt(middle)) ?? 0) < integer) low = middle + 1;
    else high = middle;
  }
  return low;
}

function rehash(dictionary: Collection): void {
  const small = dictionary.fork();
  dictionary.removeRange(0, nameCount(dictionary));
  dictionary.layout = Layout.Hashed | (dictionary.layout & WITH_APPENDIX);
  forEachName(small, (name, value) => {
    dictionary.set(hashedKey(name), value);
  });
}
