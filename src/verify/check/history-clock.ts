/**
 * Keeps the exact order of the times in a history. Nanoseconds since 1970 have more digits than a JavaScript number, and
 * rounding would make operations overlap that did not. So a time that collides with the one before gets the next higher number.
 */
import { HistoryError } from './history.js';

const TIME_FIELD = /"time"\s*:\s*(-?\d[\d.e+-]*)/gi;
const DECIMAL = /^(-?\d{1,100})(?:\.(\d{1,100}))?(?:e([+-]?\d{1,3}))?$/i;

/** A number holds any 15 digits. */
const EXACT_LENGTH_MAX = 15;

/** The times as they were written, by the number that stands for them; only those that the number does not show. */
export type ExactTimes = ReadonlyMap<number, string>;

export class HistoryClock {
  readonly exactTimes = new Map<number, string>();
  private last = { text: '', rounded: Number.NEGATIVE_INFINITY, time: Number.NEGATIVE_INFINITY };

  /** `rounded`: the time in `line` as `JSON.parse` gives it. Throws `HistoryError` if it is before the last one. */
  advance(rounded: number, line: string): number {
    const { last } = this;
    const text = writtenTime(line) ?? String(rounded);
    if (text === last.text) return last.time;
    const step = rounded === last.rounded ? exactDifference(text, last.text) : rounded - last.rounded;
    if (step === 0) return last.time;
    if (step < 0) {
      throw new HistoryError(
        `Time goes backwards, from ${last.text} to ${text}.`,
        'Take all times from one monotonic clock, and sort the lines by time.',
      );
    }
    const time =
      rounded > last.time ? rounded : last.time + (Math.abs(last.time) * Number.EPSILON || Number.MIN_VALUE);
    if (time !== rounded || (text.length > EXACT_LENGTH_MAX && text !== String(time)))
      this.exactTimes.set(time, text);
    this.last = { text, rounded, time };
    return time;
  }
}

function writtenTime(line: string): string | undefined {
  TIME_FIELD.lastIndex = 0;
  const first = TIME_FIELD.exec(line)?.[1];
  if (first === undefined || !TIME_FIELD.test(line)) return first;
  // Other fields have a "time" too, and only a parser knows which one belongs to the event.
  return String(
    JSON.parse(line.replaceAll(TIME_FIELD, (field, digits) => field.replace(digits, '"$&"'))).time,
  );
}

/** Only its sign is exact. */
function exactDifference(one: string, other: string): number {
  const [left, right] = [decimalOf(one), decimalOf(other)];
  const least = Math.min(left.exponent, right.exponent);
  return Number(
    left.digits * 10n ** BigInt(left.exponent - least) - right.digits * 10n ** BigInt(right.exponent - least),
  );
}

function decimalOf(text: string): { readonly digits: bigint; readonly exponent: number } {
  const [, whole, fraction = '', exponent = 0] = DECIMAL.exec(text) ?? [];
  if (whole === undefined) throw new HistoryError('A "time" has too many digits.', 'Write at most 100.');
  return { digits: BigInt(whole + fraction), exponent: Number(exponent) - fraction.length };
}
