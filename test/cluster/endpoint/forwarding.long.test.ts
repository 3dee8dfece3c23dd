/** The endpoint passes bytes unchanged, and survives the loss of a node. */
import { expect, test } from 'vitest';
import { EndpointCluster } from './endpoint-cluster.js';

test('a command to a node that hangs is not repeated, and the next connection gets another node', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--endpoint');
  const { node, redis } = await cluster.connect();
  expect(await redis.incr('count')).toBe(1);
  await cluster.output('node', 'pause', node);
  await expect(redis.incr('count')).rejects.toThrow('Connection is closed');
  expect(await (await cluster.connect()).redis.get('count')).toBe('1');
  expect(await cluster.output('down')).toContain('3 nodes stopped');
  expect(cluster.pids()).toEqual([]);
});

test('clients that are blocked or subscribed leave a node that hangs', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--endpoint');
  const subscriber = await cluster.connect();
  await subscriber.redis.subscribe('news');
  const { node, redis } = await cluster.connect();
  const popped = redis.blpop('jobs', 0).catch((error: Error) => error.message);
  await cluster.output('node', 'pause', [...new Set([node, subscriber.node])].join());
  expect(await popped).toContain('Connection is closed');
  await subscriber.closed;
});
