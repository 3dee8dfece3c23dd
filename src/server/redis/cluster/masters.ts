/** The nodes as clients of Redis Cluster and Sentinel see them. Without shards, the leader is the master of all slots. */

import { createHash } from 'node:crypto';
import { ENGINES, isLedReport } from '../../../contracts/report/engines.js';
import { isServing } from '../../../contracts/report/etcd-report.js';
import type { ProcessReport } from '../../../contracts/report/process-report.js';
import type { SlotRange } from '../../../contracts/shards/slots.js';
import { isQuorum, isVoter } from '../../../protocols/consensus/quorum.js';
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import type { NodeInformation, UsesServer, Viewer } from '../context/server-context.js';

const ID_DIGITS = 40;

/** Forty hexadecimal digits, as clients of a Redis cluster expect them. */
export function nodeHash(client: Viewer, id: string): string {
  const { clusterId } = client.server.configuration;
  return createHash('sha256').update(`${clusterId}\0${id}`).digest('hex').slice(0, ID_DIGITS);
}

/** The same on every node, and unlike the hash of any node. */
export function clusterHash(client: Viewer): string {
  return nodeHash(client, '');
}

/**
 * Any node that reaches a majority serves every command, so it can stand in for a leader. A node that is cut off must not
 * attract clients: it names the last leader that it knew, or else a node on the other side.
 */
function masterOf({ server }: Viewer): NodeId {
  const { configuration, engine, events, information } = server;
  const { leader } = engine.status();
  if (leader !== null) return leader;
  const self = configuration.nodeId;
  const peers = information.peers().filter(({ id }) => isVoter(engine.configuration, id));
  const cut = peers.filter(isCut);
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

/** A client that can reach only the endpoint sees one node, which has the address of the endpoint. */
export function visibleMembers({ endpoint, server: { information } }: Viewer): readonly MemberAddress[] {
  if (endpoint?.host === undefined) return information.members();
  return [{ ...information.address, host: endpoint.host, clientPort: endpoint.port }];
}

/** Whether this node names itself as the master only because it knows no better one. */
export function isStandIn(client: Viewer): boolean {
  return !canServe(client) && masterOf(client) === client.server.configuration.nodeId;
}

export function masterFirst(client: Viewer, master: NodeId = masterOf(client)): readonly MemberAddress[] {
  const members = visibleMembers(client);
  return [
    ...members.filter((member) => member.id === master),
    ...members.filter((member) => member.id !== master),
  ];
}

/** The epoch is the leader's term. Paxos has no number that all nodes share. */
export function epochOf({ server }: Viewer): number {
  const status = server.engine.status();
  return isLedReport(status) ? status.term : 0;
}

/** Whether there is a leader or, under Paxos, a connected majority of the voters. */
export function canServe({ server }: Viewer): boolean {
  const status = server.engine.status();
  if (status.engine === 'etcd') return isServing(status);
  if (isLedReport(status)) return status.leader !== null;
  const connected = [
    server.configuration.nodeId,
    ...connectedMembers(server.information).map(({ id }) => id),
  ];
  return isQuorum(server.engine.configuration, (id) => connected.includes(id));
}

export function isReachable(client: UsesServer<'configuration' | 'information'>, id: string): boolean {
  const { configuration, information } = client.server;
  if (id === configuration.nodeId) return true;
  return information.peers().some((peer) => peer.id === id && peer.connected && !isCut(peer));
}

/**
 * Whether the connection to a node is lost without a partition, as when its process has ended. Gateways to etcd have no connections to
 * each other, so they cannot tell.
 */
export function isDisconnected({ server: { engine, information } }: Viewer, id: NodeId): boolean {
  if (!ENGINES[engine.kind].hasOwnData) return false;
  return information.peers().some((peer) => peer.id === id && !peer.connected && !isCut(peer));
}

function isCut({ receiving, sending }: ProcessReport['peers'][number]): boolean {
  return sending === 'cut' || receiving === 'cut';
}

/** Which other members this node can send to. A connected node that is not a member replicates and decides nothing. */
export function connectedMembers(information: NodeInformation): readonly MemberAddress[] {
  const connected = information.peers().filter((peer) => peer.connected);
  return information.members().filter(({ id }) => connected.some((peer) => peer.id === id));
}

/** A range of slots and its nodes, which is what Redis Cluster calls a shard. */
export interface SlotGroup {
  readonly slots: SlotRange;
  readonly master: MemberAddress;
  /** None of them is the master of any group. */
  readonly replicas: readonly MemberAddress[];
  /** The term. */
  readonly epoch: number;
  /** The commit index; 0 if this node does not know it. */
  readonly offset: number;
  /** Whether this node expects its commands to succeed. */
  readonly isUp: boolean;
}
