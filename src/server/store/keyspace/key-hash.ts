/**
 * The hash that orders keys. It must be the same on every replica and never change: SCAN cursors depend on
 * it.
 */

/** Hashes are below 2^31, so the runtime stores them without boxing. */
export const HASH_BITS = 31;
export const HASH_LIMIT = 2 ** HASH_BITS;

const MULTIPLIER = 0x5bd1e995;

/** The hash of `length` bytes from `start` on: 0 to 2^31 - 1. */
export function hashBytes(bytes: Uint8Array, start: number, length: number): number {
  let hash = length ^ 0x2f0b4c47;
  const end = start + length;
  for (let at = start; at < end; at += 1) {
    hash = Math.imul(hash ^ (bytes[at] as number), MULTIPLIER);
    hash ^= hash >>> 15;
  }
  // The finalizer of MurmurHash3: the upper bits choose the bucket, so every bit must reach them.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 1;
}
