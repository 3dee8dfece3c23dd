/** The manager's part in moving a local etcd from TCP ports to sockets: see `server/node/etcd/migrations/leave-ports.ts`. */

import { join } from 'node:path';
import type { FormerPorts } from '../../../../contracts/configuration/configuration.js';
import { etcdUrlsOf, socketOf } from '../../../../contracts/configuration/etcd-sockets.js';
import { FLOOR, isEarlierRelease } from '../../../../contracts/versions/releases.js';
import { clusterOption } from '../../../api/clusters.js';
import type { Patience } from '../../../api/control.js';
import { type ClusterRecord, idsOf } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { hasEtcdPorts, withoutLeftPorts } from '../../registry/migrations/etcd-ports.js';
import { leaveNotice } from '../../registry/notices.js';
import { readIfAllowed } from '../node-files.js';
import { processesOf } from '../process-table.js';

/** A paused node keeps its port for longer. */
const CLOSE_MS_MAX = 1000;

/** The running nodes of the release at the floor, which need the ports. Empty once etcd has left them. */
export function earlierNodesOf(home: Home, record: ClusterRecord): FormerPorts['earlierNodes'] {
  if (!hasEtcdPorts(record)) return [];
  return [...processesOf(home, record.name, idsOf(record))].flatMap(([id, [identity]]) => {
    const release = readIfAllowed(home, record.name, id)?.release ?? FLOOR.release;
    // A node whose file is lost shows its release by its socket.
    const socket = join(home.etcdSocketsFolder(record.name), socketOf(etcdUrlsOf(id).peer));
    const isRecent = isEarlierRelease(FLOOR.release, release) || home.machine.isThere(socket);
    return identity === undefined || isRecent ? [] : { id, pid: identity.pid };
  });
}

/** Undefined once etcd has left its ports. */
export function formerPortsOf(home: Home, record: ClusterRecord): FormerPorts | undefined {
  const members = record.members.flatMap(({ etcdPort, ...member }) =>
    etcdPort ? { ...member, etcdPort } : [],
  );
  return hasEtcdPorts(record) ? { members, earlierNodes: earlierNodesOf(home, record) } : undefined;
}

/** For a cluster with a majority. Returns its present record, which keeps the ports while earlier nodes run. */
export async function awaitSockets(
  home: Home,
  record: ClusterRecord,
  patience: Patience,
): Promise<ClusterRecord> {
  if (!hasEtcdPorts(record) || earlierNodesOf(home, record).length > 0) return record;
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
