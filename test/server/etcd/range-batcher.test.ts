import { expect, test } from 'vitest';
import type { KeyValue } from '../../../src/contracts/etcd/messages.js';
import { RangeBatcher } from '../../../src/server/etcd/reads/range-batcher.js';
import type { RangePages, ReadSource } from '../../../src/server/etcd/reads/range-pages.js';
import { REAL_TIME } from './real-time.js';

test('ranges share a call only within a turn, up to its size, and with the same revision and consistency', async () => {
  const calls: string[] = [];
  const readAll: RangePages['readAll'] = async (ranges, { consistency, revision = 0 }) => {
    calls.push(`${ranges.map(({ key }) => key).join('')} ${consistency} ${revision}`);
    return ranges.map(({ key }) => [{ key } as KeyValue]);
  };
  const batcher = new RangeBatcher({ readAll }, REAL_TIME, 100);
  const read = async (key: string, bytes: number, source: Partial<ReadSource> = {}) =>
    expect(
      await batcher.read({ key, rangeEnd: '' }, bytes, { consistency: 'linearizable', ...source }),
    ).toEqual([{ key }]);
  await Promise.all([
    read('a', 50),
    read('b', 1, { revision: 7 }),
    read('c', 1, { consistency: 'stale' }),
    read('d', 50),
    read('e', 1),
  ]);
  await read('f', 1);
  expect(calls).toEqual([
    'ad linearizable 0',
    'b linearizable 7',
    'c stale 0',
    'e linearizable 0',
    'f linearizable 0',
  ]);
});
