import { expect, test } from 'vitest';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { syncWrites } from '../../../src/cluster/transfer/in-place/sync-writes.js';
import { shardOfKey } from '../../../src/contracts/shards/slots.js';

test('each shard gets a barrier of its own', async () => {
  const sent: (readonly string[])[] = [];
  const keys = { send: async (words: readonly string[]) => sent.push(words), close: () => {} };
  const backend = { syncsInBackground: true, sharding: { shards: 5 }, keys: async () => keys };
  await syncWrites(backend as unknown as Backend, { timeoutMs: 1000 });
  expect(sent.map(([name, , lock = '']) => `${name} ${shardOfKey(lock, 5)}`)).toEqual(
    [0, 1, 2, 3, 4].map((shard) => `LOCK ${shard}`),
  );
});
