/** Finds out whether the endpoint of a cluster works. Every tool that reports on it asks here. */

import type { ClusterStatus, EndpointStatus, ProxyStatus } from '../../api/status.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { type RecordedProcess, readIfAllowed } from '../processes/node-files.js';
import { outOfSightAmong } from '../processes/out-of-sight.js';
import { processesOf } from '../processes/process-table.js';
import { type ClusterRecord, type MemberAddress, roleIn } from '../registry/cluster-record.js';
import { ENDPOINT, hostOf, knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { otherEndpointVersions } from './other-versions.js';
import { nodeProcessStateNow } from './status.js';

/** Null if the cluster has no endpoint. */
export async function endpointStatus(
  home: Home,
  record: ClusterRecord,
  timeoutMs: number = answerTimeoutMs(record),
): Promise<EndpointStatus | null> {
  const { name } = record;
  const settings = knownEndpoint(home, name);
  if (settings === null) return null;
  const { bind, port, standalone } = settings;
  const host = hostOf(settings);
  const onFile = readIfAllowed(home, name, ENDPOINT);
  const alive =
    onFile !== null && home.machine.stateOf(onFile) !== 'ended'
      ? onFile
      : processesOf(home, name, [ENDPOINT]).get(ENDPOINT)?.[0];
  const distance = (await outOfSightAmong(home, name, [ENDPOINT])).get(ENDPOINT);
  // Without the process, whatever listens on the port is another server, which must get no request. A process that is exiting
  // may have released the port already.
  const isRunning =
    alive !== undefined && !home.machine.isEnding(alive) && home.machine.stateOf(alive) === 'running';
  const pid = isRunning
    ? alive.pid
    : distance === 'hidden' && sharesNetwork(home, onFile)
      ? onFile?.pid
      : undefined;
  const reachable =
    pid !== undefined &&
    distance !== 'other network' &&
    (await home.machine.isEndpointAnswering(host, port, pid, timeoutMs));
  const process =
    reachable || distance === 'hidden'
      ? 'running'
      : nodeProcessStateNow(home, name, ENDPOINT, alive ?? onFile);
  const proxy = record.members.find(({ role }) => role === 'proxy');
  const [otherVersion] = otherEndpointVersions(home, record, distance === 'hidden');
  return {
    host,
    port,
    process,
    reachable,
    pid: process === 'running' || process === 'paused' ? (alive?.pid ?? null) : null,
    ...(distance && { outOfSight: true }),
    ...(standalone ? { standalone } : {}),
    ...(bind === undefined ? {} : { bind }),
    ...(otherVersion && { otherVersion }),
    ...(proxy && { proxy: proxyStatus(home, name, proxy, distance === 'hidden') }),
  };
}

/** `isHidden`: the endpoint runs where its process cannot be seen, and so does its proxy. */
function proxyStatus(
  home: Home,
  cluster: string,
  { clientPort, id }: MemberAddress,
  isHidden: boolean,
): ProxyStatus {
  const identity = readIfAllowed(home, cluster, id);
  const process = isHidden ? 'running' : nodeProcessStateNow(home, cluster, id, identity);
  const isAlive = !isHidden && (process === 'running' || process === 'paused');
  return { id, process, pid: isAlive ? (identity?.pid ?? null) : null, port: clientPort };
}

/** The status that users get, in which the proxy is a part of the endpoint. */
export function withEndpoint(
  record: ClusterRecord,
  status: ClusterStatus,
  endpoint: EndpointStatus | null,
): ClusterStatus {
  const proxy = status.nodes.find(({ id }) => roleIn(record, id) === 'proxy');
  const nodes = status.nodes.filter((node) => node !== proxy);
  return { ...status, nodes, ...(endpoint && { endpoint: { ...endpoint, ...(proxy && { proxy }) } }) };
}

function sharesNetwork(home: Home, recorded: RecordedProcess | null): boolean {
  return recorded?.network === home.machine.namespaceOf('self', 'net');
}
