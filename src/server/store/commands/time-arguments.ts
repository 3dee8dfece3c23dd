/** Parses expiry times, relative or absolute, in seconds or milliseconds. */
import type { BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { invalidExpireTime, NOT_AN_INTEGER } from '../errors.js';
import { INTEGER_MAX, INTEGER_MIN, parseBigInteger } from './integers.js';

/** How to interpret an argument: its unit, and whether it is relative to now or to the epoch. */
export interface TimeUnit {
  readonly inSeconds: boolean;
  readonly fromNow: boolean;
}

/** The units for the options of SET and GETEX. */
export const TIME_OPTIONS: ReadonlyMap<string, TimeUnit> = new Map([
  ['EX', { inSeconds: true, fromNow: true }],
  ['PX', { inSeconds: false, fromNow: true }],
  ['EXAT', { inSeconds: true, fromNow: false }],
  ['PXAT', { inSeconds: false, fromNow: false }],
]);

/**
 * Parses the expiry time of SET, GETEX and similar commands, which must be positive, into milliseconds since
 * the epoch. Times above 2^53 (the year 287396) are rounded to the nearest double. `command` is the lowercase
 * name for the error.
 */
export function positiveExpiry(
  text: BinaryString,
  unit: TimeUnit,
  nowMs: number,
  command: string,
): number | ErrorReply {
  const amount = parseBigInteger(text);
  if (amount === null) return NOT_AN_INTEGER;
  if (amount <= 0n) return invalidExpireTime(command);
  const timeMs = absoluteTime(amount, unit, nowMs);
  return timeMs === null ? invalidExpireTime(command) : Number(timeMs);
}

/** Parses the time of EXPIRE and similar commands, which may be in the past. */
export function anyExpiry(
  text: BinaryString,
  unit: TimeUnit,
  nowMs: number,
  command: string,
): number | ErrorReply {
  const amount = parseBigInteger(text);
  if (amount === null) return NOT_AN_INTEGER;
  const timeMs = absoluteTime(amount, unit, nowMs);
  return timeMs === null ? invalidExpireTime(command) : Number(timeMs);
}

/** Null if an intermediate result exceeds 64 bits. */
function absoluteTime(amount: bigint, unit: TimeUnit, nowMs: number): bigint | null {
  const amountMs = unit.inSeconds ? amount * 1000n : amount;
  const timeMs = unit.fromNow ? amountMs + BigInt(nowMs) : amountMs;
  const tooLarge = amountMs > INTEGER_MAX || timeMs > INTEGER_MAX;
  return tooLarge || amountMs < INTEGER_MIN ? null : timeMs;
}
