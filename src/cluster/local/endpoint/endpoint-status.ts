/** The state of the endpoint of a cluster. */
import type { ClusterStatus, EndpointStatus } from '../../api/status.js';
import { processesOf, readIfAllowed } from '../processes/stop-nodes.js';
import { ENDPOINT, hostOf, knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { nodeProcessStateNow } from '../state/status.js';

/** Null if the cluster has no endpoint. */
export function endpointStatus(home: Home, cluster: string): EndpointStatus | null {
  const settings = knownEndpoint(home, cluster);
  if (settings === null) return null;
  const { bind, port, standalone } = settings;
  const alive = processesOf(home, cluster, [ENDPOINT]).get(ENDPOINT)?.[0];
  const process = nodeProcessStateNow(
    home,
    cluster,
    ENDPOINT,
    alive ?? readIfAllowed(home, cluster, ENDPOINT),
  );
  return {
    host: hostOf(settings),
    port,
    process,
    pid: alive?.pid ?? null,
    ...(standalone ? { standalone } : {}),
    ...(bind === undefined ? {} : { bind }),
  };
}

export function withEndpoint(home: Home, status: ClusterStatus): ClusterStatus {
  const endpoint = endpointStatus(home, status.cluster);
  return endpoint === null ? status : { ...status, endpoint };
}
