/** Checks a request of `up`, mostly against a cluster that already exists. */

import { usageError } from '../../base/errors/user-error.js';
import { isBeyondLoopback } from '../../base/system/bind-address.js';
import { formatCount } from '../../base/text/count.js';
import { ENGINES, type EngineName } from '../../contracts/report/engines.js';
import { DEFAULT_REPLICAS, type Sharding } from '../../contracts/shards/slots.js';
import { clusterOption, resizeCommands, type UpRequest } from '../api/clusters.js';
import { PROJECT_FILE } from '../api/settings.js';
import { shardingFlags, shardingOf } from '../api/sharding.js';
import { chooseTiming } from './election-timing.js';
import { findEtcd } from './processes/etcd-settings.js';
import { type ClusterRecord, removalCommand, settledMembersOf } from './registry/cluster-record.js';

/** Engine and size may come from the settings, so only now can the shards be checked against them. */
export function newSharding(
  { sharding = {} }: UpRequest,
  engine: EngineName,
  nodes: number,
): Sharding | undefined {
  // The default fits a cluster of any size: a small one gets more replicas as it grows.
  return shardingOf(sharding, { engine, nodes: sharding.replicas === DEFAULT_REPLICAS ? undefined : nodes });
}

/** The size, engine and ports of a cluster, and whether it is ephemeral, cannot change after its creation. */
export function checkSameShape(record: ClusterRecord, request: UpRequest): void {
  checkSameSharding(record, request);
  const members = settledMembersOf(record);
  const first = members[0];
  const differences = [
    request.nodes !== undefined && request.nodes !== members.length
      ? `it has ${members.length} nodes, not ${request.nodes}`
      : null,
    request.engine !== undefined && request.engine !== record.engine
      ? `it runs ${record.engine}, not ${request.engine}`
      : null,
    request.basePort !== undefined && request.basePort !== first?.clientPort
      ? `its ports start at ${first?.clientPort}, not ${request.basePort}`
      : null,
    request.ephemeral === true && !record.ephemeral ? 'it is not ephemeral' : null,
  ].filter((difference) => difference !== null);
  if (differences.length === 0) return;
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${record.name}" already exists, and ${differences.join(', and ')}.`,
    differences.length === 1 && request.nodes !== undefined && request.nodes !== members.length
      ? resizeHint(record, request.nodes)
      : `Delete it first (${removalCommand(record)}), or create another one with --cluster NAME.`,
  );
}

function checkSameSharding({ name, sharding: own }: ClusterRecord, { sharding = {} }: UpRequest): void {
  const {
    shards,
    replicas = own?.replicas ?? DEFAULT_REPLICAS,
    redirects = own?.redirects ?? false,
  } = sharding;
  if (shards === undefined) return;
  const wanted = { shards, replicas, redirects };
  const difference = own === undefined ? 'it has no shards' : differenceOf(own, wanted);
  if (difference === null) return;
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${name}" already exists, and ${difference}.`,
    `Shards are fixed when a cluster is created. Copy the data to another one: conclave up ${shardingFlags(wanted)} -c NAME ; conclave move --from ${name} --to NAME`,
  );
}

function differenceOf(own: Sharding, { redirects, replicas, shards }: Sharding): string | null {
  if (own.shards !== shards) return `it has ${formatCount(own.shards, 'shard')}, not ${shards}`;
  if (own.replicas !== replicas)
    return `its shards have ${formatCount(own.replicas, 'replica')}, not ${replicas}`;
  return own.redirects === redirects
    ? null
    : `it ${own.redirects ? 'redirects' : 'does not redirect'} clients`;
}

/** The size of a running cluster can change. */
function resizeHint(record: ClusterRecord, nodes: number): string {
  if (!ENGINES[record.engine].hasOwnData) {
    return `To change its size, copy the data to another cluster: ${resizeCommands(record)}`;
  }
  const members = settledMembersOf(record);
  const option = clusterOption(record.name);
  const surplus = members.slice(nodes).map(({ id }) => id);
  const change = nodes > members.length ? `add ${nodes - members.length}` : `remove ${surplus.join(',')}`;
  return `To change its size while it runs: conclave node ${change}${option}`;
}

/** The timing can change only while no node runs, since all nodes must use the same. */
export function withTiming(record: ClusterRecord, request: UpRequest, allDown: boolean): ClusterRecord {
  const { tempo, heartbeatMs, electionTimeoutMs } = request;
  if (tempo === undefined && heartbeatMs === undefined && electionTimeoutMs === undefined) return record;
  const timing = chooseTiming(tempo ?? 'normal', heartbeatMs, electionTimeoutMs);
  const same =
    timing.heartbeatMs === record.heartbeatMs &&
    timing.electionTimeoutMs === record.electionTimeoutMs &&
    timing.messageDelayMs === (record.messageDelayMs ?? 0);
  if (same || allDown) return { ...record, ...timing };
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${record.name}" is running with a heartbeat of ${record.heartbeatMs} ms and an election timeout of ${record.electionTimeoutMs} ms.`,
    `Take it down first (conclave down${clusterOption(record.name)}), then bring it up with the new timing.`,
  );
}

/** Each node uses another program from its next start. */
export function withEtcdProgram(record: ClusterRecord, { etcdProgram }: UpRequest): ClusterRecord {
  if (etcdProgram === undefined) return record;
  if (record.etcdProgram !== undefined) return { ...record, etcdProgram: findEtcd(etcdProgram, process.env) };
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${record.name}" does not run etcd, so it needs no etcd program.`,
    'Leave out --etcd-binary, or create another cluster: conclave up --engine etcd --cluster NAME',
  );
}

/** Nodes read their limit when they start. */
export function withMemoryLimit(
  record: ClusterRecord,
  { dataBytesMax }: UpRequest,
  allDown: boolean,
): ClusterRecord {
  if (dataBytesMax === undefined || dataBytesMax === record.dataBytesMax) return record;
  if (!ENGINES[record.engine].hasOwnData) {
    throw usageError(
      'USAGE',
      'A memory limit does not apply to etcd, which has a quota of its own.',
      'Leave out --max-memory.',
    );
  }
  if (allDown) return { ...record, dataBytesMax };
  throw usageError(
    'CLUSTER_DIFFERS',
    `The cluster "${record.name}" is running with another memory limit.`,
    `Stop its nodes first (conclave node stop all${clusterOption(record.name)}), then bring it up with the new limit.`,
  );
}

/** Everyone with a clone may know a password that the project's file names. `bound`: where the endpoint listens now. */
export function checkPasswordSource({ bind, project }: UpRequest, bound: string | undefined): void {
  if (!isBeyondLoopback(bind) || isBeyondLoopback(bound) || !project?.usedKeys.includes('password-file'))
    return;
  throw usageError(
    'USAGE',
    `--bind ${bind} opens the cluster to other machines, so ${PROJECT_FILE} cannot choose its password.`,
    'Add --password-file FILE, with a password that is not committed.',
  );
}
