/** Real nodes keep their leader while they remove very many fields. */
import { expect, test } from 'vitest';
import { EndpointCluster } from '../cluster/endpoint/endpoint-cluster.js';

test('a million fields that expire at one instant cause no election', { timeout: 600_000 }, async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--endpoint');
  const { redis } = await cluster.connect();
  const atMs = Date.now() + 3_600_000;
  await redis.hset('hash', 'kept', 'v');
  for (let batch = 0; batch < 1000; batch += 1) {
    const pairs = Array.from({ length: 1000 }, (_, at) => [`${batch}.${at}`, 'v']);
    await redis.call('HSETEX', 'hash', 'PXAT', atMs, 'FIELDS', pairs.length, ...pairs.flat());
  }
  const { term } = await cluster.json('status');
  await cluster.json('fault', 'clock', 'all', '+1h');
  expect(await redis.hkeys('hash')).toEqual(['kept']);
  await expect.poll(() => redis.info('keyspace'), { timeout: 300_000 }).not.toContain('subexpiry');
  expect(await cluster.json('status')).toMatchObject({ term });
});
