/** Makes the record of a new cluster, with its ID, its secret and its ports. */

import { randomBytes, randomUUID } from 'node:crypto';
import { usageError } from '../../../base/errors/user-error.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { versionFor } from '../../../contracts/versions/formats.js';
import type { UpRequest } from '../../api/clusters.js';
import { PortPool } from '../processes/port-pool.js';
import { describeReservation, portsOfOthers } from '../processes/port-users.js';
import { kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord, RecordKind } from '../registry/cluster-record.js';
import { findEtcd } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { ownWorker } from '../registry/operations.js';
import { chooseFreePorts, LOOPBACK, portsOf, requirePorts } from '../registry/ports.js';
import { findBasePort } from '../settings/settings-sources.js';
import type { StartPlan } from './plan.js';
import type { Shape } from './shape.js';

/** Writes nothing. Throws `PORT_TAKEN` if the user chose the ports and one is not free. */
export async function newRecord(home: Home, request: UpRequest, plan: StartPlan): Promise<ClusterRecord> {
  const { firstPort, name, operation, project, settings } = request;
  const { basePort, engine, nodes, password, sharding, ...shape } = plan.shape;
  const { hasOwnData } = ENGINES[engine];
  const kind = newKind(plan.shape, settings['etcd-binary']);
  const endpointPort = plan.endpoint.port;
  const pool = new PortPool(home, name, endpointPort === undefined ? [] : [endpointPort]);
  const needs = { forEtcd: !hasOwnData };
  const reservationOf = (port: number): string | null =>
    portsOfOthers(home, name).has(port) ? describeReservation(home, port) : null;
  const ports =
    basePort === undefined
      ? await chooseFreePorts(nodes, firstPort ?? findBasePort(home, process.env), pool, needs)
      : await requirePorts(home, nodes, basePort, reservationOf, needs);
  if (ports.flatMap(portsOf).some((port) => port === endpointPort)) {
    throw usageError(
      'BAD_PORT',
      `With --base-port ${basePort}, a node needs port ${endpointPort}, so the endpoint cannot have it.`,
      'Choose another --port, or leave out --base-port.',
    );
  }
  return {
    version: versionFor('cluster', plan.shape),
    ...home.named(name),
    clusterId: randomUUID(),
    clusterSecret: randomBytes(32).toString('hex'),
    ...shape,
    ...kind,
    members: ports.map((pair, position) => ({ id: `n${position + 1}`, host: LOOPBACK, ...pair })),
    // etcd makes no promise about its data without syncs, so it keeps them.
    ...(request.skipsSync && hasOwnData && { skipsSync: true }),
    ...(password !== undefined && { password }),
    ...(!hasOwnData && { hasParts: true }),
    ...(plan.data && { data: plan.data }),
    ...(project && { project: project.summary }),
    ...(operation && { operations: [{ ...operation, worker: ownWorker(home) }] }),
    portsFixed: basePort !== undefined,
    formed: false,
    createdMs: home.machine.wallMs(),
  };
}

/** The same cluster on the next free ports that are not in `avoid`. A node whose port for peers is in `kept` keeps that one. */
export async function moveToFreePorts(
  home: Home,
  record: ClusterRecord,
  avoid: ReadonlySet<number>,
  kept: readonly number[] = [],
): Promise<ClusterRecord> {
  const pool = new PortPool(home, record.name, [...avoid, ...kept]);
  const first = Math.min(...record.members.map(({ clientPort }) => clientPort));
  const needs = { forEtcd: kindOf(record).runsEtcd };
  const ports = await chooseFreePorts(record.members.length, first, pool, needs);
  return {
    ...record,
    members: record.members.map((member, position) => ({
      ...member,
      ...ports[position],
      ...(kept.includes(member.peerPort) && { peerPort: member.peerPort }),
    })),
  };
}

function newKind({ engine, sharding }: Shape, etcdBinary: string | undefined): RecordKind {
  if (engine === 'etcd') return { engine, etcdProgram: findEtcd(etcdBinary, process.env) };
  return sharding === undefined ? { engine } : { engine: 'raft', sharding };
}
