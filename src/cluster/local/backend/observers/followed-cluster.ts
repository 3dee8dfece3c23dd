/** What `follow-incidents.ts` needs to know of a cluster on this machine. It reads only files and the states of processes. */
import type { stateOf } from '../../../../base/process/process-identity.js';
import { isForEveryNode } from '../../../../contracts/faults/node-fault.js';
import { readNodeProcess } from '../../processes/node-files.js';
import type { ClusterRecord } from '../../registry/cluster-record.js';
import { ENDPOINT, readEndpoint } from '../../registry/endpoint-file.js';
import { readFaults } from '../../registry/fault-files.js';
import type { Home } from '../../registry/home.js';
import { nodeLimits } from '../../registry/node-limits.js';
import { presentRecord } from '../../registry/present-record.js';
import type { FollowedCluster } from './follow-incidents.js';

/** A node has to start, the nodes have to elect a leader, and a request that began before that has to time out. */
const RECOVERY_TIMEOUTS = 3;

export function followedCluster(home: Home, opened: ClusterRecord): FollowedCluster {
  const { electionTimeoutMs, name } = opened;
  const stateOfNode = (id: string): ReturnType<typeof stateOf> | 'stopped' => {
    const recorded = readNodeProcess(home, name, id);
    if (recorded === null) return 'stopped';
    return recorded.isStopping ? 'ended' : home.machine.stateOf(recorded);
  };
  return {
    folder: home.clusterFolder(name),
    recoveryMs: RECOVERY_TIMEOUTS * nodeLimits(electionTimeoutMs).requestTimeoutMs,
    processes: () => {
      const ids = presentRecord(home, opened).members.map(({ id }) => id);
      if (readEndpoint(home, name) !== null) ids.push(ENDPOINT);
      return new Map(ids.map((id) => [id, stateOfNode(id)]));
    },
    hasFaults: (id) => readFaults(home, name, id).some(({ parts }) => !parts.every(isForEveryNode)),
  };
}
