/** The options that `startCluster` refuses before it starts anything. */
import { expect, test } from 'vitest';
import { startLocalCluster } from '../../../src/cluster/library/start-cluster.js';
import type { ClusterOptions } from '../../../src/cluster/library/test-cluster.js';

test.each<[ClusterOptions, string]>([
  [{ engine: 'paxos', leaseReads: true }, 'The engine paxos has no option leaseReads.'],
  [{ engine: 'etcd', adaptiveHeartbeat: true }, 'The engine etcd has no option adaptiveHeartbeat.'],
  [{ etcdBinary: '/usr/bin/etcd' }, 'The engine raft has no option etcdBinary.'],
])('startCluster refuses %j, which the engine would ignore', async (options, message) => {
  const stopped = startLocalCluster({ ...options, nodes: 1 }).then((cluster) => cluster.stop());
  await expect(stopped).rejects.toMatchObject({ code: 'WRONG_ENGINE', message });
});

test('startCluster lets any engine turn off what it lacks', async () => {
  const options = { engine: 'paxos', leaseReads: false, adaptiveHeartbeat: false, sync: false } as const;
  // This is checked after the engine, and saves the start of a node.
  await expect(startLocalCluster({ ...options, bind: '0.0.0.0' })).rejects.toThrow('password');
});
