/** The replies to CLUSTER SLOTS, SHARDS, NODES, REPLICAS and INFO. */
import { SLOT_COUNT } from '../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import { slotsOf } from '../../../contracts/shards/slots.js';
import type { MemberAddress } from '../../../protocols/consensus/types.js';
import { echoed } from '../../store/commands/arity.js';
import type { Viewer } from '../context/server-context.js';
import type { SlotGroup, Topology } from '../shards/topology.js';
import { nodeHash } from './node-hash.js';

/** As in Redis, it leaves out the replicas that have failed, so that clients do not read from them. */
export function describeSlots(client: Viewer, topology: Topology): Reply {
  return topology.ranges().map(({ master, replicas, slots }) => {
    const nodes = [master, ...replicas.filter(({ id }) => topology.isReachable(id))];
    return [
      ...slots,
      ...nodes.map(({ clientPort, host, id }) => [host, clientPort, nodeHash(client, id), new MapReply([])]),
    ];
  });
}

/** As in Redis, a master has one entry with all its ranges. */
export function describeShards(client: Viewer, topology: Topology): Reply {
  const describe = (member: MemberAddress, role: string, offset: number): Reply =>
    new MapReply([
      ['id', nodeHash(client, member.id)],
      [client.server.configuration.tls ? 'tls-port' : 'port', member.clientPort],
      ['ip', member.host],
      ['endpoint', member.host],
      ['role', role],
      ['replication-offset', offset],
      ['health', topology.isHealthy(member.id) ? 'online' : 'fail'],
    ]);
  return topology.members
    .filter(({ id }) => topology.masterAbove(id) === undefined)
    .map((master) => {
      const own = groupsOf(master, topology);
      const offset = own.reduce((sum, group) => sum + group.offset, 0);
      const replicas = topology.replicasOf(master.id);
      return new MapReply([
        ['slots', own.flatMap(({ slots }) => slots)],
        [
          'nodes',
          [describe(master, 'master', offset), ...replicas.map((one) => describe(one, 'replica', offset))],
        ],
      ]);
    });
}

export function describeNodes(client: Viewer, topology: Topology): string {
  const lines = topology.members.map((member) => describeNode(client, topology, member));
  return `${lines.join('\n')}\n`;
}

/** The lines of CLUSTER NODES for the replicas of the master with that id. */
export function describeReplicas(client: Viewer, topology: Topology, hash: BinaryString): Reply {
  const master = topology.members.find(({ id }) => nodeHash(client, id) === hash);
  if (master === undefined) return new ErrorReply(`ERR Unknown node ${echoed(hash)}`);
  if (topology.masterAbove(master.id) !== undefined)
    return new ErrorReply('ERR The specified node is not a master');
  return topology.replicasOf(master.id).map((member) => describeNode(client, topology, member));
}

function describeNode(client: Viewer, topology: Topology, member: MemberAddress): string {
  const master = topology.masterAbove(member.id);
  const flags = [
    ...(member.id === topology.myself.id ? ['myself'] : []),
    master === undefined ? 'master' : 'slave',
    ...(topology.isHealthy(member.id) ? [] : ['fail']),
  ];
  return [
    nodeHash(client, member.id),
    `${member.host}:${member.clientPort}@${member.peerPort}`,
    flags.join(','),
    master === undefined ? '-' : nodeHash(client, master.id),
    0,
    0,
    topology.epoch,
    topology.isReachable(member.id) ? 'connected' : 'disconnected',
    ...groupsOf(member, topology).map(({ slots }) => (slots[0] === slots[1] ? slots[0] : slots.join('-'))),
    ...(flags.includes('myself') ? migrationMarks(client, topology) : []),
  ].join(' ');
}

/** Clients refuse to connect if the state is `fail`, so it is `ok` as long as any slots are served. */
export function describeState(topology: Topology): string {
  const groups = topology.ranges();
  const slotsUp = groups.reduce((sum, { isUp, slots }) => sum + (isUp ? slots[1] - slots[0] + 1 : 0), 0);
  const lines = [
    `cluster_state:${slotsUp > 0 ? 'ok' : 'fail'}`,
    `cluster_slots_assigned:${SLOT_COUNT}`,
    `cluster_slots_ok:${slotsUp}`,
    'cluster_slots_pfail:0',
    `cluster_slots_fail:${SLOT_COUNT - slotsUp}`,
    `cluster_known_nodes:${topology.members.length}`,
    `cluster_size:${new Set(groups.map(({ master }) => master.id)).size}`,
    `cluster_current_epoch:${topology.epoch}`,
    `cluster_my_epoch:${topology.epoch}`,
  ];
  return `${lines.join('\r\n')}\r\n`;
}

function groupsOf({ id }: MemberAddress, topology: Topology): readonly SlotGroup[] {
  return topology.ranges().filter(({ master }) => master.id === id);
}

/** `[slot->-target]` at the source and `[slot-<-source]` at the target. As in Redis, a node has them only in its own line. */
function migrationMarks(client: Viewer, topology: Topology): readonly string[] {
  const { engine, migrations } = client.server;
  if (engine.shards === null || client.endpoint?.host !== undefined) return [];
  const { all } = engine.shards;
  return all.flatMap(({ id, leader }) => {
    const migration = migrations.of(id);
    const other = migration?.isImporting ? leader : (migration?.exportsTo?.id ?? null);
    if (other === null) return [];
    const suffix = `-${migration?.isImporting ? '<' : '>'}-${nodeHash(client, other)}]`;
    const [first, last] = slotsOf(id, all.length);
    const marks = Array.from({ length: last - first + 1 }, (_, at) => `[${first + at}${suffix}`);
    return topology.earlyOwnerOf(id) === undefined ? marks : marks.slice(1);
  });
}
