import assert from 'node:assert/strict';
import { Cluster } from 'ioredis';
import { keysOf, runRounds } from '../rounds.js';
import { address, security } from '../support.js';
import { Ledger } from './ledger.js';

const scripts = { read: { numberOfKeys: 1, lua: "return redis.call('get', KEYS[1])" } };
const connect = () =>
  new Cluster([address], { scripts, slotsRefreshTimeout: 10_000, redisOptions: security }).on(
    'error',
    () => {},
  );
const cluster = connect();
const ledger = new Ledger('ioredis');

async function round(value) {
  await ledger.write(cluster, value);
  for (const key of keysOf('ioredis')) {
    const replies = await cluster.multi().set(key, value).read(key).exec();
    for (const [error] of replies) if (error) throw error;
    assert.deepEqual([replies[1][1], await cluster.get(key)], [value, value]);
  }
}

await runRounds(round, async () => {
  const fresh = connect();
  await fresh.ping();
  const streams = fresh.nodes('master').map((node) => node.scanStream({ match: 'ioredis:*' }).toArray());
  return {
    masters: streams.length,
    keys: (await Promise.all(streams)).flat(2).sort(),
    lost: await ledger.lost(fresh),
  };
});
