/** Lists all clusters of a home folder. */

import { errorMessage } from '../../../base/errors/user-error.js';
import type { ListedCluster } from '../../api/clusters.js';
import { outOfSightAmong } from '../processes/out-of-sight.js';
import { processesOf } from '../processes/process-table.js';
import { isNode, listClusterNames, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { endpointStatus } from './endpoint-status.js';

export function listClusters(home: Home): Promise<readonly ListedCluster[]> {
  const listed = listClusterNames(home).map(async (name) => {
    try {
      return await describe(home, name);
    } catch (error) {
      const problem = errorMessage(error);
      return { name, engine: null, nodes: 0, running: 0, paused: 0, ephemeral: false, ports: [], problem };
    }
  });
  return Promise.all(listed);
}

async function describe(home: Home, name: string): Promise<ListedCluster> {
  const record = requireClusterRecord(home, name);
  const members = record.members.filter(isNode);
  const ids = members.map(({ id }) => id);
  const states = [...processesOf(home, name, ids).values()].map((processes) =>
    processes.map(home.machine.stateOf),
  );
  const distances = await outOfSightAmong(home, name, ids);
  const hidden = [...distances.values()].filter((distance) => distance === 'hidden');
  const endpoint = await endpointStatus(home, record);
  return {
    name,
    engine: record.engine,
    nodes: ids.length,
    running: states.filter((ofNode) => ofNode.includes('running')).length + hidden.length,
    paused: states.filter((ofNode) => ofNode.includes('paused') && !ofNode.includes('running')).length,
    ...((distances.size > 0 || endpoint?.outOfSight) && { outOfSight: true }),
    ephemeral: record.ephemeral,
    ...(record.sharding === undefined ? {} : { sharding: record.sharding }),
    ports: members.map((member) => member.clientPort),
    ...(endpoint === null ? {} : { endpoint }),
    ...(record.project === undefined ? {} : { folder: record.project.folder }),
    problem: null,
  };
}
