/** A point in the past on a command line, and the moment that it has led to in JSON. */
import { custom } from '@oclif/core/flags';
import type { OptionFlag } from '@oclif/core/interfaces';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { durationOf } from '../../../base/text/duration.js';
import type { Moment, Point } from '../../../contracts/past/past.js';
import { reading } from '../flags/value-flags.js';

export const POINT_FORMS = 'a revision (1234), a time ago (5m), or a time of day or date (14:02, 2026-03-01)';

const DATE = String.raw`(?<year>\d{4})-(?<month>\d\d)-(?<day>\d\d)`;
const TIME = String.raw`(?<hour>[01]?\d|2[0-3]):(?<minute>[0-5]\d)(?::(?<second>[0-5]\d(?:\.\d+)?))?`;
const ZONE = String.raw`(?<zone>Z|[+-](?:[01]\d|2[0-3]):?[0-5]\d)`;
const DATE_AND_TIME = new RegExp(`^${DATE}(?:[T ]${TIME} ?${ZONE}?)?$`, 'i');
const TIME_OF_DAY = new RegExp(`^${TIME}$`);

/** `action` begins the description. */
export function pointFlag(action: string, more: object = {}): OptionFlag<Point | undefined> {
  return custom<Point>({ parse: reading((text) => parsePoint(text, Date.now())) })({
    description: `${action}: ${POINT_FORMS}.`,
    helpValue: 'POINT',
    ...more,
  });
}

/** Times are local unless they name a zone. A time of day that is still to come means yesterday's. Throws a usage error. */
export function parsePoint(given: string, nowMs: number): Point {
  const text = given.trim();
  if (/^\d{1,15}$/.test(text)) return { revision: Number(text) };
  const agoMs = /[a-z]/i.test(text) ? durationOf(text.replace(/ ago$/i, ''), Number.NaN) : Number.NaN;
  const timeMs = Math.floor(Number.isNaN(agoMs) ? timeOf(text, nowMs) : nowMs - agoMs);
  if (timeMs > 0 && timeMs <= nowMs) return { timeMs };
  const problem = timeMs > nowMs ? 'is in the future' : 'is not a point in the past';
  throw usageError('BAD_POINT', `${quoted(given)} ${problem}.`, `Give ${POINT_FORMS}.`);
}

/** NaN for other text, and for a day that does not exist. */
function timeOf(text: string, nowMs: number): number {
  const parts = (DATE_AND_TIME.exec(text) ?? TIME_OF_DAY.exec(text))?.groups;
  if (parts === undefined) return Number.NaN;
  const { day, hour = '0', minute = '00', month, second = '0', year, zone = '' } = parts;
  const withinMinuteMs = Math.round(1000 * Number(second));
  if (year === undefined) {
    const date = new Date(nowMs);
    date.setHours(Number(hour), Number(minute), 0, withinMinuteMs);
    return date.getTime() > nowMs ? date.setDate(date.getDate() - 1) : date.getTime();
  }
  // `Date` takes 30 February for a day in March.
  if (new Date(`${year}-${month}-${day}`).getUTCDate() !== Number(day)) return Number.NaN;
  const offset = zone.toUpperCase().replace(/(\d\d):?(\d\d)/, '$1:$2');
  return Date.parse(`${year}-${month}-${day}T${hour.padStart(2, '0')}:${minute}${offset}`) + withinMinuteMs;
}

/** The time is null before the first write. */
export function momentToJson({ revision, timeMs }: Moment): { revision: number; time: string | null } {
  return { revision, time: timeMs === 0 ? null : new Date(timeMs).toISOString() };
}
