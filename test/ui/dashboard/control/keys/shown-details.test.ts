/** The details beside the keys that are in sight. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { ShownDetails } from '../../../../../src/ui/dashboard/control/keys/shown-details.js';

test.each([
  [['gone'], 'no majority'],
  [[], null],
])('a key fails while %j is in sight, and the failure is %j', async (inSight, failure) => {
  const answer = Promise.withResolvers<never>();
  const send = vi.fn(() => answer.promise);
  const onChange = vi.fn();
  const details = new ShownDetails(send, onChange);
  onTestFinished(() => details.follow([], false));
  details.follow(['gone'], false);
  await expect.poll(() => send.mock.calls.length).toBe(1);
  details.follow(inSight, false);
  answer.reject(new Error('no majority'));
  await expect.poll(() => onChange.mock.calls.length).toBeGreaterThan(0);
  expect(details.failure).toBe(failure);
});
