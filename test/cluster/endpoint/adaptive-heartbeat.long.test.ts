/**
 * Real nodes with the adaptive heartbeat and read leases. Their election timeout and the lease outlast the test, so only a closed
 * connection can start an election, and only with proof that the leader's process has ended.
 */
import { expect, test } from 'vitest';
import { EndpointCluster } from './endpoint-cluster.js';

test('an idle leader announces its interval, and the endpoint serves again after it is killed', async () => {
  const cluster = new EndpointCluster();
  // The followers campaign half a heartbeat apart. If the first is later than that, they can split the vote.
  const timing = ['--heartbeat', '500ms', '--election-timeout', '10m'];
  await cluster.up('--endpoint', '--adaptive-heartbeat', '--lease-reads', ...timing);
  const { redis } = await cluster.connect();
  await redis.set('k', 'v');
  const status = async () => JSON.stringify(await redis.call('RAFT', 'STATUS'));
  await expect.poll(status, { timeout: 20_000 }).toMatch(/idle_?heartbeat_?ms"[,:]1000/i);
  await cluster.json('node', 'kill', 'leader');
  const next = await cluster.connect();
  expect(await next.redis.get('k')).toBe('v');
  expect(await cluster.json('status')).toMatchObject({ adaptiveHeartbeat: true, term: 2, quorum: true });
});
