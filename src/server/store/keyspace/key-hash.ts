/**
 * The hash that orders keys. It must be the same on every replica and never change: SCAN cursors depend on
 * it.
 */

/** Hashes are below 2^31, so the runtime stores them without boxing. */
export const HASH_BITS = 31;
export const HASH_LIMIT = 2 ** HASH_BITS;

const SEED = 0x2f0b4c47;
const MULTIPLIER = 0x5bd1e995;

/** The hash of `length` bytes from `start` on: 0 to 2^31 - 1. */
export function hashBytes(bytes: Uint8Array, start: number, length: number): number {
  let hash = length ^ SEED;
  const end = start + length;
  for (let at = start; at < end; at += 1) hash = mix(hash, bytes[at] as number);
  return finalize(hash);
}

/** The same hash for a binary string. */
export function hashText(text: string): number {
  let hash = text.length ^ SEED;
  for (let at = 0; at < text.length; at += 1) hash = mix(hash, text.charCodeAt(at));
  return finalize(hash);
}

function mix(hash: number, byte: number): number {
  const product = Math.imul(hash ^ byte, MULTIPLIER);
  return product ^ (product >>> 15);
}

/** The finalizer of MurmurHash3: the upper bits choose the bucket, so every bit must reach them. */
function finalize(mixed: number): number {
  let hash = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 1;
}
