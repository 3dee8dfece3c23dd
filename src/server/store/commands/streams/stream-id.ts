/**
 * The IDs of stream entries, as short binary strings that compare like the IDs: the milliseconds, then the sequence
 * number, each as an `orderedNumber`. This is a stored format.
 */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upToZero } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { type Integer, narrow, parseInteger } from '../integers.js';

export type StreamId = BinaryString;

const INVALID_ID = new ErrorReply('ERR Invalid stream ID specified as stream command argument');
const BAD_START = new ErrorReply('ERR invalid start ID for the interval');
const BAD_END = new ErrorReply('ERR invalid end ID for the interval');

const LENGTH_BASE = 0x80;
/** So many bytes are exact in a double. */
const SAFE_BYTES_MAX = 6;
const PART_MAX = 2n ** 64n - 1n;
const TEXT_LENGTH_MAX = 127;
const UNSIGNED = /^[ \t-\r]*([+-]?)(\d+)$/;

export const FIRST_ID: StreamId = streamId(0, 0);
export const LAST_ID: StreamId = streamId(PART_MAX, PART_MAX);

/** 0x80 plus the number of bytes, then those bytes, big-endian and without leading zeros. */
export function orderedNumber(value: Integer): BinaryString {
  let bytes = '';
  if (typeof value === 'bigint')
    for (let rest = value; rest > 0n; rest >>= 8n) bytes = String.fromCharCode(Number(rest & 255n)) + bytes;
  else
    for (let rest = value; rest > 0; rest = Math.floor(rest / 256))
      bytes = String.fromCharCode(rest & 255) + bytes;
  return String.fromCharCode(LENGTH_BASE + bytes.length) + bytes;
}

export function streamId(milliseconds: Integer, sequence: Integer): StreamId {
  return orderedNumber(milliseconds) + orderedNumber(sequence);
}

export function formatId(id: StreamId): BinaryString {
  return `${numberAt(id, 0)}-${numberAt(id, sequenceOffset(id))}`;
}

export function haveSameTime(one: StreamId, other: StreamId): boolean {
  return one.startsWith(other.slice(0, sequenceOffset(other)));
}

/** Of the milliseconds and of the sequence numbers, each as a signed integer of 64 bits. */
export function differencesBetween(id: StreamId, base: StreamId): readonly Integer[] {
  const subtract = (one: Integer, other: Integer): Integer =>
    typeof one === 'number' && typeof other === 'number'
      ? one - other
      : BigInt.asIntN(64, BigInt(one) - BigInt(other));
  return [
    subtract(numberAt(id, 0), numberAt(base, 0)),
    subtract(numberAt(id, sequenceOffset(id)), numberAt(base, sequenceOffset(base))),
  ];
}

/** Null after the last ID. */
export function nextId(id: StreamId): StreamId | null {
  if (id === LAST_ID) return null;
  const offset = sequenceOffset(id);
  const sequence = numberAt(id, offset);
  if (sequence === PART_MAX) return streamId(BigInt(numberAt(id, 0)) + 1n, 0);
  return id.slice(0, offset) + orderedNumber(typeof sequence === 'bigint' ? sequence + 1n : sequence + 1);
}

/** Parses `milliseconds[-sequence]`. Null if it is invalid. */
export function parseId(argument: BinaryString, missingSequence: Integer = 0): StreamId | null {
  if (argument.length > TEXT_LENGTH_MAX) return null;
  const text = upToZero(argument);
  const dash = text.indexOf('-');
  const milliseconds = parsePart(dash < 0 ? text : text.slice(0, dash));
  const sequence = dash < 0 ? missingSequence : parsePart(text.slice(dash + 1));
  return milliseconds === null || sequence === null ? null : streamId(milliseconds, sequence);
}

export function idArgument(text: BinaryString = ''): StreamId {
  return parseId(text) ?? refuse(INVALID_ID);
}

/** Also accepts `-` and `+`. */
export function boundArgument(text: BinaryString, missingSequence: Integer = 0): StreamId {
  if (text === '-') return FIRST_ID;
  return text === '+' ? LAST_ID : (parseId(text, missingSequence) ?? refuse(INVALID_ID));
}

/** The first ID of a range. A parenthesis excludes the ID after it. */
export function startArgument(text: BinaryString = ''): StreamId {
  if (!text.startsWith('(')) return boundArgument(text);
  return nextId(idArgument(text.slice(1))) ?? refuse(BAD_START);
}

/** Sorts after all IDs of a range, and after no other. */
export function endArgument(text: BinaryString = ''): BinaryString {
  if (!text.startsWith('(')) return justAfter(boundArgument(text, PART_MAX));
  const id = parseId(text.slice(1), PART_MAX) ?? refuse(INVALID_ID);
  return id === FIRST_ID ? refuse(BAD_END) : id;
}

/** Sorts between an ID and the next one. */
export function justAfter(id: StreamId): BinaryString {
  return `${id}\0`;
}

/** Like Redis, which tries C's `strtoull` on what is no canonical integer. */
function parsePart(text: BinaryString): Integer | null {
  const integer = parseInteger(text);
  if (integer !== null) return integer < 0 ? null : integer;
  const [, sign, digits] = UNSIGNED.exec(text) ?? [];
  if (digits === undefined || BigInt(digits) > PART_MAX) return null;
  return narrow(BigInt.asUintN(64, sign === '-' ? -BigInt(digits) : BigInt(digits)));
}

function sequenceOffset(id: StreamId): number {
  return 1 + id.charCodeAt(0) - LENGTH_BASE;
}

function numberAt(id: StreamId, offset: number): Integer {
  const length = id.charCodeAt(offset) - LENGTH_BASE;
  if (length > SAFE_BYTES_MAX) {
    let large = 0n;
    for (let at = 1; at <= length; at += 1) large = (large << 8n) | BigInt(id.charCodeAt(offset + at));
    return large;
  }
  let value = 0;
  for (let at = 1; at <= length; at += 1) value = value * 256 + id.charCodeAt(offset + at);
  return value;
}
