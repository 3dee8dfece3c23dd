/** Scans a cluster with a client that reads from replicas. */
import { ClusterScanCursor, GlideClusterClient, Logger } from '@valkey/valkey-glide';
import { address, numbers, report } from '../support.js';

Logger.init('off');
const options = { addresses: [address], readFrom: 'preferReplica', requestTimeout: 30_000 };
const client = await GlideClusterClient.createClient({
  ...options,
  advancedConfiguration: { connectionTimeout: 30_000 },
});
const keys = numbers(30).map((number) => `session:${number}`);
for (const key of keys) await client.set(key, 'x');
await client.wait(2, 0);

const found = new Set();
for (let cursor = new ClusterScanCursor(); !cursor.isFinished();) {
  const [next, page] = await client.scan(cursor, { count: 4 });
  for (const key of page) found.add(key);
  cursor = next;
}
report({ found: found.size });
