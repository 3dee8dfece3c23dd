/** The timer of a watch on a shard; `shards/waits.long.test.ts` has watches on whole nodes. */
import { expect, it } from 'vitest';
import type { Shards } from '../../../../../src/server/replica/contract/engine.js';
import { ShardWatchers } from '../../../../../src/server/replica/services/watch/shard-watchers.js';

it('a watch that is about to time out waits long enough for the clock to advance', () => {
  const timers: (readonly [delayMs: number, action: () => void])[] = [];
  let nowMs = 0;
  const after = (delayMs: number, action: () => void) => {
    timers.push([delayMs, action]);
    return () => {};
  };
  const shards = { all: [{ id: 0, follow: () => ({}) }] } as unknown as Shards;
  const request = {
    scope: { database: 0, text: 'k', isPrefix: false },
    from: null,
    history: null,
    isInitial: false,
  };
  const output = { push: () => {}, isFull: () => false };
  new ShardWatchers(shards, { nowMs: () => nowMs, after }, '', 100).add(request, output, () => {}, 'ALL');
  nowMs = 100 - 1e-13;
  timers[0]?.[1]();
  expect(timers.map(([delayMs]) => delayMs)).toEqual([100, 1]);
});
