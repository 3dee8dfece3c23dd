/** The record of a local etcd that has had TCP ports. Its nodes move it to sockets: see `server/node/etcd/migrations/leave-ports.ts`. */

import { join } from 'node:path';
import { attempt } from '../../../../base/errors/user-error.js';
import { PORTS_LEFT_FILE } from '../../../../contracts/configuration/etcd-sockets.js';
import type { Home } from '../home.js';
import { NO_PORT, type NodePorts } from '../node-ports.js';

interface WithPorts {
  readonly name: string;
  readonly members: readonly NodePorts[];
}

/** Whether etcd's data may still name the ports of its members. */
export function hasEtcdPorts({ members }: WithPorts): boolean {
  return members.some(({ etcdPort }) => etcdPort !== undefined);
}

/** Drops the ports from the record once etcd has left them. */
export function withoutLeftPorts<T extends WithPorts>(home: Home, record: T): T {
  const file = join(home.etcdSocketsFolder(record.name), PORTS_LEFT_FILE);
  if (!hasEtcdPorts(record) || !attempt(() => home.machine.factsOf(file))) return record;
  const members = record.members.map(({ etcdPort: _, ...member }) => ({ ...member, peerPort: NO_PORT }));
  return { ...record, members };
}
