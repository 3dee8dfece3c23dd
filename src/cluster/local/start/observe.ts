/** Finds out all that a start needs to know of the cluster that exists. It changes nothing. */

import type { UpRequest } from '../../api/clusters.js';
import { type Operation, operationOf } from '../../api/operation.js';
import { hasEarlierData } from '../launch/migrations/earlier-data.js';
import { processesBeforeStart } from '../processes/stop-nodes.js';
import { type ClusterRecord, neededMembersOf, readClusterRecord } from '../registry/cluster-record.js';
import { ENDPOINT, type EndpointSettings, knownEndpoint } from '../registry/endpoint-file.js';
import { findEtcd } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { hasOtherRelease, otherEndpointVersions } from '../state/other-versions.js';

export interface Observed {
  /** Null if the cluster does not exist. */
  readonly record: ClusterRecord | null;
  readonly endpoint: EndpointSettings | null;
  readonly isEndpointRunning: boolean;
  /** The nodes that the cluster needs and that have no process. */
  readonly down: readonly string[];
  /** All nodes are down. */
  readonly isStopped: boolean;
  /** Some nodes run another release than the installed one. */
  readonly hasOtherRelease?: boolean;
  /** The endpoint runs a release before the installed one. */
  readonly isEndpointOutdated?: boolean;
  /** The nodes would upgrade their data. */
  readonly hasEarlierData?: boolean;
  /** The absolute path of the program that the request names for a cluster that runs etcd. */
  readonly etcdProgram?: string | undefined;
}

export type Existing = Observed & { readonly record: ClusterRecord };

export async function observe(home: Home, { name, settings }: UpRequest): Promise<Observed> {
  const record = readClusterRecord(home, name);
  const endpoint = knownEndpoint(home, name);
  if (record === null) return { record, endpoint, isEndpointRunning: false, down: [], isStopped: true };
  const ids = neededMembersOf(record);
  const processes = await processesBeforeStart(home, record, [...ids, ENDPOINT]);
  const isRunning = (id: string): boolean => (processes.get(id) ?? []).length > 0;
  const down = ids.filter((id) => !isRunning(id));
  const program = record.etcdProgram && settings['etcd-binary'];
  return {
    record,
    endpoint,
    isEndpointRunning: isRunning(ENDPOINT),
    down,
    isStopped: down.length === ids.length,
    hasOtherRelease: ids.some((id) => isRunning(id) && hasOtherRelease(home, name, id)),
    isEndpointOutdated: otherEndpointVersions(home, record).some(({ command }) => command !== null),
    hasEarlierData: hasEarlierData(home, record),
    etcdProgram: program && findEtcd(program, process.env),
  };
}

/** The load of data that was killed, if this start has to repeat it. */
export function unfinishedLoad(
  { purpose }: UpRequest,
  { record }: Observed,
): Extract<Operation, { kind: 'load' }> | undefined {
  return record === null || purpose === 'wake' || purpose === 'recover'
    ? undefined
    : operationOf(record, 'load');
}
