import { expect, it, onTestFinished, vi } from 'vitest';
import { Idleness, watchIdleness } from '../../../../src/server/node/process/idleness.js';

it('clients count although they came and went between two checks', () => {
  const idleness = new Idleness(0);
  expect(idleness.measure({ connections: 0, connectionsReceived: 0 }, 1000)).toBe(1000);
  expect(idleness.measure({ connections: 0, connectionsReceived: 3 }, 2000)).toBe(0);
  expect(idleness.measure({ connections: 0, connectionsReceived: 3 }, 3000)).toBe(1000);
  expect(idleness.measure({ connections: 1, connectionsReceived: 4 }, 4000)).toBe(0);
  expect(idleness.measure({ connections: 1, connectionsReceived: 4 }, 5000)).toBe(0);
});

it('reports a node without clients after the limit, until the watch is stopped', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const expired = vi.fn();
  const stop = watchIdleness({ connections: 0, connectionsReceived: 0 }, 3000, expired);
  vi.advanceTimersByTime(2999);
  expect(expired).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  stop();
  vi.advanceTimersByTime(5000);
  expect(expired).toHaveBeenCalledOnce();
});
