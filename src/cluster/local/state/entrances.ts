/** Lists the addresses of a cluster at which an application may be connected now. */

import type { Entrances } from '../../client/application-node.js';
import { readIfAllowed } from '../processes/node-files.js';
import { type ClusterRecord, settledMembersOf } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { LOOPBACK } from '../registry/node-ports.js';
import { endpointStatus } from './endpoint-status.js';
import { nodeProcessStateNow } from './status.js';

export async function entrancesOf(home: Home, record: ClusterRecord, timeoutMs: number): Promise<Entrances> {
  const { name } = record;
  const status = await endpointStatus(home, record, timeoutMs);
  return {
    endpoint: status?.reachable ? { id: 'the endpoint', host: LOOPBACK, clientPort: status.port } : null,
    nodes: settledMembersOf(record).filter(
      ({ id }) => nodeProcessStateNow(home, name, id, readIfAllowed(home, name, id)) !== 'paused',
    ),
  };
}
