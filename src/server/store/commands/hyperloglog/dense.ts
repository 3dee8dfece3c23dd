/** Redis's dense encoding of the registers of a HyperLogLog: 6 bits each, the lowest bit first. So 3 bytes hold 4 registers. */
import type { StringContent } from '../../keyspace/key-record.js';
import type { StringDraft } from '../../keyspace/string-draft.js';
import { REGISTER_COUNT } from './sparse.js';

export const HEADER_BYTES = 16;
const REGISTER_BITS = 6;
const REGISTER_MASK = 63;
export const DENSE_BYTES = HEADER_BYTES + (REGISTER_COUNT * REGISTER_BITS) / 8;

/** The counter that is being converted. The spare byte lets its last 3 bytes be read and written as a word. */
const scratch = Buffer.alloc(DENSE_BYTES + 1);
const scratchView = new DataView(scratch.buffer, scratch.byteOffset, scratch.length);

/** Raises each of `registers` to that of a dense counter. It compares 4 at once, as the bytes of a word. */
export function mergeDense(value: StringContent, registers: Uint8Array): void {
  if (typeof value === 'string') scratch.write(value, 'latin1');
  else value.copyOut(0, scratch);
  const target = new DataView(registers.buffer, registers.byteOffset, REGISTER_COUNT);
  for (let at = 0, from = HEADER_BYTES; at < REGISTER_COUNT; at += 4, from += 3) {
    const bits = scratchView.getInt32(from, true);
    const own =
      (bits & 0x3f) | ((bits << 2) & 0x3f00) | ((bits << 4) & 0x3f0000) | ((bits << 6) & 0x3f000000);
    const other = target.getInt32(at, true);
    // A byte keeps the bit above its register unless the other register is greater.
    const kept = ((own | 0x40404040) - other) & 0x40404040;
    const mask = kept - (kept >> REGISTER_BITS);
    target.setInt32(at, (own & mask) | (other & ~mask), true);
  }
}

/** A whole dense counter, with zeros in place of its header. */
export function encodeDense(registers: Uint8Array): string {
  const source = new DataView(registers.buffer, registers.byteOffset, REGISTER_COUNT);
  scratch.fill(0, 0, HEADER_BYTES);
  for (let at = 0, to = HEADER_BYTES; at < REGISTER_COUNT; at += 4, to += 3) {
    const word = source.getInt32(at, true);
    const bits = (word & 0x3f) | ((word >> 2) & 0xfc0) | ((word >> 4) & 0x3f000) | ((word >> 6) & 0xfc0000);
    scratchView.setInt32(to, bits, true);
  }
  return scratch.toString('latin1', 0, DENSE_BYTES);
}

/** Returns whether the register was lower. */
export function raiseInDense(dense: StringDraft, register: number, value: number): boolean {
  const bit = register * REGISTER_BITS;
  const at = HEADER_BYTES + (bit >> 3);
  const old = ((dense.byteAt(at) | (dense.byteAt(at + 1) << 8)) >> (bit & 7)) & REGISTER_MASK;
  if (old >= value) return false;
  const flipped = (old ^ value) << (bit & 7);
  dense.flip(at, flipped);
  if (flipped > 255) dense.flip(at + 1, flipped >> 8);
  return true;
}
