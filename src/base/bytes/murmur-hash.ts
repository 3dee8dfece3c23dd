/** MurmurHash64A by Austin Appleby, which Redis applies to the elements of a HyperLogLog. */

const MULTIPLIER = 0xc6a4a7935bd1e995n;

/** `text` has one byte in each character. */
export function murmurHash64(text: string, seed: bigint): bigint {
  let hash = seed ^ multiply(BigInt(text.length));
  for (let at = 0; at < text.length; at += 8) {
    const word = BigInt.asUintN(64, (BigInt(halfWordAt(text, at + 4)) << 32n) | BigInt(halfWordAt(text, at)));
    hash = multiply(hash ^ (at + 8 <= text.length ? multiply(fold(multiply(word))) : word));
  }
  return fold(multiply(fold(hash)));
}

function multiply(value: bigint): bigint {
  return BigInt.asUintN(64, value * MULTIPLIER);
}

function fold(value: bigint): bigint {
  return BigInt.asUintN(64, value ^ (value >> 47n));
}

/** Little-endian, with zeros after the end of the text. */
function halfWordAt(text: string, start: number): number {
  let value = 0;
  for (let at = Math.min(start + 4, text.length) - 1; at >= start; at -= 1)
    value = (value << 8) | text.charCodeAt(at);
  return value >>> 0;
}
