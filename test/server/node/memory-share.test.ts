import { expect, it, onTestFinished, vi } from 'vitest';
import { asFatal } from '../../../src/server/node/fatal-error.js';
import { memoryShare } from '../../../src/server/node/memory-share.js';

it('the nodes share the memory of their container', () => {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(768 * 2 ** 20);
  onTestFinished(() => limit.mockRestore());
  expect([1, 3, 9].map((nodes) => memoryShare(nodes) / 2 ** 20)).toEqual([320, 64, 16]);
  limit.mockReturnValue(0);
  expect(memoryShare(1) / 2 ** 20).toBeGreaterThan(320);
});

it('a failed allocation is not reported as a bug', () => {
  expect(asFatal(new RangeError('Array buffer allocation failed')).code).toBe('OUT_OF_MEMORY');
});
