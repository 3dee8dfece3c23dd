import { expect, test } from 'vitest';
import { shapeOf } from '../../../../src/contracts/recording/key-shape.js';
import { leavesOtherData } from '../../../../src/verify/explore/judge/lost-update.js';
import { LOSE_REQUEST, testRun } from '../recorded.js';
import { type Body, exploreSuite } from '../simulated-suite.js';

/** Spaces separate the key and its elements. */
function leaving(text: string) {
  const [key = '', ...words] = text.split(' ');
  const copies = words.length === 0 ? [] : [{ database: 0, key, command: ['SET', key, ...words] }];
  return testRun('GET a', { copies, lifetimes: new Map([[key, 'stays']]) });
}

test.each([
  ['a counter', 'k 2', 'k 1', 'k 2', true],
  ['a cache', 'k page', 'k page', 'k page', false],
  ['a key that is gone', 'k 1', 'k', 'k 1', true],
  ['a binary counter', 'k K\x02.', 'k K\x01.', 'k K\x02.', true],
  ['members in another order', 'k a b', 'k b a', 'k a b', false],
  ['a time', 'k 12:00:01.5', 'k 12:00:02.5', 'k 12:00:03.5', false],
  ['a counter beside a time', 'k {"n":2,"at":1001}', 'k {"n":1,"at":1002}', 'k {"n":2,"at":1003}', true],
  [
    'only the time beside a counter',
    'k {"n":2,"at":1001}',
    'k {"n":2,"at":1002}',
    'k {"n":2,"at":1003}',
    false,
  ],
  ['a list of random IDs', 'k x1,x2', 'k y2', 'k z1,z2', true],
  ['as many random IDs', 'k x1,x2', 'k y1,y2', 'k z1,z2', false],
  ['a key with an ID', 'cart:11 2', 'cart:22 1', 'cart:33 2', true],
  ['the same under another ID', 'cart:11 2', 'cart:22 2', 'cart:33 2', false],
])('%s: %s, %s with the fault, and %s again is a lost update: %s', (_, before, struck, after, isLost) => {
  const key = struck.split(' ')[0]!;
  expect(leavesOtherData(leaving(struck), [leaving(before), leaving(after)], key, shapeOf)).toBe(isLost);
});

test('the finding shows where the values differ, even if their summaries do not', async () => {
  const saves: Body = (fault) => {
    const value = `${'x'.repeat(50)} count ${fault ? 1 : 2}`;
    const copies = [{ database: 0, key: 'n', command: ['SET', 'n', value] }];
    return testRun(`GET n = 0; SET n 1; GET n = ${fault ? '0; SET n 1' : '1; SET n 2'}`, {
      copies,
      data: [],
    });
  };
  const { findings } = await exploreSuite([{ saves }], {
    effects: [{ ...LOSE_REQUEST, words: ['stale-read'] }],
  });
  expect(findings).toMatchObject([
    { harm: 'race', changes: [{ withFault: '...xxxxxxxx count 1', withoutFault: '...xxxxxxxx count 2' }] },
  ]);
});
