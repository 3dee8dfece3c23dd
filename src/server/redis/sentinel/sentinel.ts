/**
 * SENTINEL, for clients that find their master that way. Every node acts as a sentinel of one master, which is the
 * leader and has the name of the cluster.
 *
 * A node serves data at the same port, so it cannot report `redis_mode:sentinel`. A client that demands that, such as StackExchange.Redis,
 * needs a standalone endpoint instead.
 */
import { ErrorReply, MapReply, NULL_ARRAY, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { majorityOf } from '../../../protocols/consensus/quorum.js';
import type { MemberAddress } from '../../../protocols/consensus/types.js';
import { nodeHash } from '../cluster/node-hash.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import { isRemote } from '../endpoint/identity.js';
import { Topology } from '../shards/topology.js';

type Caller = Viewer & Uses<'destroy' | 'push', 'sentinelClients'>;

const NO_LEADER = new ErrorReply(
  'NOTSUPPORTED Sentinel needs a leader, and Paxos has none. Connect to any node',
);
const MANY_LEADERS = new ErrorReply(
  'NOTSUPPORTED Sentinel needs one leader, and each shard has its own. Use a cluster client, or the endpoint',
);
const NO_SUCH_MASTER = new ErrorReply('ERR No such master with that name');
const NO_FAILOVER = new ErrorReply(
  'NOTSUPPORTED the nodes elect their leader. To change it, run: conclave leader transfer',
);

type Fields = readonly (readonly [name: string, value: string | number])[];

export const sentinel: NodeBehaviour<Caller> = {
  run: immediately((client, [, given = '', name]) => {
    const { configuration, engine } = client.server;
    const subcommand = upperCase(given);
    if (engine.transferLeadership === null) return NO_LEADER;
    if (engine.shards !== null) return MANY_LEADERS;
    if (subcommand === 'MYID') return nodeHash(client, topologyOf(client).myself.id);
    const isKnown = name === undefined || name === configuration.clusterName;
    if (isKnown && name !== undefined) client.server.sentinelClients.asked(client);
    if (isKnown) return answerAbout(client, subcommand);
    return subcommand === 'GET-MASTER-ADDR-BY-NAME' ? NULL_ARRAY : NO_SUCH_MASTER;
  }),
};

/**
 * A client of Sentinel stays with the master that it was given, so a node that may lose the election must not stand in. A remote client
 * gets the address of the endpoint, which is right whichever node wins.
 */
function lacksMaster(client: Caller): boolean {
  const topology = topologyOf(client);
  return !isRemote(client) && !topology.canServe && topology.masterAbove(topology.myself.id) === undefined;
}

/** The master comes first. It needs an address even while there is none, and gets that of the last leader, or of any other node. */
function membersFor(client: Caller): readonly MemberAddress[] {
  const topology = topologyOf(client);
  const { members, myself } = topology;
  const others = members.filter(({ id }) => id !== myself.id);
  const former = others.find(({ id }) => id === client.server.events.lastLeader) ?? others[0];
  const master = lacksMaster(client) ? former : topology.groups()[0]?.master;
  return members.toSorted((one, other) => Number(other.id === master?.id) - Number(one.id === master?.id));
}

function topologyOf({ endpoint, server }: Caller): Topology {
  return new Topology(server, endpoint);
}

function answerAbout(client: Caller, subcommand: string): Reply {
  const members = membersFor(client);
  const [master, ...replicas] = members;
  if (master === undefined) return NO_SUCH_MASTER;
  switch (subcommand) {
    case 'GET-MASTER-ADDR-BY-NAME':
      return lacksMaster(client) ? NULL_ARRAY : [master.host, String(master.clientPort)];
    case 'MASTER':
      return describeMaster(client, master, replicas.length);
    case 'MASTERS':
      return [describeMaster(client, master, replicas.length)];
    case 'SENTINELS':
      return members
        .filter(({ id }) => id !== topologyOf(client).myself.id)
        .map((member) => describe(client, member, 'sentinel', nodeHash(client, member.id), []));
    case 'CKQUORUM':
      return topologyOf(client).canServe
        ? new SimpleString('OK a majority of the nodes has elected a leader')
        : new ErrorReply('CLUSTERDOWN this node knows no leader');
    case 'FAILOVER':
      return NO_FAILOVER;
    default:
      return replicas.map((replica) => describeReplica(client, replica, master));
  }
}

function describeMaster(client: Caller, master: MemberAddress, others: number): Reply {
  const { configuration, engine } = client.server;
  return describe(client, master, 'master', configuration.clusterName, [
    ['role-reported', 'master'],
    ['config-epoch', topologyOf(client).epoch],
    ['num-slaves', others],
    ['num-other-sentinels', others],
    ['quorum', majorityOf(engine.configuration.voters.length)],
    ['down-after-milliseconds', configuration.electionTimeoutMs],
  ]);
}

/** A node without a leader vouches for no replica: it and those that it reaches may be the side that is cut off. */
function isHealthyReplica(client: Caller, { id }: MemberAddress): boolean {
  return topologyOf(client).isHealthy(id);
}

function describeReplica(client: Caller, replica: MemberAddress, master: MemberAddress): Reply {
  return describe(client, replica, 'slave', `${replica.host}:${replica.clientPort}`, [
    ['role-reported', 'slave'],
    ['master-link-status', isHealthyReplica(client, replica) ? 'ok' : 'err'],
    ['master-host', master.host],
    ['master-port', master.clientPort],
    ['slave-priority', 100],
  ]);
}

/**
 * A node that is cut off does not call its master `s_down`, since its clients may still reach that. A crashed one is `disconnected`
 * at once, as in Redis. Without that flag, node-redis 5 would try its address for ever.
 */
function flagsOf(client: Caller, member: MemberAddress, role: string): string {
  if (role === 'master' && lacksMaster(client)) return 's_down,master,disconnected';
  // Gateways to etcd have no connections to each other, so they cannot tell.
  const hasCrashed =
    ENGINES[client.server.engine.kind].hasOwnData && topologyOf(client).isDisconnected(member.id);
  if (role === 'master') return hasCrashed ? 'master,disconnected' : role;
  const isUp =
    role === 'slave' ? isHealthyReplica(client, member) : topologyOf(client).isReachable(member.id);
  return isUp ? role : `s_down,${role},disconnected`;
}

function describe(client: Caller, member: MemberAddress, role: string, name: string, more: Fields): Reply {
  const fields: Fields = [
    ['name', name],
    ['ip', member.host],
    ['port', member.clientPort],
    ['runid', nodeHash(client, member.id)],
    ['flags', flagsOf(client, member, role)],
    ...more,
  ];
  return new MapReply(fields.map(([field, value]) => [field, String(value)]));
}
