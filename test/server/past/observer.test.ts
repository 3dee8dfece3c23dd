/** What `revisions` says has happened to a key. */
import { expect, test } from 'vitest';
import { EVICTION_TIME } from '../../../src/contracts/faults/redis-rule.js';
import type { KeyScope } from '../../../src/contracts/past/past.js';
import { History, NodeFiles } from './histories.js';

/** The rows after the entry that creates `a` and `b`. */
async function rowsOf(requests: readonly string[], scope: KeyScope): Promise<string[]> {
  const history = new History().write('MSET a 1 b 2', ...requests);
  const past = await history.past([await new NodeFiles().follow(history)]);
  const { revisions } = await past.revisions({ ...scope, since: { revision: 1 }, limit: 100 });
  return revisions.map(({ command, database, event, key, keys, within }) =>
    [database, key ?? `(${keys})`, event, ...(command?.words ?? []), ...(within ? ['in', within] : [])].join(
      ' ',
    ),
  );
}

test.each([
  ['APPEND a x', ['0 a changed']],
  ['DEL a', ['0 a deleted']],
  ['PEXPIRE a 0', ['0 a deleted']],
  [`PEXPIREAT a ${EVICTION_TIME}`, ['0 a evicted']],
  ['RENAME a c', ['0 a renamed']],
  ['RENAME b a', ['0 a changed']],
  ['MOVE a 3', ['3 a created', '0 a moved']],
  ['FLUSHDB', ['0 a flushed']],
  ['FLUSHALL', ['0 a flushed']],
  ['SWAPDB 3 0', ['3 a swapped', '0 a swapped']],
  ['SWAPDB 0 0', []],
  ['SWAPDB 1 2', []],
  ['SET b 3', []],
])('%s is named as the cause, also in a transaction and a script', async (command, rows) => {
  for (const [request, ending] of [
    [command, ''],
    [`MULTI + INCR other + ${command} + EXEC`, ' in transaction'],
    [`EVAL redis.call(unpack(ARGV)) 0 ${command}`, ' in script'],
  ] as const)
    expect(await rowsOf([request], { key: 'a' })).toEqual(rows.map((row) => `${row} ${command}${ending}`));
});

test.each(['SET b 3', 'MULTI + FLUSHALL + EXEC'])(
  'an expiry is not blamed on %s, which has moved the clock',
  async (request) => {
    expect((await rowsOf(['PEXPIRE a 10', request], { key: 'a' })).slice(1)).toEqual(['0 a expired']);
  },
);

test('flushes and swaps count the keys that they find in the middle of a transaction', async () => {
  const request =
    'MULTI + SET c 3 + SWAPDB 0 1 + SET d 4 + SWAPDB 0 2 + SET e 5 + FLUSHDB + SET f 6 + FLUSHALL + EXEC';
  const rows = await rowsOf([request], { database: 0, pattern: '[a-f]' });
  expect(rows.filter((row) => !row.includes('created'))).toEqual([
    '0 (3) swapped SWAPDB 0 1 in transaction',
    '0 d swapped SWAPDB 0 2 in transaction',
    '0 e flushed FLUSHDB in transaction',
    '0 f flushed FLUSHALL in transaction',
  ]);
});

test('a flush by the application counts as a write to each of its keys', async () => {
  const history = new History().write('MSET a 1 b 2 c 3', 'FLUSHALL');
  const past = await history.past([await new NodeFiles().follow(history)]);
  expect(await past.otherWrites(1, history.revision, {})).toMatchObject({ count: 3 });
});
