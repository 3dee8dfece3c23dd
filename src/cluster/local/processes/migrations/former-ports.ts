/** The manager's part in moving a local etcd from TCP ports to sockets: see `server/node/etcd/migrations/leave-ports.ts`. */

import type { FormerPorts } from '../../../../contracts/configuration/configuration.js';
import { clusterOption } from '../../../api/clusters.js';
import type { Patience } from '../../../api/control.js';
import type { ClusterRecord } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { hasEtcdPorts, withoutLeftPorts } from '../../registry/migrations/etcd-ports.js';
import { leaveNotice } from '../../registry/notices.js';

/** A paused node keeps its port for longer. */
const CLOSE_MS_MAX = 1000;

/** Undefined once etcd has left its ports. */
export function formerPortsOf(record: ClusterRecord): FormerPorts | undefined {
  const members = record.members.flatMap(({ etcdPort, role: _, ...member }) =>
    etcdPort ? { ...member, etcdPort } : [],
  );
  return hasEtcdPorts(record) ? { members } : undefined;
}

/** For a cluster with a majority. Returns its present record. */
export async function awaitSockets(
  home: Home,
  record: ClusterRecord,
  patience: Patience,
): Promise<ClusterRecord> {
  if (!hasEtcdPorts(record)) return record;
  const { machine } = home;
  if (!(await machine.pollUntil(patience, () => !hasEtcdPorts(withoutLeftPorts(home, record))))) {
    const advice = `To see why: conclave logs${clusterOption(record)}`;
    leaveNotice(home, `Warning: The members of etcd in "${record.name}" still have TCP ports.\n${advice}\n`);
    return record;
  }
  for (const { host, peerPort } of record.members.length > 1 ? record.members : []) {
    const isClosed = async (): Promise<boolean> =>
      !(await machine.acceptsConnections(host, peerPort, CLOSE_MS_MAX));
    await machine.pollUntil({ ...patience, timeoutMs: CLOSE_MS_MAX }, isClosed);
  }
  return withoutLeftPorts(home, record);
}
