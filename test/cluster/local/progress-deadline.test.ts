/** Which movement of a log counts as progress. */
import { expect, it } from 'vitest';
import { ProgressDeadline } from '../../../src/cluster/local/members/progress-deadline.js';

/** The second at which 5 s without progress are over; null if they are not within a minute. */
function overAt(logsAt: (second: number) => readonly [index: number, end: number]): number | null {
  let second = 0;
  const deadline = new ProgressDeadline(5000, () => 1000 * second);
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
