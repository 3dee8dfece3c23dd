import { expect, it, vi } from 'vitest';
import type { ClusterStatus, NodeStatus } from '../../../../src/cluster/api/status.js';
import { closeCluster } from '../../../../src/ui/dashboard/cluster-choice.js';
import { LiveClusters } from '../../../../src/ui/dashboard/live/live-clusters.js';
import { ClusterInProcess } from '../../../cluster/api/in-process/cluster.js';
import { ClustersInProcess } from '../../../cluster/api/in-process/clusters.js';

/** A cluster that runs only for its users, and whose nodes have these states. */
async function open(...nodes: Partial<NodeStatus>[]) {
  const cluster = await ClusterInProcess.start('shop', 'raft', 1);
  const clusters = ClustersInProcess.with(cluster);
  const leave = vi.fn(async () => true);
  vi.spyOn(clusters, 'wake').mockResolvedValue({ leave, handOver: async () => null });
  vi.spyOn(cluster, 'describe').mockResolvedValue({ nodes } as unknown as ClusterStatus);
  return { leave, live: new LiveClusters(clusters, { isPatient: true, timeoutMs: 5000, openSession: null }) };
}

it('one node that answers is enough, and the cluster may rest once it is closed', async () => {
  const { leave, live } = await open({ reachable: false }, { reachable: true });
  const opened = await live.open('shop');
  expect([opened.source.membership.cluster, opened.actions, leave.mock.calls]).toEqual(['shop', null, []]);
  closeCluster(opened);
  expect(leave).toHaveBeenCalledOnce();
});

it.for([
  ['shoe', {}, /no cluster "shoe"/],
  ['shop', {}, /no node of "shop" answers/],
  ['shop', { wantsPassword: true }, /reject the password/],
] as const)(
  'opening "%s" with the node %j fails with %s, and keeps nothing running',
  async ([name, node, reason]) => {
    const { leave, live } = await open({ reachable: false, ...node });
    await expect(live.open(name)).rejects.toThrow(reason);
    expect(leave).toHaveBeenCalledOnce();
  },
);
