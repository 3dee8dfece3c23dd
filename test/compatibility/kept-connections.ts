/** What a cluster with the proxy of an earlier release must still do. */
import { Redis } from 'ioredis';
import { expect, onTestFinished } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { Conclave } from '../commands/conclave.js';

/** The client never connects again, so it gets a reply only if its connection has outlived the leader. `ca`: for TLS. */
export async function expectKeptConnection(conclave: Conclave, ca?: string): Promise<void> {
  const { REDIS_URL }: { REDIS_URL: string } = await conclave.json('env');
  const client = new Redis(REDIS_URL, { retryStrategy: null, ...(ca && { tls: { ca } }) });
  onTestFinished(() => client.disconnect());
  expect(await client.incr('through the proxy')).toBe(1);
  const { leader }: ClusterStatus = await conclave.json('status');
  // Paxos has no leader, and shards have several.
  await conclave.output('node', 'kill', leader ?? 'n1');
  expect(await client.incr('through the proxy')).toBe(2);
}
