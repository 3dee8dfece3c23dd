/** Reads keys of all shards, and prefers the replicas in the zone ZONE. */
import { GlideClusterClient, Logger } from '@valkey/valkey-glide';
import { keysOf } from '../rounds.js';
import { address, report, until } from '../support.js';

Logger.init('off');
const client = await GlideClusterClient.createClient({
  addresses: [address],
  readFrom: 'AZAffinity',
  clientAz: process.env.ZONE,
  requestTimeout: 30_000,
  advancedConfiguration: { connectionTimeout: 30_000 },
});
for (const key of keysOf('glide')) {
  await client.set(key, key);
  await until(async () => (await client.get(key)) === key);
}
report({});
