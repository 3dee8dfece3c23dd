/** What an iterator has ready is taken at once. */
import { expect, test } from 'vitest';
import { ReadyItems } from '../../../src/cluster/library/ready-items.js';

function readyOf(items: () => AsyncGenerator<number>, takesSeveral = true): ReadyItems<number> {
  const iterator = items();
  return new ReadyItems(() => iterator.next(), takesSeveral);
}

test('it does not wait for a further item, and loses none', async () => {
  const third = Promise.withResolvers<number>();
  const ready = readyOf(async function* () {
    yield* [1, 2];
    yield await third.promise;
  });
  expect(await ready.take()).toEqual([1, 2]);
  third.resolve(3);
  expect([await ready.take(), await ready.take()]).toEqual([[3], []]);
});

test('a failure comes after the items before it', async () => {
  const ready = readyOf(async function* () {
    yield* [1, 2];
    throw new Error('compacted');
  });
  expect(await ready.take()).toEqual([1, 2]);
  await expect(ready.take()).rejects.toThrow('compacted');
});

test('of endless items it takes a bounded number, or only the one that is wanted', async () => {
  let count = 0;
  async function* endless(): AsyncGenerator<number> {
    for (;;) yield ++count;
  }
  expect(await readyOf(endless, false).take()).toEqual([1]);
  expect(count).toBe(1);
  expect(await readyOf(endless).take()).toHaveLength(1000);
});
