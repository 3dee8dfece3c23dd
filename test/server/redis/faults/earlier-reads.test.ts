/** The limits of what the effect `stale-read` remembers. */
import { expect, it } from 'vitest';
import { EarlierReads, type KeySnapshot } from '../../../../src/server/redis/faults/earlier-reads.js';
import { Encoding } from '../../../../src/server/store/keyspace/key-record.js';

function snapshot(key: string, value: string): KeySnapshot {
  return { atMs: 0, database: 0, records: new Map([[key, [value, null, Encoding.Raw]]]) };
}

it.each([
  ['keeps many small reads', 2000, (at: number) => `${at}`, true],
  ['forgets the oldest of large reads', 4, (at: number) => `${at}`.repeat(8 * 1024 * 1024), false],
  ['forgets nothing while a client polls', 2000, () => 'same', true],
])('%s', (_, count, valueAt, isKept) => {
  const reads = new EarlierReads();
  reads.add(snapshot('first', 'old'));
  for (let at = 0; at < count; at += 1) reads.add(snapshot('later', valueAt(at)));
  const knows = (key: string): boolean => reads.latestUnlike(snapshot(key, 'new'), false) !== undefined;
  expect([knows('first'), knows('later'), reads.hasForgotten]).toEqual([isKept, true, !isKept]);
});
