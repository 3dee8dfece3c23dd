/** Lets the clients of the workload use nodes that a test knows only by their addresses. */
import { processHost } from '../../src/base/system/process-host.js';
import type { NodeAddress } from '../../src/cluster/api/backend.js';
import { ClusterKeys } from '../../src/cluster/client/cluster-keys.js';
import { ENGINES } from '../../src/contracts/report/engines.js';
import type { Target } from '../../src/verify/workload/clients/roaming-client.js';

/** Its members may change at any time. */
export interface ObservedCluster {
  readonly members: readonly NodeAddress[];
}

export function targetOf(cluster: ObservedCluster): Target {
  return {
    get nodes() {
      return cluster.members;
    },
    keys: async ({ nodes, consistency, timeoutMs }) => {
      const members = (): readonly NodeAddress[] =>
        cluster.members.filter(({ id }) => nodes?.includes(id) ?? true);
      // The traits do not affect commands that are sent as they are.
      return new ClusterKeys(
        { host: processHost, members, password: null, consistency, timeoutMs },
        ENGINES.raft,
      );
    },
  };
}
