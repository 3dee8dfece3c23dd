/** Parses doubles like Redis, which relies on C's `strtod`. */
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { upToZero } from '../errors.js';
import { refuse } from '../refusal.js';
import { parseInteger } from './integers.js';
import { parseLongDouble } from './long-double.js';

const NOT_A_FLOAT = new ErrorReply('ERR value is not a valid float');

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const INFINITE = /^[+-]?inf(?:inity)?$/i;
const HAS_NONZERO_MANTISSA = /^[+-]?(?:0x[0.]*[1-9a-f]|[0.]*[1-9])/i;
const HEXADECIMAL = /^[+-]?0x/i;
const LEADING_SPACE = /^[ \t-\r]+/;
const SMALLEST_NORMAL = 2 ** -1022;

/** Refuses the command unless the whole text is a number that neither overflows nor rounds to zero. */
export function doubleArgument(text: BinaryString = '', error: ErrorReply = NOT_A_FLOAT): number {
  const value = parseDouble(text) ?? refuse(error);
  const isOutOfRange =
    value === 0 ? HAS_NONZERO_MANTISSA.test(text) : !Number.isFinite(value) && !INFINITE.test(text);
  return isOutOfRange ? refuse(error) : value;
}

/** The bound of a range, where Redis accepts more: nothing at all, leading spaces, and overflow. Null if invalid. */
export function parseDoubleBound(text: BinaryString): number | null {
  const bound = upToZero(text);
  return bound === '' ? 0 : (parseDouble(bound) ?? parseDouble(bound.replace(LEADING_SPACE, '')));
}

/** A weight of SORT. Like a bound, it may be empty or begin with spaces, but it must not overflow or underflow. */
export function sortWeight(text: BinaryString, error: ErrorReply): number {
  const weight = upToZero(text);
  const value = weight === '' ? 0 : doubleArgument(weight.replace(LEADING_SPACE, ''), error);
  return value !== 0 && Math.abs(value) < SMALLEST_NORMAL ? refuse(error) : value;
}

function parseDouble(text: BinaryString): number | null {
  const integer = parseInteger(text);
  if (integer !== null) return Number(integer);
  if (DECIMAL.test(text)) return Number(text);
  const sign = text.startsWith('-') ? -1 : 1;
  if (INFINITE.test(text)) return sign * Number.POSITIVE_INFINITY;
  const exact = HEXADECIMAL.test(text) ? parseLongDouble(text) : null;
  if (exact === null || exact === 'infinite') return null;
  // The power alone may be out of range although the product is not.
  const half = exact.exponent >> 1;
  return sign * Math.abs(Number(exact.mantissa)) * 2 ** half * 2 ** (exact.exponent - half);
}
