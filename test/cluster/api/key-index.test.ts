import { expect, test } from 'vitest';
import { compareNaturally } from '../../../src/base/text/natural-order.js';
import { KeyIndex } from '../../../src/cluster/api/key-index.js';

function listed(index: KeyIndex, prefix: string): readonly string[] {
  return index.children(prefix).map((one) => (typeof one === 'string' ? one : `${one.prefix} ${one.count}`));
}

async function* pages(...all: readonly string[][]): AsyncIterable<string[]> {
  yield* all;
}

test('numbers of any length compare by their value, and a name comes before those that it begins', () => {
  const long = '9'.repeat(30);
  const names = [
    '',
    '-',
    '0',
    '00',
    '0x',
    '1',
    '01',
    '1:',
    '1a2',
    '1a10',
    '2',
    '009',
    '10',
    `${long}1`,
    `${long}2`,
    'a',
  ];
  for (const [at, one] of names.entries())
    expect(
      names.map((other) => Math.sign(compareNaturally(one, other))),
      one,
    ).toEqual(names.map((_, to) => Math.sign(at - to)));
});

test('it groups and counts each key once, and stays sorted while it grows', () => {
  const index = new KeyIndex();
  for (const key of ['a:b:10', 'a:b:2', 'z:only', 'a:b:2']) index.add(key);
  expect([listed(index, ''), listed(index, 'a:b:')]).toEqual([
    ['a:b: 2', 'z:only'],
    ['a:b:2', 'a:b:10'],
  ]);
  for (const key of ['a:b:9', 'a:b:', 'a::', 'a', '', 'a:b:']) index.add(key);
  expect(listed(index, '')).toEqual(['', 'a', 'a: 5', 'z:only']);
  expect(listed(index, 'a:')).toEqual(['a::', 'a:b: 4']);
  expect(listed(index, 'a:b:')).toEqual(['a:b:', 'a:b:2', 'a:b:9', 'a:b:10']);
  expect(listed(index, 'a:b:1')).toEqual(['a:b:10']);
});

test('beyond its bound it counts what is missing, and still takes a key of another kind', async () => {
  const index = new KeyIndex(':', 400_000);
  await index.fill(
    pages(
      Array.from({ length: 5000 }, (_, at) => `product:${at}`),
      ['promo:xmas'],
    ),
  );
  expect(listed(index, 'pro')).toEqual(['product: 5000', 'promo:xmas']);
  expect(index.missing).toBeGreaterThan(2000);
  expect(index.children('product:')).toHaveLength(5000 - index.missing);
  expect(index).toMatchObject({ isComplete: true, sharedPrefix: 'pro', count: 5001 });
});

test('a scan that is cut short leaves it incomplete', async () => {
  const index = new KeyIndex();
  await index.fill(pages(['a'], ['b']), AbortSignal.abort());
  expect(index).toMatchObject({ isComplete: false, count: 1 });
});

test('a removal corrects the counts, and leaves no empty branch', () => {
  const index = new KeyIndex();
  for (const key of ['a:b:', 'a:b:1', 'a:c', 'z']) index.add(key);
  index.remove('a:b:', false);
  index.remove('a:c', false);
  expect(listed(index, '')).toEqual(['a: 1', 'z']);
  index.remove('a:b:', true);
  expect([listed(index, ''), index.count]).toEqual([['z'], 1]);
});
