import { expect, it, onTestFinished, vi } from 'vitest';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import { LateMessages } from '../../../src/contracts/faults/late-messages.js';

/** `delivered` lists the delivered messages, with a bar after each batch of due ones. */
function start(bytesMax = 1e6): { readonly late: LateMessages; readonly delivered: string[] } {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const delivered: string[] = [];
  return { late: new LateMessages(processScheduler, bytesMax, () => delivered.push('|')), delivered };
}

it('delivers each message at its time, and messages with the same time in order of arrival', () => {
  const { late, delivered } = start();
  const nowMs = performance.now();
  const add = (afterMs: number, name: string): boolean =>
    late.add(nowMs + afterMs, 1, () => void delivered.push(name));
  for (const [afterMs, name] of [
    [30, 'd'],
    [10, 'a'],
    [20, 'b'],
    [20, 'c'],
  ] as const) {
    add(afterMs, name);
  }
  vi.advanceTimersByTime(9);
  expect(delivered).toEqual([]);
  vi.advanceTimersByTime(11);
  expect(delivered).toEqual(['a', '|', 'b', 'c', '|']);
  vi.advanceTimersByTime(10);
  expect(delivered.at(-2)).toBe('d');
  expect(vi.getTimerCount()).toBe(0);
});

it('drops messages that do not fit, but accepts a single message of any size', () => {
  const { late, delivered } = start(1000);
  const atMs = performance.now() + 10;
  late.add(atMs, 5000, () => void delivered.push('large'));
  late.add(atMs, 1, () => void delivered.push('too much'));
  vi.advanceTimersByTime(10);
  late.add(atMs + 10, 1, () => void delivered.push('after it'));
  vi.advanceTimersByTime(10);
  expect(delivered).toEqual(['large', '|', 'after it', '|']);
});

it('leaves no timer after it is closed, even if a message closes it', () => {
  const { late, delivered } = start();
  const atMs = performance.now() + 10;
  late.add(atMs, 1, () => late.close());
  late.add(atMs, 1, () => void delivered.push('after the end'));
  vi.advanceTimersByTime(10);
  late.add(atMs + 10, 1, () => void delivered.push('after the end'));
  expect([delivered, vi.getTimerCount()]).toEqual([[], 0]);
});
