/**
 * The hash slot of a key, as in Redis Cluster: CRC-16 (XMODEM) of the key or its hash tag. `cluster-key-slot` differs from Redis for
 * keys such as `a{}{b}`, and takes three times as long, since binary keys need a Buffer.
 */
import type { BinaryString } from './reply.js';

export const SLOT_COUNT = 16_384;
const POLYNOMIAL = 0x1021;

const remainders = Uint16Array.from({ length: 256 }, (_, byte) => {
  let remainder = byte << 8;
  for (let bit = 0; bit < 8; bit += 1) {
    remainder = (remainder & 0x8000) === 0 ? remainder << 1 : (remainder << 1) ^ POLYNOMIAL;
  }
  return remainder;
});

/** Whether all keys that begin with this text have its slot. */
export function hasHashTag(prefix: BinaryString): boolean {
  return /^[^{]*\{[^}]+\}/.test(prefix);
}

/** 0 to 16383. If there is text between the first `{` and the next `}`, only that is hashed. */
export function keySlot(key: BinaryString): number {
  const open = key.indexOf('{');
  const close = open === -1 ? -1 : key.indexOf('}', open + 1);
  const tagged = close > open + 1;
  const from = tagged ? open + 1 : 0;
  const to = tagged ? close : key.length;
  let crc = 0;
  for (let at = from; at < to; at += 1) {
    crc = ((crc << 8) & 0xffff) ^ (remainders[(crc >> 8) ^ key.charCodeAt(at)] ?? 0);
  }
  return crc % SLOT_COUNT;
}
