/**
 * CLUSTER SLOTS | SHARDS | NODES | INFO | MYID | KEYSLOT | COUNTKEYSINSLOT, for clients that look for the
 * leader. All slots belong to one group: its leader is the master, the other nodes are replicas.
 */
import { createHash } from 'node:crypto';
import { keySlot } from '../../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { isQuorum, isVoter, majorityOf } from '../../../../protocols/consensus/quorum.js';
import type { MemberAddress, NodeId } from '../../../../protocols/consensus/types.js';
import type { Answer } from '../../../replica/engine.js';
import type { NodeBehaviour } from '../catalog/node-command.js';
import { connectedMembers } from '../connected-members.js';
import type { Client } from '../server-context.js';

const SLOTS = 16_384;
const ID_DIGITS = 40;

export const clusterCommand: NodeBehaviour = {
  inTransaction: true,
  run: (client, [, subcommand = '', argument = ''], answer) => {
    if (upperCase(subcommand) === 'COUNTKEYSINSLOT') countKeysInSlot(client, argument, answer);
    else answer(describe(client, upperCase(subcommand), argument));
  },
};

function describe(client: Client, subcommand: string, argument: BinaryString): Reply {
  switch (subcommand) {
    case 'SLOTS':
      return slots(client);
    case 'SHARDS':
      return shards(client);
    case 'NODES':
      return nodes(client);
    case 'INFO':
      return clusterInfo(client);
    case 'MYID':
      return nodeHash(client, client.server.configuration.nodeId);
    default:
      return keySlot(argument);
  }
}

/** Forty hexadecimal digits, as clients of a Redis cluster expect them. */
export function nodeHash(client: Client, id: string): string {
  const { clusterId } = client.server.configuration;
  return createHash('sha256').update(`${clusterId}\0${id}`).digest('hex').slice(0, ID_DIGITS);
}

/**
 * Any node that reaches a majority serves every command, so it can stand in for a leader. A node that is cut off must not
 * attract clients: it names the last leader that it knew, or else a node on the other side.
 */
function masterOf({ server }: Client): NodeId {
  const { configuration, engine, events, information } = server;
  const { leader } = engine.status();
  if (leader !== null) return leader;
  const self = configuration.nodeId;
  const peers = information.peers().filter(({ id }) => isVoter(engine.configuration, id));
  const cut = peers.filter(({ receiving, sending }) => sending === 'cut' || receiving === 'cut');
  const linked = peers.filter((peer) => peer.connected && !cut.includes(peer));
  const last = peers.find(({ id }) => id === events.lastLeader);
  const hasMajority = isQuorum(
    engine.configuration,
    (id) => id === self || linked.some((peer) => peer.id === id),
  );
  if (!hasMajority) return (cut.find((peer) => peer === last) ?? cut[0] ?? last)?.id ?? self;
  // If the process of the last leader has ended, an election is under way.
  return last !== undefined && (last.connected || cut.includes(last)) ? last.id : self;
}

export function masterFirst(client: Client): readonly MemberAddress[] {
  const master = masterOf(client);
  const members = client.server.information.members();
  return [
    ...members.filter((member) => member.id === master),
    ...members.filter((member) => member.id !== master),
  ];
}

function slots(client: Client): Reply {
  const addresses = masterFirst(client).map((member) => [
    member.host,
    member.clientPort,
    nodeHash(client, member.id),
    [],
  ]);
  return [[0, SLOTS - 1, ...addresses]];
}

function shards(client: Client): Reply {
  const status = client.server.engine.status();
  const offset = status.engine === 'paxos' ? 0 : status.commitIndex;
  const nodeMaps = masterFirst(client).map(
    (member, position) =>
      new MapReply([
        ['id', nodeHash(client, member.id)],
        ['port', member.clientPort],
        ['ip', member.host],
        ['endpoint', member.host],
        ['role', position === 0 ? 'master' : 'replica'],
        ['replication-offset', offset],
        ['health', isReachable(client, member.id) ? 'online' : 'failed'],
      ]),
  );
  return [
    new MapReply([
      ['slots', [0, SLOTS - 1]],
      ['nodes', nodeMaps],
    ]),
  ];
}

/** The epoch is the leader's term. Paxos has no number that all nodes share. */
export function epochOf({ server }: Client): number {
  const status = server.engine.status();
  return status.engine === 'paxos' ? 0 : status.term;
}

/** Whether there is a leader or, under Paxos, a connected majority. */
export function canServe({ server }: Client): boolean {
  const status = server.engine.status();
  if (status.engine !== 'paxos') return status.leader !== null;
  return 1 + connectedMembers(server.information).length >= majorityOf(status.nodes.length);
}

export function isReachable(client: Client, id: string): boolean {
  const { configuration, information } = client.server;
  if (id === configuration.nodeId) return true;
  return information.peers().some((peer) => peer.id === id && peer.connected);
}

function nodes(client: Client): Reply {
  const { configuration, information } = client.server;
  const epoch = epochOf(client);
  const [master] = masterFirst(client);
  const lines = information.members().map((member) => {
    const isMaster = member.id === master?.id;
    const flags = [member.id === configuration.nodeId ? 'myself,' : '', isMaster ? 'master' : 'slave'].join(
      '',
    );
    const reachable = isReachable(client, member.id);
    return [
      nodeHash(client, member.id),
      `${member.host}:${member.clientPort}@${member.peerPort}`,
      reachable ? flags : `${flags},fail`,
      isMaster || master === undefined ? '-' : nodeHash(client, master.id),
      0,
      0,
      epoch,
      reachable ? 'connected' : 'disconnected',
      ...(isMaster ? [`0-${SLOTS - 1}`] : []),
    ].join(' ');
  });
  return `${lines.join('\n')}\n`;
}

function clusterInfo(client: Client): Reply {
  const { information } = client.server;
  const epoch = epochOf(client);
  const isUp = canServe(client);
  const lines = [
    `cluster_state:${isUp ? 'ok' : 'fail'}`,
    `cluster_slots_assigned:${SLOTS}`,
    `cluster_slots_ok:${isUp ? SLOTS : 0}`,
    'cluster_slots_pfail:0',
    `cluster_slots_fail:${isUp ? 0 : SLOTS}`,
    `cluster_known_nodes:${information.members().length}`,
    'cluster_size:1',
    `cluster_current_epoch:${epoch}`,
    `cluster_my_epoch:${epoch}`,
  ];
  return `${lines.join('\r\n')}\r\n`;
}

/** Counts the keys with a single read; `SCAN` would need many. */
function countKeysInSlot(client: Client, argument: BinaryString, answer: Answer): void {
  const slot = /^\d{1,5}$/.test(argument) ? Number(argument) : Number.NaN;
  if (!(slot < SLOTS)) {
    answer(new ErrorReply('ERR Invalid slot'));
    return;
  }
  const command = { kind: 'single', database: 0, arguments: ['#COUNTKEYSINSLOT', String(slot)] } as const;
  // As in Redis, each node counts the keys that it holds.
  client.server.engine.read(command, 'stale', answer);
}
