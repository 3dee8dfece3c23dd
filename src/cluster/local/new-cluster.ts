/** Plans a new cluster: its ID, its secret and its ports. */

import { randomBytes, randomUUID } from 'node:crypto';
import { usageError } from '../../base/errors/user-error.js';
import { ENGINES, type EngineName } from '../../contracts/report/engines.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import { versionFor } from '../../contracts/versions/formats.js';
import type { Timing } from './election-timing.js';
import { describeReservation } from './processes/port-users.js';
import { type ClusterRecord, listClusterNames, readClusterRecord } from './registry/cluster-record.js';
import { knownEndpoint } from './registry/endpoint-file.js';
import type { Home } from './registry/home.js';
import { chooseFreePorts, LOOPBACK, portsOf, requirePorts } from './registry/ports.js';
import { findBasePort } from './settings/settings-sources.js';

export interface ClusterPlan extends Timing {
  readonly name: string;
  readonly nodes: number;
  readonly engine: EngineName;
  readonly sharding?: Sharding | undefined;
  readonly ephemeral: boolean;
  readonly skipsSync?: boolean | undefined;
  /** Undefined: no password. */
  readonly password?: string | undefined;
  /** Undefined: the nodes keep their data themselves. */
  readonly etcdProgram?: string | undefined;
  /** Undefined: the next free ports, starting at `firstPort`. */
  readonly basePort?: number | undefined;
  /** Undefined: the `base-port` setting. */
  readonly firstPort?: number | undefined;
  /** No node gets this port. */
  readonly endpointPort?: number | undefined;
}

/** Writes nothing. Throws `PORT_TAKEN` if the user chose the ports and one is not free. */
export async function planCluster(home: Home, plan: ClusterPlan): Promise<ClusterRecord> {
  const reserved = portsOfOthers(home, plan.name);
  const { endpointPort } = plan;
  if (endpointPort !== undefined && plan.basePort === undefined) reserved.add(endpointPort);
  const needs = { forEtcd: plan.etcdProgram !== undefined };
  const reservationOf = (port: number): string | null =>
    reserved.has(port) ? describeReservation(home, port) : null;
  const ports =
    plan.basePort === undefined
      ? await chooseFreePorts(plan.nodes, plan.firstPort ?? findBasePort(home, process.env), reserved, needs)
      : await requirePorts(plan.nodes, plan.basePort, reservationOf, needs);
  if (ports.flatMap(portsOf).some((port) => port === endpointPort)) {
    throw usageError(
      'BAD_PORT',
      `With --base-port ${plan.basePort}, a node needs port ${endpointPort}, so the endpoint cannot have it.`,
      'Choose another --port, or leave out --base-port.',
    );
  }
  return {
    version: versionFor('cluster', plan),
    name: plan.name,
    clusterId: randomUUID(),
    clusterSecret: randomBytes(32).toString('hex'),
    engine: plan.engine,
    ...(plan.sharding === undefined ? {} : { sharding: plan.sharding }),
    members: ports.map((pair, position) => ({ id: `n${position + 1}`, host: LOOPBACK, ...pair })),
    heartbeatMs: plan.heartbeatMs,
    electionTimeoutMs: plan.electionTimeoutMs,
    messageDelayMs: plan.messageDelayMs,
    ephemeral: plan.ephemeral,
    // etcd makes no promise about its data without syncs, so it keeps them.
    ...(plan.skipsSync && ENGINES[plan.engine].hasOwnData ? { skipsSync: true } : {}),
    ...(plan.password === undefined ? {} : { password: plan.password }),
    ...(plan.etcdProgram === undefined ? {} : { etcdProgram: plan.etcdProgram }),
    portsFixed: plan.basePort !== undefined,
    formed: false,
    createdMs: Date.now(),
  };
}

/** The same cluster on the next free ports that are not in `avoid`. */
export async function moveToFreePorts(
  home: Home,
  record: ClusterRecord,
  avoid: ReadonlySet<number>,
): Promise<ClusterRecord> {
  const reserved = new Set([...portsOfOthers(home, record.name), ...avoid]);
  const first = Math.min(...record.members.map(({ clientPort }) => clientPort));
  const needs = { forEtcd: record.etcdProgram !== undefined };
  const ports = await chooseFreePorts(record.members.length, first, reserved, needs);
  return {
    ...record,
    members: record.members.map((member, position) => ({ ...member, ...ports[position] })),
  };
}

/** Clusters keep their ports, so those of stopped clusters are not free either. Nor is that of any endpoint. */
export function portsOfOthers(home: Home, name: string): Set<number> {
  const ports = new Set(listClusterNames(home).flatMap((one) => knownEndpoint(home, one)?.port ?? []));
  for (const other of listClusterNames(home).filter((one) => one !== name)) {
    for (const port of membersOf(home, other).flatMap(portsOf)) ports.add(port);
  }
  return ports;
}

/** A damaged cluster must not keep a new one from starting; `doctor` reports it. */
function membersOf(home: Home, name: string): ClusterRecord['members'] {
  try {
    return readClusterRecord(home, name)?.members ?? [];
  } catch {
    return [];
  }
}
