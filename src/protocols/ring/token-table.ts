/**
 * The tokens of a ring in ascending order with their owners, and a fast search for the token that covers a
 * hash. Immutable.
 *
 * Several owners may claim the same token. All claims are stored next to each other, in the order of the
 * owners. The first one gets the token, because a search stops at the first of several equal tokens. The
 * result therefore does not depend on the order in which nodes were added, and if the first owner is removed,
 * the next claim takes its place.
 */
import { sortByToken } from './sort-tokens.js';

const TOKEN_BITS = 32;
/** Longer runs of tokens in a bucket are searched with a binary search. */
const SCAN_TOKENS_MAX = 8;
/** More buckets than this would cost more memory than they save time. */
const BUCKET_BITS_MAX = 24;

/** Uses 4 bytes per token, 4 per owner, and 4 per bucket, with one bucket for every one to two tokens. */
export class TokenTable {
  /** `buckets[b]` is the position of the first token at or after `b << shift`. */
  private readonly buckets: Uint32Array;
  private readonly shift: number;

  /** `tokens` must be sorted, equal ones by owner. Both arrays have the same length and must not change. */
  constructor(
    readonly tokens: Uint32Array,
    readonly owners: Uint32Array,
  ) {
    const bits = Math.min(BUCKET_BITS_MAX, Math.max(1, Math.floor(Math.log2(tokens.length + 1))));
    this.shift = TOKEN_BITS - bits;
    this.buckets = bucketStarts(tokens, bits);
  }

  get length(): number {
    return this.tokens.length;
  }

  get bytes(): number {
    return this.tokens.byteLength + this.owners.byteLength + this.buckets.byteLength;
  }

  /** The position of the token that covers the hash: the first at or after it, or else the lowest. */
  positionOf(hash: number): number {
    const position = this.firstFrom(hash);
    return position === this.tokens.length ? 0 : position;
  }

  /** The position of the first token at or after the hash, or `length` if the hash is above all tokens. */
  firstFrom(hash: number): number {
    const { tokens, buckets } = this;
    const bucket = hash >>> this.shift;
    let position = buckets[bucket] ?? 0;
    let end = buckets[bucket + 1] ?? 0;
    while (end - position > SCAN_TOKENS_MAX) {
      const middle = (position + end) >>> 1;
      if ((tokens[middle] ?? 0) < hash) position = middle + 1;
      else end = middle;
    }
    while (position < end && (tokens[position] ?? 0) < hash) position += 1;
    return position;
  }
}

/** Counts instead of searching, which avoids branches that the processor would often mispredict. */
function bucketStarts(tokens: Uint32Array, bits: number): Uint32Array {
  const starts = new Uint32Array(2 ** bits + 1);
  const shift = TOKEN_BITS - bits;
  for (let position = 0; position < tokens.length; position += 1) {
    const following = ((tokens[position] ?? 0) >>> shift) + 1;
    starts[following] = (starts[following] ?? 0) + 1;
  }
  let start = 0;
  for (let bucket = 1; bucket < starts.length; bucket += 1) {
    start += starts[bucket] ?? 0;
    starts[bucket] = start;
  }
  return starts;
}

/** Builds a table from scratch. `tokensOf[owner]` has the tokens of an owner, in any order. */
export function buildTable(tokensOf: readonly Uint32Array[]): TokenTable {
  const count = tokensOf.reduce((sum, tokens) => sum + tokens.length, 0);
  const tokens = new Uint32Array(count);
  const owners = new Uint32Array(count);
  let at = 0;
  tokensOf.forEach((own, owner) => {
    tokens.set(own, at);
    owners.fill(owner, at, at + own.length);
    at += own.length;
  });
  // The tokens are in the order of their owners here, and the sort is stable.
  const sorted = sortByToken(tokens, owners);
  return new TokenTable(sorted.tokens, sorted.owners);
}

/** Merges two tables without common owners. `renumbered` has the new, ascending numbers for `table`. */
export function mergeTables(table: TokenTable, renumbered: Uint32Array, other: TokenTable): TokenTable {
  const tokens = new Uint32Array(table.length + other.length);
  const owners = new Uint32Array(table.length + other.length);
  const { tokens: oldTokens, owners: oldOwners } = table;
  let from = 0;
  let at = 0;
  for (let next = 0; next <= other.length; next += 1) {
    const end = next === other.length ? table.length : claimsBefore(table, renumbered, other, next, from);
    tokens.set(oldTokens.subarray(from, end), at);
    for (; from < end; from += 1, at += 1) owners[at] = renumbered[oldOwners[from] ?? 0] ?? 0;
    if (next === other.length) break;
    tokens[at] = other.tokens[next] ?? 0;
    owners[at] = other.owners[next] ?? 0;
    at += 1;
  }
  return new TokenTable(tokens, owners);
}

/** The number of claims in `table` that precede claim `next` of `other`; at least `from`. */
function claimsBefore(
  table: TokenTable,
  renumbered: Uint32Array,
  other: TokenTable,
  next: number,
  from: number,
): number {
  const token = other.tokens[next] ?? 0;
  const owner = other.owners[next] ?? 0;
  const { tokens, owners, length } = table;
  let position = Math.max(from, table.firstFrom(token));
  while (position < length && tokens[position] === token) {
    if ((renumbered[owners[position] ?? 0] ?? 0) > owner) break;
    position += 1;
  }
  return position;
}

/** Marks an owner that is being removed. */
export const REMOVED = 0xffffffff;

/** Returns `table` without the owners that `renumbered` maps to `REMOVED`, and renumbers the others. */
export function dropOwners(table: TokenTable, renumbered: Uint32Array): TokenTable {
  const tokens = new Uint32Array(table.length);
  const owners = new Uint32Array(table.length);
  let count = 0;
  for (let at = 0; at < table.length; at += 1) {
    const owner = renumbered[table.owners[at] ?? 0] ?? REMOVED;
    if (owner === REMOVED) continue;
    tokens[count] = table.tokens[at] ?? 0;
    owners[count] = owner;
    count += 1;
  }
  return new TokenTable(tokens.slice(0, count), owners.slice(0, count));
}
