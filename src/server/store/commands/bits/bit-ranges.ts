/** BITCOUNT and BITPOS, which examine a range of bytes or bits. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { SYNTAX_ERROR } from '../../errors.js';
import type { KeyRecord, StringContent } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { integerArgument } from '../arguments.js';
import { wordArgument } from '../elements/pop-arguments.js';
import type { Execution } from '../execution.js';

const BAD_BIT = new ErrorReply('ERR The bit argument must be 1 or 0.');
/** Examined between two pauses. */
const SLICE_BITS = 8 * 16 * 1024;
const ONES_IN_BYTE = Uint8Array.from(
  { length: 256 },
  (_, byte) => byte.toString(2).replaceAll('0', '').length,
);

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
    count += countOnes(bytesOf(string, start, Math.min(start + SLICE_BITS, range.end), 0));
  }
  return count;
}

function countOnes(bytes: Uint8Array): number {
  let count = 0;
  for (let at = 0; at < bytes.length; at += 1) count += ONES_IN_BYTE[bytes[at] as number] as number;
  return count;
}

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
    const bytes = bytesOf(string, start, Math.min(start + SLICE_BITS, range.end), unwanted);
    const at = findOtherByte(bytes, unwanted);
    if (at >= 0) return 8 * ((start >> 3) + at) + Math.clz32((bytes[at] as number) ^ unwanted) - 24;
  }
  // Without an end, the value continues with zeros.
  return bit === 0 && to === undefined && range.start < range.end ? range.end : -1;
}

function findOtherByte(bytes: Uint8Array, unwanted: number): number {
  for (let at = 0; at < bytes.length; at += 1) if (bytes[at] !== unwanted) return at;
  return -1;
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

/** A copy of the bytes that contain a range of bits. Their bits outside it are those of `filler`. */
function bytesOf(string: StringContent, start: number, end: number, filler: number): Uint8Array {
  const bytes = Buffer.from(string.slice(start >> 3, Math.ceil(end / 8)), 'latin1');
  const keep = (at: number, mask: number): void => {
    bytes[at] = ((bytes[at] as number) & mask) | (filler & ~mask);
  };
  keep(0, 255 >> (start & 7));
  keep(bytes.length - 1, 255 << (-end & 7));
  return bytes;
}
