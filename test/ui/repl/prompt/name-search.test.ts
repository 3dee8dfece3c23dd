import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { completedWord } from '../../../../src/ui/repl/prompt/candidates.js';
import { NameSearch } from '../../../../src/ui/repl/prompt/name-search.js';
import { eventually } from '../../../eventually.js';
import { openTestSession } from '../open-test-session.js';

test('Tab adds only what all keys or fields share', async () => {
  const { session, ask } = await openTestSession();
  await ask(`MSET ${Array.from({ length: 2500 }, (_, at) => `product:${at} 1`).join(' ')}`);
  await ask('MSET promo:xmas 1 "ab c" 1 abd 1 "x y:1" 1 "x y:2" 1 café 1 cafè 1 "z\\xff" 1');
  await ask('HSET job failedReason a finishedOn b');
  for (const [line, word] of [
    ['get pro', null],
    ['get prod', 'product:'],
    ['get prom', 'promo:xmas '],
    ['get product:1', null],
    ['get a', 'ab'],
    ['get x', '"x y:'],
    ['get c', 'caf'],
    ['get "z\\xff', '"z\\xff" '],
    ['hget job ', 'f'],
    ['HSET job a 1 fa', 'failedReason '],
    ['HSET job a fa', null],
    ['HDEL job a fi', 'finishedOn '],
    ['HGET abd ', null],
  ] as const) {
    await eventually(async () => {
      const completion = await session.complete(line, line.length);
      expect(completion.notice).toBeUndefined();
      expect(completedWord(line.slice(completion.start), completion), line).toBe(word);
    });
  }
});

test('an unfinished search offers nothing, and goes on for the next Tab', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const pages = new PassThrough({ objectMode: true });
  const search = new NameSearch((index) => index.fill(pages));
  const query = { prefix: 'pro', hash: null };
  pages.write(['product:1', 'product:2']);
  const first = search.find(query);
  await vi.advanceTimersByTimeAsync(1000);
  expect(await first).toMatchObject({
    names: [],
    shared: '',
    notice: expect.stringContaining('Still searching'),
  });
  pages.end(['promo:xmas']);
  await vi.advanceTimersByTimeAsync(1000);
  expect(await search.find(query)).toEqual({ names: ['product:', 'promo:xmas'], shared: 'pro', omitted: 0 });
});
