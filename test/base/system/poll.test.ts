/** How a wait ends, and which movement of a log counts as progress. */

import { expect, it } from 'vitest';
import { Deadline, poll, pollUntil } from '../../../src/base/system/poll.js';
import { virtualTimeouts } from '../progress/virtual-timeouts.js';

/** The second at which 5 s without progress are over; null if they are not within a minute. */
function overAt(logsAt: (second: number) => readonly [index: number, end: number]): number | null {
  let second = 0;
  const deadline = new Deadline(5000, virtualTimeouts(() => 1000 * second).timeouts);
  for (; second < 60; second += 1) {
    deadline.approach('n4', ...logsAt(second));
    if (deadline.isOver) return second;
  }
  return null;
}

it('a node that only keeps pace with the clients makes no progress', () => {
  expect(overAt((second) => [1000 + 50 * second, 1000 + 50 * second])).toBe(5);
  expect(overAt((second) => [990 + 50 * second, 1000 + 50 * second])).toBe(6);
});

it('a node makes progress while it gets what it lacked at first, or comes closer', () => {
  expect(overAt((second) => [10 * second, 1000 + 50 * second])).toBeNull();
  expect(overAt((second) => [510 * second, 1000 + 500 * second])).toBeNull();
});

it('a poll ends with the first result, even if that is null or false', async () => {
  const results = [undefined, undefined, null, false];
  expect(await poll({ timeoutMs: 0 }, () => results.shift())).toBe(null);
  expect(await poll({ timeoutMs: 0 }, () => results.shift())).toBe(false);
});

it('a condition is checked once even without time, and no more after the deadline', async () => {
  expect(await pollUntil({ timeoutMs: 0 }, () => true)).toBe(true);
  let checks = 0;
  const deadline = new Deadline(3, virtualTimeouts(() => checks).timeouts);
  expect(await pollUntil({ deadline }, () => ++checks > 5)).toBe(false);
  expect(checks).toBe(3);
});

it('a poll rejects once its signal is aborted', async () => {
  const ending = new AbortController();
  const waiting = poll({ timeoutMs: 60_000, signal: ending.signal }, () => void ending.abort());
  await expect(waiting).rejects.toMatchObject({ name: 'AbortError' });
});
