/** Work that makes progress does not look like a failure, although it cannot be divided into slices. */
import { expect, test } from 'vitest';
import { EndpointCluster } from '../cluster/endpoint/endpoint-cluster.js';

test('reads that hold up the leader for seconds cause no election and no error', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--endpoint');
  const { redis } = await cluster.connect();
  for (let batch = 0; batch < 20; batch += 1) await redis.rpush('list', ...Array(10_000).fill('a'));
  const { term } = await cluster.json('status');
  // The reads of a pipeline are answered in one turn, and each of these visits every element.
  const searches = Array.from({ length: 200 }, () => ['lpos', 'list', 'a', 'RANK', 200_000]);
  const replies = await redis.pipeline([...searches, ['set', 'after', 'yes']]).exec();
  expect(replies).toEqual([...searches.map(() => [null, 199_999]), [null, 'OK']]);
  expect(await cluster.json('status')).toMatchObject({ term });
});
