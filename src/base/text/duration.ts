/** Parses and formats durations and whole numbers. */
import { usageError } from '../errors/user-error.js';
import { quoted } from '../errors/wrong-value.js';
import { wholeOf } from './numbers.js';

const DAY_MS = 86_400_000;

/** From the longest to the shortest, which is their order in a duration. */
const UNITS: readonly (readonly [names: string, ms: number])[] = [
  ['d|days?', DAY_MS],
  ['h|hrs?|hours?', 3_600_000],
  ['m|mins?|minutes?', 60_000],
  ['s|secs?|seconds?', 1000],
  ['ms|msecs?|milliseconds?', 1],
];
const AMOUNT = String.raw`(\d{1,30}(?:\.\d{1,30})?|\.\d{1,30})`;
const BARE = new RegExp(`^${AMOUNT}$`);
const DURATION = new RegExp(
  `^${UNITS.map(([names]) => `(?:${AMOUNT}\\s?(?:${names})\\s?)?`).join('')}$`,
  'i',
);

/** Ten years: more than anyone needs, and still an exact number. */
const DURATION_MS_MAX = 3650 * DAY_MS;

/** A timer of Node.js fires at once if it is set to 2^31 ms or more. */
export const WAIT_MS_MAX = 24 * DAY_MS;

/** Milliseconds, from `0`, `500ms`, `1.5M`, `1m30s` or `2 days`; NaN for other text. `bareMs`: the unit of a plain number. */
export function durationOf(text: string, bareMs = 1000): number {
  const trimmed = text.trim();
  if (BARE.test(trimmed)) return Number(trimmed) * bareMs;
  const amounts = trimmed === '' ? null : DURATION.exec(trimmed);
  if (amounts === null) return Number.NaN;
  const ms = UNITS.reduce((sum, [, unitMs], at) => sum + Number(amounts[at + 1] ?? 0) * unitMs, 0);
  // In floating point, 1.001 s are not quite 1001 ms.
  return Number(ms.toPrecision(15));
}

/** Like `durationOf`, but throws a usage error unless it is at least a millisecond. A plain number means seconds. */
export function parseDuration(text: string): number {
  const ms = Math.round(durationOf(text));
  if (ms >= 1 && ms <= DURATION_MS_MAX) return ms;
  const problem =
    ms > DURATION_MS_MAX ? `longer than the maximum of ${DURATION_MS_MAX / DAY_MS} days` : 'not a duration';
  throw usageError('BAD_DURATION', `${quoted(text)} is ${problem}.`, 'Examples: 500ms, 10s, 2m, 1h.');
}

/** In seconds if that needs no fraction, else in milliseconds. */
export function formatDuration(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

/** For sentences: `500 ms`, `2.7 s` or `10 s`. */
export function durationText(ms: number): string {
  return ms < 1000 ? `${Math.round(ms)} ms` : `${Number((ms / 1000).toFixed(1))} s`;
}

/** For example `3s`, `5m12s`, `2h03m` or `4d07h`. */
export function formatUptime(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  const two = (value: number): string => String(value).padStart(2, '0');
  if (minutes === 0) return `${seconds}s`;
  if (hours === 0) return `${minutes}m${two(seconds % 60)}s`;
  return hours < 24 ? `${hours}h${two(minutes % 60)}m` : `${Math.floor(hours / 24)}d${two(hours % 24)}h`;
}

/** Parses a whole number within bounds; `read` may accept units. Throws a usage error for anything else. */
export function parseWhole(
  text: string,
  least: number,
  most: number,
  read: (text: string) => number = wholeOf,
): number {
  const value = read(text);
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  throw usageError('BAD_NUMBER', `${quoted(text)} is not a whole number from ${least} to ${most}.`);
}

/** A time since the start: a duration, or 0. */
export function parseMoment(text: string): number {
  return durationOf(text) === 0 ? 0 : parseDuration(text);
}
