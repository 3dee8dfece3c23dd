import { describe, expect, test } from 'vitest';
import { dateTime } from '../../../../src/base/system/date-time.js';
import { parsePoint } from '../../../../src/ui/cli/past/point.js';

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
    ['23:59', local(9, 23, 59)],
    ['2026-03-01', local(1)],
    ['2026-03-01 14:02', local(1, 14, 2)],
    ['2026-03-01T14:02:03.120Z', Date.UTC(2026, 2, 1, 14, 2, 3, 120)],
    ['2026-03-01T14:02+0530', Date.UTC(2026, 2, 1, 8, 32)],
  ])('%s is a time', (text, timeMs) => {
    expect(parsePoint(text, NOW_MS)).toEqual({ timeMs });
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
