/** One client caches what another one writes. A round ends only when the cache has learned of the write. */
import { createClient } from 'redis';
import { runRounds } from '../rounds.js';
import { until } from '../support.js';

const connect = (options) =>
  createClient({ url: process.env.REDIS_URL, ...options })
    .on('error', () => {})
    .connect();
const writer = await connect({});
const reader = await connect({ RESP: 3, clientSideCache: {} });

async function round(value) {
  await reader.get('cached');
  await writer.set('cached', value);
  await until(async () => (await reader.get('cached')) === value);
}

await runRounds(round, async () => {
  const hits = () => reader.clientSideCache.stats().hitCount;
  const before = hits();
  await reader.get('never written');
  await reader.get('never written');
  return { hits: hits() - before };
});
