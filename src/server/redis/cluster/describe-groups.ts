/** The replies to CLUSTER SLOTS, SHARDS, NODES, REPLICAS and INFO. */
import { SLOT_COUNT } from '../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import type { MemberAddress } from '../../../protocols/consensus/types.js';
import { echoed } from '../../store/commands/arity.js';
import type { Viewer } from '../context/server-context.js';
import { isReachable, nodeHash, type SlotGroup, visibleMembers } from './masters.js';
import { migrationMarks } from './migration-marks.js';

export function describeSlots(client: Viewer, groups: readonly SlotGroup[]): Reply {
  return groups.map(({ master, replicas, slots }) => [
    ...slots,
    ...[master, ...replicas].map(({ clientPort, host, id }) => [host, clientPort, nodeHash(client, id), []]),
  ]);
}

/** As in Redis, a master has one entry with all its ranges. */
export function describeShards(client: Viewer, groups: readonly SlotGroup[]): Reply {
  const describe = (member: MemberAddress, role: string, offset: number): Reply =>
    new MapReply([
      ['id', nodeHash(client, member.id)],
      ['port', member.clientPort],
      ['ip', member.host],
      ['endpoint', member.host],
      ['role', role],
      ['replication-offset', offset],
      ['health', isHealthy(client, member, groups) ? 'online' : 'failed'],
    ]);
  const members = visibleMembers(client);
  return members
    .filter((member) => masterAbove(member, groups) === undefined)
    .map((master) => {
      const own = groupsOf(master, groups);
      const offset = own.reduce((sum, group) => sum + group.offset, 0);
      const replicas = members.filter((member) => masterAbove(member, groups)?.id === master.id);
      return new MapReply([
        ['slots', own.flatMap(({ slots }) => slots)],
        [
          'nodes',
          [describe(master, 'master', offset), ...replicas.map((one) => describe(one, 'replica', offset))],
        ],
      ]);
    });
}

export function describeNodes(client: Viewer, groups: readonly SlotGroup[]): Reply {
  const lines = visibleMembers(client).map((member) => describeNode(client, groups, member));
  return `${lines.join('\n')}\n`;
}

/** The lines of CLUSTER NODES for the replicas of the master with that id. */
export function describeReplicas(client: Viewer, groups: readonly SlotGroup[], hash: BinaryString): Reply {
  const members = visibleMembers(client);
  const master = members.find(({ id }) => nodeHash(client, id) === hash);
  if (master === undefined) return new ErrorReply(`ERR Unknown node ${echoed(hash)}`);
  if (masterAbove(master, groups) !== undefined)
    return new ErrorReply('ERR The specified node is not a master');
  return members
    .filter((member) => masterAbove(member, groups)?.id === master.id)
    .map((member) => describeNode(client, groups, member));
}

function describeNode(client: Viewer, groups: readonly SlotGroup[], member: MemberAddress): string {
  const master = masterAbove(member, groups);
  const reachable = isReachable(client, member.id);
  const flags = [
    ...(member.id === client.server.configuration.nodeId ? ['myself'] : []),
    master === undefined ? 'master' : 'slave',
    ...(isHealthy(client, member, groups) ? [] : ['fail']),
  ];
  return [
    nodeHash(client, member.id),
    `${member.host}:${member.clientPort}@${member.peerPort}`,
    flags.join(','),
    master === undefined ? '-' : nodeHash(client, master.id),
    0,
    0,
    newestEpoch(groupsOf(master ?? member, groups)),
    reachable ? 'connected' : 'disconnected',
    ...groupsOf(member, groups).map(({ slots }) => slots.join('-')),
    ...(flags.includes('myself') ? migrationMarks(client) : []),
  ].join(' ');
}

/** Clients refuse to connect if the state is `fail`, so it is `ok` as long as any slots are served. */
export function describeState(client: Viewer, groups: readonly SlotGroup[]): Reply {
  const { address } = client.server.information;
  const slotsUp = groups.reduce((sum, { isUp, slots }) => sum + (isUp ? slots[1] - slots[0] + 1 : 0), 0);
  const lines = [
    `cluster_state:${slotsUp > 0 ? 'ok' : 'fail'}`,
    `cluster_slots_assigned:${SLOT_COUNT}`,
    `cluster_slots_ok:${slotsUp}`,
    'cluster_slots_pfail:0',
    `cluster_slots_fail:${SLOT_COUNT - slotsUp}`,
    `cluster_known_nodes:${visibleMembers(client).length}`,
    `cluster_size:${new Set(groups.map(({ master }) => master.id)).size}`,
    `cluster_current_epoch:${newestEpoch(groups)}`,
    `cluster_my_epoch:${newestEpoch(groupsOf(masterAbove(address, groups) ?? address, groups))}`,
  ];
  return `${lines.join('\r\n')}\r\n`;
}

/** If this node cannot serve a group, it vouches for none of its replicas: those that it reaches may be cut off with it. */
function isHealthy(client: Viewer, { id }: MemberAddress, groups: readonly SlotGroup[]): boolean {
  const replicated = groups.filter(({ replicas }) => replicas.some((replica) => replica.id === id));
  return isReachable(client, id) && (replicated.length === 0 || replicated.some(({ isUp }) => isUp));
}

function groupsOf({ id }: MemberAddress, groups: readonly SlotGroup[]): readonly SlotGroup[] {
  return groups.filter(({ master }) => master.id === id);
}

/** A replica has only one master in Redis, so this is that of its first group. Undefined for a node that is no replica. */
function masterAbove({ id }: MemberAddress, groups: readonly SlotGroup[]): MemberAddress | undefined {
  return groups.find(({ replicas }) => replicas.some((replica) => replica.id === id))?.master;
}

function newestEpoch(groups: readonly SlotGroup[]): number {
  return Math.max(0, ...groups.map(({ epoch }) => epoch));
}
