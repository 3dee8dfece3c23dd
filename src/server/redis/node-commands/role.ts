/** ROLE and the section `# Replication` of INFO, in the format of Redis. Offsets are log indexes. */

import type { Reply } from '../../../base/resp/reply.js';
import type { MemberAddress } from '../../../protocols/consensus/types.js';
import { clusterHash } from '../cluster/node-hash.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import { isMaster, isSoleMaster, portOf } from '../endpoint/identity.js';
import { Topology } from '../shards/topology.js';

type Caller = Viewer & Uses<'interceptor'>;
type Field = readonly [name: string, value: string | number];

interface AsMaster {
  readonly offset: number;
  readonly replicas: readonly (MemberAddress & { readonly offset: number })[];
}

interface AsReplica {
  readonly offset: number;
  readonly host: string;
  readonly port: number;
  readonly isLinked: boolean;
  /** Without redirects, a replica forwards writes. */
  readonly isReadOnly: boolean;
}

export const role: NodeBehaviour<Caller & Uses<'hasAskedForRoles'>> = {
  inTransaction: true,
  run: immediately(roleOf),
};

function roleOf(client: Caller & Uses<'hasAskedForRoles'>): Reply {
  client.hasAskedForRoles = true;
  const own = replicationOf(client);
  if ('host' in own) return ['slave', own.host, own.port, own.isLinked ? 'connected' : 'connect', own.offset];
  const replicas = own.replicas.map(({ clientPort, host, offset }) => [host, `${clientPort}`, `${offset}`]);
  return ['master', own.offset, replicas];
}

/** The ID stays the same for the life of the cluster, whichever node answers. */
export function replicationFields(client: Caller): readonly Field[] {
  const own = replicationOf(client);
  return [
    ...('host' in own ? replicaFields(own) : masterFields(client, own)),
    ['master_failover_state', 'no-failover'],
    ['master_replid', clusterHash(client)],
    ['master_replid2', '0'.repeat(40)],
    ['master_repl_offset', own.offset],
    ['second_repl_offset', -1],
    ['repl_backlog_active', 0],
    ['repl_backlog_size', 1024 * 1024],
    ['repl_backlog_first_byte_offset', 0],
    ['repl_backlog_histlen', 0],
  ];
}

/** The addresses of the replicas would lead a client of the endpoint around it. */
function masterFields({ endpoint }: Caller, { replicas }: AsMaster): readonly Field[] {
  const lines = (endpoint === null ? replicas : []).map(
    ({ clientPort, host, offset }, at): Field => [
      `slave${at}`,
      `ip=${host},port=${clientPort},state=online,offset=${offset},lag=0`,
    ],
  );
  return [['role', 'master'], ['connected_slaves', replicas.length], ...lines];
}

function replicaFields({ host, isLinked, isReadOnly, offset, port }: AsReplica): readonly Field[] {
  return [
    ['role', 'slave'],
    ['master_host', host],
    ['master_port', port],
    ['master_link_status', isLinked ? 'up' : 'down'],
    ['master_last_io_seconds_ago', isLinked ? 0 : -1],
    ['master_sync_in_progress', 0],
    ['slave_repl_offset', offset],
    ['slave_read_only', Number(isReadOnly)],
    ['connected_slaves', 0],
  ];
}

function replicationOf(client: Caller): AsMaster | AsReplica {
  const { server } = client;
  // After an injected failover, the new master has the same address.
  if (client.interceptor?.failures.isOnReplica) {
    const { host } = server.information.address;
    return { offset: 0, host, port: portOf(client), isLinked: true, isReadOnly: true };
  }
  if (isSoleMaster(client)) return { offset: 0, replicas: [] };
  const topology = new Topology(server);
  const { id } = topology.self;
  const offset = topology.offsetOf(id);
  if (isMaster(client, topology)) {
    const replicas = topology.replicasOf(id).filter((replica) => topology.isReachable(replica.id));
    return { offset, replicas: replicas.map((one) => ({ ...one, offset: topology.offsetOf(one.id) })) };
  }
  const master = topology.masterAbove();
  return {
    offset,
    host: master?.host ?? '',
    port: master?.clientPort ?? 0,
    isLinked: topology.isHealthy(id) && (master !== undefined || topology.canServe),
    isReadOnly: server.engine.shards?.sharding.redirects === true,
  };
}
