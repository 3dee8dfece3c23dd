import assert from 'node:assert/strict';
import { createCluster } from 'redis';
import { keysOf, runRounds } from '../rounds.js';
import { Ledger } from './ledger.js';

const options = {
  rootNodes: [{ url: process.env.REDIS_URL }],
  // By default, commands wait for a failed node, and the client looks for another one only after 5 s.
  defaults: { disableOfflineQueue: true, socket: { tls: process.env.REDIS_URL.startsWith('rediss:') } },
  topologyRefreshOnReconnectionAttemptStrategy: 100,
};
const connect = () =>
  createCluster(options)
    .on('error', () => {})
    .connect();
const cluster = await connect();
const ledger = new Ledger('node-redis');
const read = await cluster.scriptLoad("return redis.call('get', KEYS[1])");

async function round(value) {
  await ledger.write(cluster, value);
  for (const key of keysOf('node-redis')) {
    assert.deepEqual(await cluster.multi().set(key, value).get(key).exec(), ['OK', value]);
    assert.equal(await cluster.evalSha(read, { keys: [key] }), value);
  }
}

await runRounds(round, async () => {
  const fresh = await connect();
  const keys = [];
  for (const master of fresh.masters) {
    const node = await fresh.nodeClient(master);
    for await (const page of node.scanIterator({ MATCH: 'node-redis:*' })) keys.push(...page);
  }
  return { masters: fresh.masters.length, keys: keys.sort(), lost: await ledger.lost(fresh) };
});
