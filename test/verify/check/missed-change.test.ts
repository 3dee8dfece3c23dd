/** The change that an outdated response misses. */
import { expect, it } from 'vitest';
import type { Operation } from '../../../src/verify/check/history.js';
import { missedChange } from '../../../src/verify/check/missed-change.js';
import { known, violationOf } from './histories.js';

/** What the last operation of an illegal history misses. */
const missedBy = (...history: readonly Operation[]): Operation | null =>
  missedChange(violationOf(...history), history.at(-1)!);

const writes = [1, 2, 3].map((value) => known(`SET k ${value}`, 2 * value, 2 * value + 1, 'OK'));

it('a stale read misses the first write after the value that it returned', () => {
  expect(missedBy(...writes, known('GET k', 10, 11, '1'))).toBe(writes[1]);
  expect(missedBy(...writes, known('GET k', 10, 11, '2'))).toBe(writes[2]);
  expect(missedBy(...writes, known('GET k', 10, 11, null))).toBe(writes[0]);
});

it('a value that was written again is outdated since it was overwritten the last time', () => {
  const again = [known('SET k 1', 10, 11, 'OK'), known('SET k 5', 12, 13, 'OK')];
  expect(missedBy(...writes, ...again, known('GET k', 14, 15, '1'))).toBe(again[1]);
});

it('an update may miss another one', () => {
  const increments = [known('INCR n', 0, 1, 1), known('INCR n', 2, 3, 2)];
  expect(missedBy(...increments, known('INCR n', 4, 5, 2))).toBe(increments[1]);
});

it('a response that was never right misses nothing', () => {
  expect(missedBy(...writes, known('GET k', 10, 11, 'other'))).toBeNull();
});
