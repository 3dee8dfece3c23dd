/** Clusters for the list of the dashboard. */
import type { ListedCluster } from '../../../src/cluster/api/clusters.js';
import type { Switching } from '../../../src/ui/dashboard/control/cluster-switch.js';

export function listed(name: string, changes: Partial<ListedCluster> = {}): ListedCluster {
  const usual = { engine: 'raft', nodes: 3, running: 3, paused: 0, ephemeral: false, problem: null };
  return { name, ...usual, ports: [7401, 7402, 7403], ...changes };
}

export const SOME_CLUSTERS: readonly ListedCluster[] = [
  listed('default'),
  listed('registers', { engine: 'paxos', running: 2 }),
  listed('shop-3f9a1c', { folder: '/home/kim/code/shop', nodes: 1, running: 1 }),
  listed('shop-8be027', { folder: '/home/kim/code/shop/.worktrees/new-checkout-page', nodes: 1, running: 0 }),
];

/** None of them can be opened. */
export function switchingAmong(clusters: readonly ListedCluster[]): Switching {
  const open = (name: string): Promise<never> => Promise.reject(new Error(`${name} is only listed.`));
  return { clusters: { list: async () => clusters, open }, show: () => {} };
}
