/** Shrinking the schedule under which a command failed. */
import { expect, test } from 'vitest';
import { shrinkSchedule } from '../../../src/verify/chaos/run-chaos.js';

const STEPS = ['delay 5ms', 'heal', 'kill n1', 'pause n2', 'isolate n3', 'start n1'].map((text, atMs) => ({
  atMs,
  words: text.split(' '),
}));

test('keeps faults that fail only together and only at every third try, and the repairs after them', async () => {
  let tries = 0;
  const shrunk = await shrinkSchedule(STEPS, 3, async (steps) => {
    if (!['kill', 'isolate'].every((kind) => steps.some(({ words }) => words[0] === kind))) return false;
    tries += 1;
    return tries % 3 === 0;
  });
  expect(shrunk.map(({ words }) => words[0])).toEqual(['kill', 'isolate', 'start']);
});

test('keeps the way in which unknown outcomes show for as long as a fault is left', async () => {
  const steps = [{ atMs: 0, words: ['like', 'redis'] }, ...STEPS.slice(2, 5)];
  const shrunk = await shrinkSchedule(steps, 1, async (tried) =>
    tried.some(({ words }) => words[0] === 'pause'),
  );
  expect(shrunk.map(({ words }) => words[0])).toEqual(['like', 'pause']);
  expect(await shrinkSchedule(steps, 1, async () => true)).toEqual([]);
});

test('leaves nothing if the command fails anyway', async () => {
  expect(await shrinkSchedule(STEPS, 3, async () => true)).toEqual([]);
});
