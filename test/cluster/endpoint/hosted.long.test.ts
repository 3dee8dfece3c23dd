/** The only node of a temporary cluster serves the port of its endpoint. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../src/cluster/library/index.js';

test('clients reach the node directly, and the address outlasts a pause and a kill', async () => {
  await using cluster = await startCluster({ nodes: 1, standalone: true });
  const port = Number(new URL(cluster.url).port);
  const open = (): Redis => {
    const redis = new Redis(cluster.url, { retryStrategy: null }).on('error', () => undefined);
    onTestFinished(() => redis.disconnect());
    return redis;
  };
  const first = open();
  expect(await first.client('INFO')).toContain(` laddr=127.0.0.1:${port} `);
  expect(await first.info('server')).toContain('redis_mode:standalone');

  await cluster.pause('n1');
  const written = first.set('key', 'value');
  await cluster.resume('n1');
  expect(await written).toBe('OK');

  await cluster.kill('n1');
  expect(String(await once(connect(port, '127.0.0.1'), 'data'))).toMatch(/^-CLUSTERDOWN /);
  await cluster.start('n1');
  expect(await open().get('key')).toBe('value');
});
