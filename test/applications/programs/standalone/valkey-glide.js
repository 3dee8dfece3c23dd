/** Besides the client that stays, each round connects a new one, which accepts only a server that calls itself a master. */
import assert from 'node:assert/strict';
import { Batch, GlideClient, Logger } from '@valkey/valkey-glide';
import { runRounds } from '../rounds.js';
import { address } from '../support.js';

Logger.init('off');
const connect = () => GlideClient.createClient({ addresses: [address] });
const client = await connect();

async function round(value) {
  const fresh = await connect().catch((error) => {
    assert.doesNotMatch(error.message, /No primary node/);
    throw error;
  });
  try {
    const batch = new Batch(true).set('glide:a', value).set('glide:b', value);
    assert.deepEqual(await client.exec(batch, true), ['OK', 'OK']);
    const values = await fresh.mget(['glide:a', 'glide:b']);
    assert.equal(values[0], values[1]);
  } finally {
    fresh.close();
  }
}

await runRounds(round, async () => ({ role: /role:(\w+)/.exec(await client.info(['replication']))[1] }));
