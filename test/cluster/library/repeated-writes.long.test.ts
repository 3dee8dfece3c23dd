/** What docs/testing/explore.md says about ioredis: it repeats a write whose answer was lost, unless it is told not to. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { Cluster, Redis } from 'ioredis';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../src/cluster/library/index.js';

const cluster = await startCluster({ nodes: 1, endpoint: false });
afterAll(() => cluster.stop());
const host = '127.0.0.1';
const nodePort = Number(cluster.environment.REDIS_PORT);

/** A port that leads to the node, and closes the connection in place of the answer 1. */
async function losingPort(): Promise<number> {
  const server = createServer((client) => {
    const node = connect(nodePort, host);
    client
      .pipe(node)
      .on('data', (reply) => (String(reply) === ':1\r\n' ? client.end() : client.write(reply)));
    for (const socket of [client, node]) socket.on('error', () => undefined);
  }).listen(0, host);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

const single = (port: number, options: object): Redis => new Redis(port, host, options);
const clustered = (port: number, options: object): Cluster =>
  new Cluster([{ host, port }], { natMap: () => ({ host, port }), ...options });

test.for([
  ['Redis repeats a write by default', single, {}, 2, 3],
  ['Redis with the documented setting rejects it', single, { maxRetriesPerRequest: 0 }, 'rejected', 2],
  ['Cluster repeats a write by default', clustered, {}, 2, 3],
  ['Cluster with the documented setting rejects it', clustered, { retryDelayOnFailover: 0 }, 'rejected', 2],
] as const)('%s, and continues', async ([key, open, options, first, next]) => {
  const redis = open(await losingPort(), options);
  onTestFinished(() => redis.disconnect());
  await once(redis, 'ready');
  expect(await redis.incr(key).catch(() => 'rejected')).toBe(first);
  await expect.poll(() => redis.get(key)).toBe(String(next - 1));
  expect(await redis.incr(key)).toBe(next);
});
