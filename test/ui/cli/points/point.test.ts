import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { dateTime } from '../../../../src/base/system/date-time.js';
import { parsePoint, parseSince } from '../../../../src/ui/cli/points/point.js';

const local = (day: number, ...time: number[]): number => new Date(2026, 2, day, ...time).getTime();
const NOW_MS = local(10, 15, 30);

describe('a point', () => {
  test('is a revision if it is a plain number', () => {
    expect(parsePoint(' 1234 ', NOW_MS)).toEqual({ revision: 1234 });
    expect(parsePoint('0', NOW_MS)).toEqual({ revision: 0 });
  });

  test.each([
    ['5m', NOW_MS - 300_000],
    ['1h30m', NOW_MS - 5_400_000],
    ['2 minutes ago', NOW_MS - 120_000],
    ['0s', NOW_MS],
    ['14:02', local(10, 14, 2)],
    ['9:05:07.250', local(10, 9, 5, 7, 250)],
    ['2026-03-01', local(1)],
    ['2026-03-01 14:02', local(1, 14, 2)],
    ['2026-03-01T14:02:03.120Z', Date.UTC(2026, 2, 1, 14, 2, 3, 120)],
    ['2026-03-01T14:02+0530', Date.UTC(2026, 2, 1, 8, 32)],
  ])('%s is a time', (text, timeMs) => {
    expect(parsePoint(text, NOW_MS)).toEqual({ timeMs });
  });

  test('that is still to come today says that it means yesterday', () => {
    expect(parsePoint('23:59', NOW_MS)).toEqual({
      timeMs: local(9, 23, 59),
      reading: expect.stringContaining('means yesterday: 2026-03-09T23:59:00'),
    });
  });

  test('may be any time that an answer has printed', () => {
    const nowMs = Date.now();
    for (const timeMs of [nowMs - 1, nowMs - 3 * 86_400_000 - 7])
      expect(parsePoint(dateTime(timeMs), nowMs)).toEqual({ timeMs });
  });

  test.each(['', '1.5', '-5m', '24:00', '14:2', '2026-02-30', '2026-13-01', 'yesterday', '1e3', '99999d'])(
    '%j is refused with the forms that work',
    (text) => {
      expect(() => parsePoint(text, NOW_MS)).toThrow(
        expect.objectContaining({ code: 'BAD_POINT', hint: expect.stringContaining('a time ago (5m)') }),
      );
    },
  );

  test('in the future is refused', () => {
    expect(() => parsePoint('2026-03-11', NOW_MS)).toThrow('is in the future');
  });
});

describe('around a change of daylight saving time', () => {
  /** In New York, 01:00 to 02:00 occurs twice on 1 November 2026, and 02:00 to 03:00 is skipped on 8 March. */
  function inNewYork(text: string, now: string) {
    vi.stubEnv('TZ', 'America/New_York');
    onTestFinished(() => void vi.unstubAllEnvs());
    return parsePoint(text, Date.parse(now));
  }

  test.each([
    ['01:30', '2026-11-01T01:45-04:00', '2026-11-01T01:30-04:00', null],
    ['01:30', '2026-11-01T01:15-05:00', '2026-11-01T01:30-04:00', null],
    ['01:30', '2026-11-01T01:45-05:00', '2026-11-01T01:30-05:00', 'give 2026-11-01T01:30:00-04:00'],
    ['01:30', '2026-11-02T01:00-05:00', '2026-11-01T01:30-05:00', 'yesterday.*twice'],
    ['2026-11-01 01:30', '2026-11-03T12:00Z', '2026-11-01T01:30-04:00', 'give 2026-11-01T01:30:00-05:00'],
    ['2026-11-01T01:30:00-05:00', '2026-11-03T12:00Z', '2026-11-01T01:30-05:00', null],
    ['02:30', '2026-03-08T01:00-05:00', '2026-03-07T02:30-05:00', 'yesterday'],
    ['12:00', '2026-03-08T04:00-04:00', '2026-03-07T12:00-05:00', 'yesterday'],
  ])('%s at %s is %s', (text, now, meant, reading) => {
    expect(inNewYork(text, now)).toEqual({
      timeMs: Date.parse(meant),
      reading: reading === null ? undefined : expect.stringMatching(reading),
    });
  });

  test.each([
    ['02:30', '2026-03-08T04:00-04:00'],
    ['02:30', '2026-03-09T01:00-04:00'],
    ['2026-03-08 02:30', '2026-04-01T12:00Z'],
  ])('%s at %s is refused, because it was skipped', (text, now) => {
    expect(() => inNewYork(text, now)).toThrow('does not exist on 2026-03-08');
  });
});

test('--since of logs and events takes a time of day, and keeps the meanings of numbers and dates', () => {
  const nowMs = new Date(2026, 0, 15, 14, 30).getTime();
  for (const text of ['14:02', '14:02:30', '15:00', '5s', '5m ago'])
    expect(parseSince(text, nowMs), text).toEqual(parsePoint(text, nowMs));
  expect(parseSince('90', nowMs)).toEqual({ timeMs: nowMs - 90_000 });
  for (const text of ['2024-01-01', '2024-01-01T00:00:00Z'])
    expect(parseSince(text, 0)).toEqual({ timeMs: Date.UTC(2024, 0, 1) });
  expect(() => parseSince('25:00', nowMs)).toThrow(expect.objectContaining({ code: 'BAD_DURATION' }));
});
