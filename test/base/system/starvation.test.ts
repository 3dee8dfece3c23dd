import { expect, it } from 'vitest';
import { type ThreadSample, usableMsBetween, wasStarved } from '../../../src/base/system/starvation.js';

/** Each thread is given as its state, the time that it has run, and the time that it was queued. */
function sample(atMs: number, text: string) {
  const threads = text.split(', ').map((thread, id): [string, ThreadSample] => {
    const [state = '', ranMs, queuedMs] = thread.split(' ');
    return [`${id}`, { state, ranMs: Number(ranMs), queuedMs: Number(queuedMs) }];
  });
  return { atMs, threads: new Map(threads) };
}

it.each([
  ['has not got the processor', 'R 5 0', 'R 5 0', true],
  ['has got little of it', 'R 5 0', 'S 8 90', true],
  ['has a thread that waits for the disk', 'S 5 0, D 1 0', 'S 5 0, D 1 0', true],
  ['keeps writing to a quick disk', 'S 5 0, D 1 0', 'S 20 0, D 3 0', false],
  ['sleeps', 'S 5 0', 'S 5 0', false],
  ['has only just woken', 'S 5 0', 'R 5 0', false],
  ['is in an endless loop', 'R 5 0', 'R 95 10', false],
  ['was stopped', 'R 5 0, D 1 0', 'T 6 90, D 1 0', false],
])('a process that %s', (_, before, after, isStarved) => {
  expect(wasStarved(sample(0, before), sample(100, after))).toBe(isStarved);
});

it.each([
  ['has not got the processor', 'R 5 0', 'R 5 0', 50, 0],
  ['has got little of it', 'R 5 0, R 1 0', 'R 8 40, R 1 0', 50, 3],
  ['sleeps while a thread of it waits', 'S 5 0, D 1 0', 'S 5 0, D 1 0', 50, 0],
  ['has nothing left to do', 'R 5 0', 'S 8 40', 50, 50],
  ['sleeps, after a stall of the one that looks', 'S 5 0', 'S 5 0', 5000, 100],
])('the usable time of a process that %s', (_, before, after, atMs, usableMs) => {
  expect(usableMsBetween(sample(0, before), sample(atMs, after))).toBe(usableMs);
});
