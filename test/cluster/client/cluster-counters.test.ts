import { expect, test } from 'vitest';
import { processHost } from '../../../src/base/system/process-host.js';
import { ClusterCounters } from '../../../src/cluster/client/cluster-counters.js';
import { eventually } from '../../eventually.js';
import { ClusterInProcess } from '../api/in-process/cluster.js';

test('every node is counted by itself, and their sum is that of the cluster', async () => {
  const { nodes } = await ClusterInProcess.start();
  const counters = await ClusterCounters.open({ host: processHost, members: nodes, password: null });
  const each = await counters.readEach();
  expect(each.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
  for (const { cpuMs, rssBytes } of each) {
    expect(cpuMs).toBeGreaterThan(0);
    expect(rssBytes).toBeGreaterThan(2 ** 20);
  }
  const fsyncs = each.reduce((sum, node) => sum + node.fsyncs, 0);
  expect(await counters.read()).toMatchObject({ fsyncs });
  counters.close();
});

test('if a node does not answer, the connections to the others are closed', async () => {
  const cluster = await ClusterInProcess.start();
  await cluster.node('n3').stop();
  await expect(
    ClusterCounters.open({ host: processHost, members: cluster.nodes, password: null }),
  ).rejects.toMatchObject({
    code: 'UNREACHABLE',
  });
  const keys = await cluster.keys({ nodes: ['n1'], consistency: 'linearizable', timeoutMs: 5000 });
  // Only the connection that asks is left.
  await eventually(async () =>
    expect(String(Object(await keys.send(['INFO', 'clients'])).text)).toContain(
      'connected_clients:1\r\nconclave_connections:0\r\n',
    ),
  );
  keys.close();
});
