/**
 * ROLE, in the format of Redis: the leader is the master, its followers are replicas, and offsets are log
 * indexes.
 */

import type { Reply } from '../../../base/resp/reply.js';
import { isLedReport } from '../../../contracts/report/engines.js';
import type { EtcdStatus } from '../../../contracts/report/etcd-report.js';
import type { RaftStatus } from '../../../contracts/report/raft-report.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { connectedMembers } from '../cluster/masters.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import { isMaster, isSoleMaster, portOf } from '../endpoint/identity.js';

type Caller = Viewer & Uses<'id' | 'interceptor'>;

export const role: NodeBehaviour<Caller> = { inTransaction: true, run: immediately(roleOf) };

function roleOf(client: Caller): Reply {
  const { engine, information } = client.server;
  // The new master has the same address.
  if (client.interceptor?.failures.isOnReplica)
    return ['slave', information.address.host, portOf(client), 'connected', 0];
  const status = engine.status();
  if (!isLedReport(status) || isSoleMaster(client)) return ['master', 0, []];
  const members = information.members();
  if (!isMaster(client)) {
    const leader = members.find(({ id }) => id === status.leader);
    const link = leader === undefined ? 'connect' : 'connected';
    return ['slave', leader?.host ?? '', leader?.clientPort ?? 0, link, status.lastApplied];
  }
  const replicas = connectedMembers(information).map(({ id, host, clientPort }) => {
    return [host, String(clientPort), String(offsetOf(status, id))];
  });
  return ['master', status.commitIndex, replicas];
}

/** How much of the log another node is known to have. */
function offsetOf(status: RaftStatus | EtcdStatus, id: NodeId): number {
  if (status.engine === 'raft') return status.followers.find((one) => one.id === id)?.matchIndex ?? 0;
  return status.etcdMembers.find(({ name }) => name === id)?.raftIndex ?? 0;
}
