/** A point in the past on a command line, and the moment that it has led to in JSON. */
import { custom } from '@oclif/core/flags';
import type { OptionFlag } from '@oclif/core/interfaces';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { durationOf, parseDuration } from '../../../base/text/duration.js';
import type { Moment, Point } from '../../../contracts/past/past.js';
import { reading } from '../flags/value-flags.js';
import { DAY_MS, occurrencesOf, shownAt, withOffset } from './local-time.js';

type TimePoint = Extract<Point, { readonly timeMs: number }>;

const TIME_FORMS = 'a time ago (5m), or a time of day or date (14:02, 2026-03-01)';
export const POINT_FORMS = `a revision (1234), ${TIME_FORMS}`;

const DATE = String.raw`(?<year>\d{4})-(?<month>\d\d)-(?<day>\d\d)`;
const TIME = String.raw`(?<hour>[01]?\d|2[0-3]):(?<minute>[0-5]\d)(?::(?<second>[0-5]\d(?:\.\d+)?))?`;
const ZONE = String.raw`(?<zone>Z|[+-](?:[01]\d|2[0-3]):?[0-5]\d)`;
const DATE_AND_TIME = new RegExp(`^${DATE}(?:[T ]${TIME} ?${ZONE}?)?$`, 'i');
const TIME_OF_DAY = new RegExp(`^${TIME}$`);

/** `action` begins the description. */
export function pointFlag(action: string): OptionFlag<Point | undefined> {
  return custom<Point>({ parse: reading((text) => parsePoint(text, Date.now())) })({
    description: `${action}: ${POINT_FORMS}.`,
    helpValue: 'POINT',
  });
}

/** For logs and events, which have no revisions. */
export const sinceFlag = custom<TimePoint>({
  parse: reading((text) => parseSince(text, Date.now())),
  description: `Show only what happened since then: a number of seconds ago (90), ${TIME_FORMS}.`,
  helpValue: 'TIME',
});

/** Scripts rely on two differences from a point: a plain number means seconds, and a date without a time begins in UTC. */
export function parseSince(given: string, nowMs: number): TimePoint {
  const text = given.trim();
  if (TIME_OF_DAY.test(text)) return timeOf(text, nowMs);
  const dateMs = /^\d{4}-/.test(text) ? Date.parse(text) : Number.NaN;
  if (!Number.isNaN(dateMs)) return { timeMs: dateMs };
  const age = text.replace(/ ago$/i, '');
  if (!Number.isNaN(durationOf(age))) return { timeMs: nowMs - parseDuration(age) };
  throw usageError('BAD_DURATION', `${quoted(given)} is not a duration or a time.`, `Give ${TIME_FORMS}.`);
}

/** Times are local unless they name a zone. A time of day means the last time that a clock showed it. Throws a usage error. */
export function parsePoint(given: string, nowMs: number): Point {
  const text = given.trim();
  if (/^\d+$/.test(text) && Number.isSafeInteger(Number(text))) return { revision: Number(text) };
  const agoMs = /[a-z]/i.test(text) ? durationOf(text.replace(/ ago$/i, ''), Number.NaN) : Number.NaN;
  const point = Number.isNaN(agoMs) ? timeOf(text, nowMs) : { timeMs: Math.floor(nowMs - agoMs) };
  if (point.timeMs > 0 && point.timeMs <= nowMs) return point;
  const problem = point.timeMs > nowMs ? 'is in the future' : 'is not a point in the history';
  throw usageError('BAD_POINT', `${quoted(given)} ${problem}.`, `Give ${POINT_FORMS}.`);
}

/** The time is NaN for other text, and for a day that does not exist. */
function timeOf(text: string, nowMs: number): TimePoint {
  const parts = (DATE_AND_TIME.exec(text) ?? TIME_OF_DAY.exec(text))?.groups;
  if (parts === undefined) return { timeMs: Number.NaN };
  const { day, hour, minute = '0', month, second = '0', year, zone } = parts;
  const withinDayMs = 60_000 * (60 * Number(hour ?? 0) + Number(minute)) + Math.round(1000 * Number(second));
  if (year === undefined) return lastTimeOfDay(text, withinDayMs, nowMs);
  const date = `${year}-${month}-${day}`;
  // `Date` takes 30 February for a day in March.
  if (new Date(date).getUTCDate() !== Number(day)) return { timeMs: Number.NaN };
  const offset = zone?.toUpperCase().replace(/(\d\d):?(\d\d)/, '$1:$2');
  // A day has a beginning even where its midnight is skipped.
  if (hour === undefined || offset !== undefined)
    return { timeMs: Date.parse(`${date}T00:00${offset ?? ''}`) + withinDayMs };
  const [first, other] = occurrencesIn(text, Date.parse(date) + withinDayMs);
  return other === undefined || other > nowMs
    ? { timeMs: first }
    : { timeMs: first, reading: twice(text, first, other) };
}

function lastTimeOfDay(text: string, withinDayMs: number, nowMs: number): TimePoint {
  const todayMs = new Date(shownAt(nowMs)).setUTCHours(0, 0, 0, 0) + withinDayMs;
  const isToday = todayMs <= shownAt(nowMs) || occurrencesOf(todayMs).some((timeMs) => timeMs <= nowMs);
  const [first, second = Number.POSITIVE_INFINITY] = occurrencesIn(
    text,
    isToday ? todayMs : todayMs - DAY_MS,
  );
  const timeMs = second <= nowMs ? second : first;
  const readings = [
    ...(isToday ? [] : [`${text} is still to come today, so it means yesterday: ${withOffset(timeMs)}.`]),
    ...(timeMs === first ? [] : [twice(text, second, first)]),
  ];
  return readings.length === 0 ? { timeMs } : { timeMs, reading: readings.join(' ') };
}

/** Throws a usage error if the clocks have skipped that time. */
function occurrencesIn(text: string, shownMs: number): readonly [number, number | undefined] {
  const [first, second] = occurrencesOf(shownMs);
  if (first !== undefined) return [first, second];
  const day = new Date(shownMs).toISOString().slice(0, 10);
  throw usageError(
    'BAD_POINT',
    `${quoted(text)} does not exist on ${day}, because the clocks are set forward over it.`,
    `Give a time before or after that hour, or a time ago (5m).`,
  );
}

function twice(text: string, chosenMs: number, otherMs: number): string {
  const choice = `This uses the ${chosenMs < otherMs ? 'first' : 'second'}, ${withOffset(chosenMs)}.`;
  return `${text} occurred twice, because the clocks were set back. ${choice} For the other, give ${withOffset(otherMs)}.`;
}

/** The time is null before the first write. */
export function momentToJson({ revision, timeMs }: Moment): { revision: number; time: string | null } {
  return { revision, time: timeMs === 0 ? null : new Date(timeMs).toISOString() };
}
