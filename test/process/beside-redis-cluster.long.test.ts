/** A cluster with shards and redirects answers as a real Redis Cluster with the same masters and replicas does. */
import { expect, test } from 'vitest';
import { Dialogue } from './beside-redis-cluster/dialogue.js';
import { hasRedis, NEEDS_REDIS, Twins } from './beside-redis-cluster/twins.js';

test.skipIf(!hasRedis)(
  `the nodes answer as those of Redis Cluster do (${NEEDS_REDIS})`,
  async () => {
    const twins = await Twins.start(6, ['--shards', '2']);
    const master = await Dialogue.open(twins, twins.masterOf('a'));
    expect(await master.differences('SET a 1', 'GET a', 'GET b', 'MGET a b', 'KEYS *')).toEqual([]);
  },
  240_000,
);
