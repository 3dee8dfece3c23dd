/** The settings and handlers of the transport between nodes. */

import type { EventLoop } from '../../base/host/event-loop.js';
import type { Connect, Link } from '../../base/host/link.js';
import type { Log } from '../../base/host/log.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import type { MemberAddress } from '../../contracts/configuration/configuration.js';
import type { GroupId, NodeId, Term } from '../../protocols/consensus/types.js';
import type { GroupRole } from '../replica/contract/node-replica.js';
import type { ReplicaMessage } from '../replica/contract/replica-message.js';
import type { ClusterVersion } from './cluster-version.js';
import type { Offer } from './handshake/offer.js';
import type { LeaderDeaths } from './leader-deaths.js';
import type { LinkFaults } from './link-faults.js';

/** All that the transport uses of its process, so that the simulator can run it. */
export interface TransportHost {
  readonly scheduler: Scheduler;
  readonly connect: Connect;
  /** Uniform in [0, 1). */
  random(): number;
  /** For nonces, so nobody may be able to predict them. */
  readonly randomBytes: (count: number) => Buffer;
}

/** The port on which a node accepts its peers. Its links close by themselves once the other side has. */
export interface PeerPort {
  /** Rejects with the error of `listen`, such as EADDRINUSE. `failed` gets the errors of accepting. */
  open(accept: (link: Link) => void, failed: (error: Error) => void): Promise<void>;
  /** Resolves when the port is free. */
  close(): Promise<void>;
}

export interface TransportOptions {
  readonly host: TransportHost;
  readonly port: PeerPort;
  readonly self: MemberAddress;
  readonly clusterId: string;
  /** Hexadecimal. */
  readonly secret: string;
  readonly faults: LinkFaults;
  readonly offer: Offer;
  readonly clusterVersion: ClusterVersion;
  readonly log: Pick<Log, 'error' | 'warn'>;
  readonly loop: EventLoop;
  /** Only with read leases. The transport closes it. */
  readonly leaderDeaths?: LeaderDeaths | undefined;
  readonly limits: TransportLimits;
}

/** Errors thrown by these handlers are not the peer's fault, and are not caught. */
export interface TransportHandlers {
  frame(from: NodeId, frame: ReplicaMessage): void;
  /** Part of a long frame has arrived, and the rest is still on its way. */
  partialFrame(from: NodeId): void;
  /** The peer makes progress with long work. That keeps it from sending the messages of these groups. */
  lifeSign(from: NodeId, roles: readonly GroupRole[]): void;
  /** This node can send to `peer` now. */
  peerUp(peer: NodeId): void;
  /** `peer` can send to this node now. */
  peerConnected(peer: NodeId): void;
  /** The connection on which `peer` sends has closed, after the last of its frames. */
  peerDisconnected(peer: NodeId): void;
  /** This node can no longer send to `peer`. The last messages may or may not have arrived. */
  peerDown(peer: NodeId): void;
  /** `peer`, which belongs to the cluster, reports that this node was removed from it. */
  removed(peer: NodeId): void;
  /** The process that led `term` of a group has ended. Only `leaderDeaths` finds such a proof. */
  leaderEnded(term: Term, groupId: GroupId): void;
}

export interface TransportLimits {
  readonly frameBytesMax: number;
  /** Bytes waiting for one peer in this process; further frames are dropped. */
  readonly queueBytesMax: number;
  /** From connecting to the last message of the handshake. */
  readonly handshakeMs: number;
  /** How long a frame may stay incomplete without another byte. */
  readonly halfFrameMs: number;
  readonly reconnectMsMin: number;
  readonly reconnectMsMax: number;
  /** Accepted connections that are not proven yet. Beyond this, the oldest is closed. */
  readonly unprovenConnectionsMax: number;
  /** Connected nodes that are not members. Beyond this, further ones are refused. */
  readonly guestsMax: number;
}

const MEBIBYTE = 1024 * 1024;

export const DEFAULT_TRANSPORT_LIMITS: TransportLimits = {
  frameBytesMax: 128 * MEBIBYTE,
  queueBytesMax: 64 * MEBIBYTE,
  handshakeMs: 2000,
  halfFrameMs: 10_000,
  reconnectMsMin: 20,
  reconnectMsMax: 500,
  unprovenConnectionsMax: 64,
  guestsMax: 32,
};
