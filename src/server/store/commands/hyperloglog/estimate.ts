/**
 * Estimates a cardinality from registers, with the improved estimator of Otmar Ertl ("New cardinality estimation algorithms for
 * HyperLogLog sketches", 2017). It uses only operations that IEEE 754 rounds exactly, so every platform gets the count of Redis.
 */
import { type Integer, narrow } from '../integers.js';
import { REGISTER_COUNT } from './sparse.js';

/** One more than the bits of a hash that do not choose the register. */
export const RANK_MAX = 51;
/** 1 / (2 ln 2). */
const ALPHA = 0.7213475204444817;
/** What Redis answers for registers that no elements can produce. */
const OVERFLOW = -(2n ** 63n);
/** A register has 6 bits. */
export const HISTOGRAM_SIZE = 64;

/** Neighbouring registers often have the same value. With a histogram for each byte of a word, a step need not wait for the one before. */
const counts = new Int32Array(4 * HISTOGRAM_SIZE);

export function estimate(registers: Uint8Array): Integer {
  const words = new Int32Array(registers.buffer, registers.byteOffset, REGISTER_COUNT / 4);
  counts.fill(0);
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] as number;
    (counts[word & 63] as number) += 1;
    (counts[HISTOGRAM_SIZE + ((word >> 8) & 63)] as number) += 1;
    (counts[2 * HISTOGRAM_SIZE + ((word >> 16) & 63)] as number) += 1;
    (counts[3 * HISTOGRAM_SIZE + (word >> 24)] as number) += 1;
  }
  for (let at = HISTOGRAM_SIZE; at < counts.length; at += 1)
    (counts[at % HISTOGRAM_SIZE] as number) += counts[at] as number;
  return estimateFrom(counts);
}

/** `histogram` has the number of registers with each value. */
export function estimateFrom(histogram: ArrayLike<number>): Integer {
  const size = REGISTER_COUNT;
  let sum = size * tau((size - (histogram[RANK_MAX] ?? 0)) / size);
  for (let rank = RANK_MAX - 1; rank >= 1; rank -= 1) sum = (sum + (histogram[rank] ?? 0)) * 0.5;
  sum += size * sigma((histogram[0] ?? 0) / size);
  const count = Math.round((ALPHA * size * size) / sum);
  return count < 2 ** 63 ? narrow(BigInt(count)) : OVERFLOW;
}

/** The correction for the share of registers that are empty. */
function sigma(share: number): number {
  if (share === 1) return Number.POSITIVE_INFINITY;
  let sum = share;
  for (let power = share * share, weight = 1; ; power *= power, weight *= 2) {
    const next = sum + power * weight;
    if (next === sum) return sum;
    sum = next;
  }
}

/** The correction for the share of registers that are not saturated. */
function tau(share: number): number {
  if (share === 0 || share === 1) return 0;
  let sum = 1 - share;
  for (let root = Math.sqrt(share), weight = 0.5; ; root = Math.sqrt(root), weight /= 2) {
    const next = sum - (1 - root) * (1 - root) * weight;
    if (next === sum) return sum / 3;
    sum = next;
  }
}
