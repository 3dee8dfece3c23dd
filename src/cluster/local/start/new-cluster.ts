/** Makes the record of a new cluster, with its ID, its secret and its ports. */

import { randomBytes, randomUUID } from 'node:crypto';
import { usageError } from '../../../base/errors/user-error.js';
import { revisionOffsetAt } from '../../../contracts/past/revision-offset.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { PLACEMENT_ALGORITHM } from '../../../contracts/shards/placement.js';
import { versionFor } from '../../../contracts/versions/formats.js';
import { zonesOfFounders } from '../../../contracts/zones/zones.js';
import type { UpRequest } from '../../api/clusters.js';
import { Ports } from '../ports/ports.js';
import type { ClusterRecord, RecordKind } from '../registry/cluster-record.js';
import { findEtcd } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { portsOf } from '../registry/node-ports.js';
import { ownWorker } from '../registry/operations.js';
import { findBasePort } from '../settings/settings-sources.js';
import type { StartPlan } from './plan.js';
import type { Shape } from './shape.js';

/** Writes nothing. Throws `PORT_TAKEN` if the user chose the ports and one is not free. */
export async function newRecord(home: Home, request: UpRequest, plan: StartPlan): Promise<ClusterRecord> {
  const { firstPort, name, operation, project, settings } = request;
  const { basePort, engine, nodes: _, password, sharding, ...shape } = plan.shape;
  const { hasOwnData } = ENGINES[engine];
  const kind = newKind(plan.shape, settings['etcd-binary']);
  const endpointPort = plan.endpoint.port;
  const ports = new Ports(home, name, [endpointPort]);
  const members =
    basePort === undefined
      ? await ports.forNodes(plan.nodes, firstPort ?? findBasePort(home, process.env), !hasOwnData)
      : await ports.requireForNodes(plan.nodes, basePort, !hasOwnData);
  if (members.flatMap(portsOf).some((port) => port === endpointPort)) {
    throw usageError(
      'BAD_PORT',
      `With --base-port ${basePort}, a node needs port ${endpointPort}, so the endpoint cannot have it.`,
      'Choose another --port, or leave out --base-port.',
    );
  }
  const zones = zonesOfFounders(plan.nodes, shape.zones);
  const placement = sharding && { firstPlacementAlgorithm: PLACEMENT_ALGORITHM };
  const offset = operation?.kind === 'restore' && { revisionOffset: revisionOffsetAt(home.machine.wallMs()) };
  return {
    version: versionFor('cluster', { ...plan.shape, ...kind, ...placement, ...offset }),
    ...home.named(name),
    clusterId: randomUUID(),
    clusterSecret: randomBytes(32).toString('hex'),
    ...shape,
    ...kind,
    ...placement,
    members: members.map((member) => ({
      ...member,
      ...(zones && { zone: zones[member.id] }),
      role: 'voter',
    })),
    // etcd makes no promise about its data without syncs, so it keeps them.
    ...(request.skipsSync && hasOwnData && { skipsSync: true }),
    ...(password !== undefined && { password }),
    ...(!hasOwnData && { hasParts: true }),
    ...(plan.data && { data: plan.data }),
    ...(project && { project: project.summary }),
    ...(operation && { operations: [{ ...operation, worker: ownWorker(home) }] }),
    ...offset,
    portsFixed: basePort !== undefined,
    formed: false,
    createdMs: home.machine.wallMs(),
  };
}

function newKind({ engine, sharding }: Shape, etcdBinary: string | undefined): RecordKind {
  if (engine === 'etcd') return { engine, etcdProgram: findEtcd(etcdBinary, process.env) };
  return sharding === undefined ? { engine } : { engine: 'raft', sharding };
}
