/**
 * ROLE, in the format of Redis: the leader is the master, its followers are replicas, and offsets are log
 * indexes.
 */

import type { Reply } from '../../../../base/resp/reply.js';
import type { EtcdStatus } from '../../../../contracts/report/etcd-report.js';
import type { RaftStatus } from '../../../../contracts/report/raft-report.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { immediately, type NodeBehaviour } from '../catalog/node-command.js';
import { connectedMembers } from '../connected-members.js';
import type { Client } from '../server-context.js';
import { shardsOf } from '../shards/shard-scope.js';

export const role: NodeBehaviour = { inTransaction: true, run: immediately(roleOf) };

function roleOf({ server }: Client): Reply {
  const { engine, information } = server;
  const status = engine.status();
  // Under Paxos and with shards, every node accepts writes, and none is only a replica of another.
  if (status.engine === 'paxos' || shardsOf(engine) !== null) return ['master', 0, []];
  const members = information.members();
  if (status.role !== 'leader') {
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
