/** The time at which the guard kills a command whose lease was not renewed. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { deadlineIn, msUntil } from '../../../src/base/process/deadline.js';

const LEASE_MS = 3_600_000;

test.each([
  ['counts a sleep', true, 2 * LEASE_MS, false],
  ['of a local cluster ignores a sleep', false, 2 * LEASE_MS, true],
  ['is not put off by a wall clock that is set back', true, -LEASE_MS, true],
])('a deadline %s', (_, countsSleep, stepMs, isAhead) => {
  const deadline = deadlineIn(() => LEASE_MS, countsSleep);
  const wallClock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + stepMs);
  onTestFinished(() => wallClock.mockRestore());
  expect(msUntil(deadline) > 0).toBe(isAhead);
  expect(msUntil(deadline)).toBeLessThanOrEqual(LEASE_MS);
});
