/** What a cluster with the proxy of an earlier release must still do. */
import { Redis } from 'ioredis';
import { expect, onTestFinished } from 'vitest';
import type { Conclave } from '../commands/conclave.js';

/** The client never connects again, so it gets a reply only if its connection has outlived the leader. */
export async function expectKeptConnection(conclave: Conclave): Promise<void> {
  const { REDIS_URL }: { REDIS_URL: string } = await conclave.json('env');
  const client = new Redis(REDIS_URL, { retryStrategy: null });
  onTestFinished(() => client.disconnect());
  expect(await client.incr('through the proxy')).toBe(1);
  await conclave.output('node', 'kill', 'leader');
  expect(await client.incr('through the proxy')).toBe(2);
}
