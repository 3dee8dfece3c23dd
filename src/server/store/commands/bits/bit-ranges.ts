/** BITCOUNT and BITPOS, which examine a range of bytes or bits. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { SYNTAX_ERROR } from '../../errors.js';
import type { KeyRecord, StringContent } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { integerArgument } from '../arguments.js';
import { wordArgument } from '../elements/pop-arguments.js';
import type { Execution } from '../execution.js';
import { BLOCK_WORDS, loadSlice, SLICE_BYTES, sliceBytes, sliceWords, WORD_BYTES } from './words.js';

const BAD_BIT = new ErrorReply('ERR The bit argument must be 1 or 0.');
/** Examined between two pauses. A range that begins within a byte needs room for one more. */
const SLICE_BITS = 8 * (SLICE_BYTES - 1);

/** Positions of bits; `end` is excluded. */
interface BitRange {
  readonly start: number;
  readonly end: number;
}

export function* bitcount(
  execution: Execution,
  [, key = '', ...options]: readonly BinaryString[],
): LongTask<Reply> {
  const record = execution.findString(key);
  if (record === null) return 0;
  if (options.length === 1 || options.length > 3) return SYNTAX_ERROR;
  const [from = '0', to = '-1', unit] = options;
  const first = integerArgument(from);
  const last = integerArgument(to);
  if (last < first && first < 0) return 0;
  const range = bitRange(record, first, last, bitsOfUnit(unit));
  const { string } = record;
  let count = 0;
  for (let { start } = range; start < range.end; start += SLICE_BITS) {
    if (start > range.start) yield;
    count += countOnes(loadBits(string, start, Math.min(start + SLICE_BITS, range.end), 0));
  }
  return count;
}

/**
 * Adds up the words of the slice in 32 columns, as a circuit of full adders would (Harley and Seal). `ones`, `twos` and `fours` are the
 * digits of each column's sum, so only the carry of a whole block has to be counted.
 */
function countOnes(wordCount: number): number {
  let ones = 0;
  let twos = 0;
  let fours = 0;
  let eights = 0;
  for (let block = 0; block < wordCount; block += BLOCK_WORDS) {
    const a = sliceWords[block] as number;
    const b = sliceWords[block + 1] as number;
    const c = sliceWords[block + 2] as number;
    const d = sliceWords[block + 3] as number;
    const e = sliceWords[block + 4] as number;
    const f = sliceWords[block + 5] as number;
    const g = sliceWords[block + 6] as number;
    const h = sliceWords[block + 7] as number;
    const ab = carryOf(ones, a, b);
    ones ^= a ^ b;
    const cd = carryOf(ones, c, d);
    ones ^= c ^ d;
    const ef = carryOf(ones, e, f);
    ones ^= e ^ f;
    const gh = carryOf(ones, g, h);
    ones ^= g ^ h;
    const abcd = carryOf(twos, ab, cd);
    twos ^= ab ^ cd;
    const efgh = carryOf(twos, ef, gh);
    twos ^= ef ^ gh;
    eights += onesIn(carryOf(fours, abcd, efgh));
    fours ^= abcd ^ efgh;
  }
  return 8 * eights + 4 * onesIn(fours) + 2 * onesIn(twos) + onesIn(ones);
}

/** The bits that are set in at least two of the words. */
const carryOf = (first: number, second: number, third: number): number =>
  (first & second) | ((first ^ second) & third);

const onesIn = (word: number): number => {
  const pairs = (word - ((word >>> 1) & 0x55555555)) | 0;
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
};

export function* bitpos(
  execution: Execution,
  [, key = '', text, ...options]: readonly BinaryString[],
): LongTask<Reply> {
  const bit = integerArgument(text);
  if (bit !== 0 && bit !== 1) return BAD_BIT;
  const record = execution.findString(key);
  if (record === null) return bit === 1 ? -1 : 0;
  if (options.length > 3) return SYNTAX_ERROR;
  const [from = '0', to, unit] = options;
  const first = integerArgument(from);
  const unitBits = bitsOfUnit(unit);
  const range = bitRange(record, first, integerArgument(to ?? '-1'), unitBits);
  const unwanted = bit === 1 ? 0 : 255;
  const { string } = record;
  for (let { start } = range; start < range.end; start += SLICE_BITS) {
    if (start > range.start) yield;
    const wordCount = loadBits(string, start, Math.min(start + SLICE_BITS, range.end), unwanted);
    const at = findOtherByte(wordCount, unwanted);
    if (at >= 0) return 8 * ((start >> 3) + at) + Math.clz32((sliceBytes[at] as number) ^ unwanted) - 24;
  }
  // Without an end, the value continues with zeros.
  return bit === 0 && to === undefined && range.start < range.end ? range.end : -1;
}

/** The first position in the slice that does not hold `unwanted`, which is 0 or 255; or -1. */
function findOtherByte(wordCount: number, unwanted: number): number {
  const unwantedWord = unwanted === 0 ? 0 : -1;
  let word = 0;
  while (word < wordCount && sliceWords[word] === unwantedWord) word += 1;
  if (word === wordCount) return -1;
  let at = word * WORD_BYTES;
  while (sliceBytes[at] === unwanted) at += 1;
  return at;
}

function bitsOfUnit(unit: BinaryString = 'BYTE'): number {
  return wordArgument(unit, ['BIT', 'BYTE']) === 'BIT' ? 1 : 8;
}

/** Negative positions count from the end and are limited to the start. */
function bitRange({ valueLength }: KeyRecord, first: number, last: number, unitBits: number): BitRange {
  const length = (8 * valueLength) / unitBits;
  const position = (index: number): number => Math.max(0, index < 0 ? length + index : index);
  return { start: position(first) * unitBits, end: Math.min(position(last) + 1, length) * unitBits };
}

/** Like `loadSlice`, for the bytes that contain a range of bits. Their bits outside it become those of `filler`. */
function loadBits(string: StringContent, start: number, end: number, filler: number): number {
  const first = start >> 3;
  const last = (end - 1) >> 3;
  const wordCount = loadSlice(string, first, last + 1, filler);
  keepBits(0, 255 >> (start & 7), filler);
  keepBits(last - first, 255 << (-end & 7), filler);
  return wordCount;
}

function keepBits(at: number, mask: number, filler: number): void {
  sliceBytes[at] = ((sliceBytes[at] as number) & mask) | (filler & ~mask);
}
