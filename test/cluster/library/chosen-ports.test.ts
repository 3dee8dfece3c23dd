/** The port with which a temporary cluster holds its block is never one that its user has chosen. */
import { expect, test } from 'vitest';
import { startLocalCluster } from '../../../src/cluster/library/start-cluster.js';

test.each(['basePort', 'port'])(
  'startCluster accepts a %s that equals CONCLAVE_BASE_PORT',
  async (option) => {
    const port = Number(process.env.CONCLAVE_BASE_PORT);
    const cluster = await startLocalCluster({ nodes: 1, [option]: port });
    const { nodes, url } = cluster;
    await cluster.stop();
    expect(option === 'port' ? Number(new URL(url).port) : nodes[0]?.port).toBe(port);
  },
);
