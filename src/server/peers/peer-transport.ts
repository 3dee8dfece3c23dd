/**
 * Carries frames between the nodes of a cluster: one connection per direction, proven before any frame is
 * parsed, and written once per turn. Delivery is not guaranteed, on purpose: a frame may be lost, but is
 * never changed, and never duplicated unless a fault is injected. The protocols above recover from lost
 * frames.
 *
 * This node connects to the other members. It also accepts _guests_: nodes of the cluster that are not members, as far
 * as it knows. While members change, a node that was away may have a leader that it has never heard of, and has to
 * answer it. So this node connects to a guest for as long as the guest is connected.
 */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import type { CarriedMessage } from '../../contracts/faults/faulty-link.js';
import { LateMessages } from '../../contracts/faults/late-messages.js';
import type { LinkDirection } from '../../contracts/faults/node-fault.js';
import { type PeerLink, PeerTraffic } from '../../contracts/report/peer-traffic.js';
import type { ProcessReport } from '../../contracts/report/process-report.js';
import { FLOOR } from '../../contracts/versions/releases.js';
import type { MemberAddress, NodeId } from '../../protocols/consensus/types.js';
import type { GroupRole } from '../replica/contract/node-replica.js';
import { mayRepeat, type ReplicaMessage, unbatched } from '../replica/contract/replica-message.js';
import { Sightings } from '../replica/contract/sightings.js';
import { SubscriberCounts } from '../replica/contract/subscriber-counts.js';
import { type BugLog, encodingFailed } from '../store/request-bugs.js';
import { ConnectionLog } from './connection-log.js';
import { encodedFrame } from './frames/frame-codec.js';
import { encodeLifeSign } from './frames/life-sign-codec.js';
import { NAME_BYTES_MAX } from './frames/names.js';
import { PartialFrame } from './frames/partial-frame.js';
import { HandshakeError, REFUSALS } from './handshake/handshake.js';
import { refusalOf } from './handshake/offer.js';
import { type IncomingHandlers, IncomingPeer } from './incoming-peer.js';
import { Sender } from './leader-deaths.js';
import type { LinkFaults } from './link-faults.js';
import { OutgoingPeers } from './outgoing-peers.js';
import type { TransportHandlers, TransportOptions } from './transport-options.js';

/** How often the receiver sees that a long message is arriving on a throttled link; less than an election timeout. */
const PART_MS = 50;
const SIGN: CarriedMessage = { bytes: 0, mayRepeat: false };

/** Delivers a message up to this share of its bytes; 1 for all of it. */
type Delivery = (share: number) => void;

export class PeerTransport {
  /** Injected faults. */
  readonly faults: LinkFaults;
  readonly traffic = new PeerTraffic();
  private readonly subscribers = new SubscriberCounts((count) => {
    for (const id of this.outgoing.ids) this.outgoing.get(id)?.sendCount(count);
  });
  /** A sighting leaves before the reply to its request, so that the client finds it on any node. */
  readonly sightings: Sightings = new Sightings(
    () => this.scheduler.wallMs(),
    (sighting) => {
      for (const id of this.outgoing.ids) this.outgoing.get(id)?.sendSighting(sighting);
      this.flushSoon();
    },
  );
  private isFlushDue = false;
  private readonly scheduler: Scheduler;
  /** The other members, at the addresses of their configuration. */
  private members: ReadonlyMap<NodeId, MemberAddress> = new Map();
  private formerMembers: readonly NodeId[] = [];
  /** Connections to the other members and to guests. */
  private readonly outgoing: OutgoingPeers;
  /** The proven connection from each member and guest. */
  private readonly incoming = new Map<NodeId, IncomingPeer>();
  /** Accepted but not yet proven, oldest first. */
  private readonly unproven = new Set<IncomingPeer>();
  private readonly log: ConnectionLog;
  private readonly late: LateMessages;
  private isRecovering = false;
  private closed = false;

  /** Has no peers until `setMembers`. Throws NameTooLongError if a name is too long to be sent. */
  constructor(private readonly options: TransportOptions) {
    this.scheduler = options.host.scheduler;
    this.log = new ConnectionLog(options);
    this.outgoing = new OutgoingPeers(options, this.traffic, this.log);
    this.late = new LateMessages(this.scheduler, options.limits.queueBytesMax, () => this.flush());
    this.faults = options.faults;
    this.faults.changed = () => this.late.deliverHealed();
    checkName(options.clusterId);
    checkName(options.self.id);
    checkName(options.self.host);
  }

  /**
   * Sets the members of the cluster, which may or may not include this node, and the names of all former members. A
   * former member is refused, and learns why. A node that is recovering may know too few members to raise the cluster
   * version. Throws NameTooLongError if a name is too long to be sent.
   */
  setMembers(
    members: readonly MemberAddress[],
    formerMembers: readonly NodeId[],
    isRecovering = false,
  ): void {
    this.isRecovering = isRecovering;
    const others = members.filter(({ id }) => id !== this.options.self.id);
    for (const member of others) checkName(member.id);
    this.members = new Map(others.map((member) => [member.id, member]));
    this.faults.locate(others);
    this.formerMembers = formerMembers;
    for (const id of formerMembers) {
      const connection = this.incoming.get(id);
      this.incoming.delete(id);
      // It will dial again, and be notified.
      connection?.refuse('removed', `${id} was removed from the cluster`);
    }
    this.updateOutgoing();
  }

  /** Opens the peer port and starts dialling. Rejects with the error of `listen`, such as EADDRINUSE. */
  async listen(handlers: TransportHandlers): Promise<void> {
    await this.options.port.open(
      (link) => this.accept(link, handlers),
      // The process may be out of file descriptors for a while; peers will dial again.
      (error) => this.log.refused({ who: 'unknown', kind: 'accept', reason: error.message }),
    );
    this.outgoing.startDialling({
      ...handlers,
      lifeSign: (from, roles) => this.receiveSign(from, () => handlers.lifeSign(from, roles)),
      peerUp: (peer) => {
        for (const count of this.subscribers.all()) this.outgoing.get(peer)?.sendCount(count);
        for (const sighting of this.sightings.all()) this.outgoing.get(peer)?.sendSighting(sighting);
        this.flushSoon();
        handlers.peerUp(peer);
      },
    });
  }

  /** The other members and the guests, and the current state of the links to them. */
  get peers(): ProcessReport['peers'] {
    return this.outgoing.ids.map((id) => ({
      id,
      connected: this.connected(id),
      sending: this.faults.conditionOf('out', id),
      receiving: this.faults.conditionOf('in', id),
    }));
  }

  get links(): readonly PeerLink[] {
    const outgoing = this.outgoing.ids.flatMap((id) => this.outgoing.get(id)?.report ?? []);
    const incoming = [...this.incoming].map(
      ([peer, { createdAtMs }]): PeerLink => ({ peer, direction: 'from', createdAtMs, unsentBytes: 0 }),
    );
    return [...outgoing, ...incoming];
  }

  /** The counts of a peer, or by default those of this node, whose changes reach all peers. */
  subscribersOf(node: NodeId = this.options.self.id): SubscriberCounts {
    if (node === this.options.self.id) return this.subscribers;
    return this.incoming.get(node)?.subscribers ?? new SubscriberCounts();
  }

  /** Whether this node can send to `peer` now. */
  connected(peer: NodeId): boolean {
    return this.outgoing.get(peer)?.connected === true && this.faults.on('out', peer)?.isCut !== true;
  }

  /** Whether this node and `peer` can send to each other now. */
  isLinked(peer: NodeId): boolean {
    return this.connected(peer) && this.incoming.has(peer);
  }

  /**
   * Queues a frame for the next `flush`. False: it was dropped, because `peer` is not connected or cannot
   * keep up.
   */
  send(peer: NodeId, frame: ReplicaMessage): boolean {
    try {
      return this.sendFrame(peer, frame);
    } catch (error) {
      const singles = unbatched(frame);
      if (singles.length > 1) return singles.map((each) => this.send(peer, each)).every(Boolean);
      const substitute = substituteFor(frame, error, this.options.log);
      return substitute !== null && this.sendFrame(peer, substitute);
    }
  }

  private sendFrame(peer: NodeId, frame: ReplicaMessage): boolean {
    const connection = this.outgoing.get(peer);
    const link = this.faults.on('out', peer);
    if (link === null) return connection?.send(frame) === true;
    // As in a network that loses the message: the sender is not notified.
    if (link.isCut) return true;
    if (connection?.connected !== true) return false;
    const bytes = encodedFrame(frame);
    this.carry('out', peer, { bytes: bytes.length, mayRepeat: mayRepeat(frame) }, () => {
      const partial = new PartialFrame(bytes);
      return (share) => {
        if (share < 1 || partial.hasBegun) connection.sendPart(partial, share);
        else connection.send(frame, (output) => output.writeLastingBytes(bytes));
      };
    });
    return true;
  }

  /** A faulty link may lose the sign. It cannot delay it, because no timer runs during a long turn. */
  sendLifeSign(roles: readonly GroupRole[]): void {
    const sign = encodeLifeSign(roles);
    for (const [peer, connection] of this.incoming) {
      const link = this.faults.on('out', peer);
      const isLost =
        link !== null && (link.isCut || link.arrivalsOf(SIGN, this.scheduler.nowMs()).length === 0);
      if (!isLost) connection.sendLifeSign(sign);
    }
  }

  /** Writes everything sent since the last flush, with one write per peer. */
  flush(): void {
    this.outgoing.flush();
  }

  /** Closes every link and timer without calling a handler again. Resolves when the port is free. */
  async close(): Promise<void> {
    this.closed = true;
    this.late.close();
    this.options.leaderDeaths?.close();
    for (const connection of [...this.unproven, ...this.incoming.values()]) connection.close();
    await Promise.all([this.outgoing.close(), this.options.port.close()]);
  }

  private flushSoon(): void {
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    this.scheduler.soon(() => {
      this.isFlushDue = false;
      if (!this.closed) this.flush();
    });
  }

  /** The address that a peer has proved is at least as new as the one in the configuration. */
  private updateOutgoing(): void {
    if (this.closed) return;
    const addresses = new Map(this.members);
    for (const { peer } of this.incoming.values()) if (peer !== null) addresses.set(peer.id, peer);
    this.outgoing.connectTo(addresses);
    this.agreeOnVersion();
  }

  /** The steps of `cluster-version.ts`. Guests count, because they may be members by now. */
  private agreeOnVersion(): void {
    const { clusterVersion, offer } = this.options;
    const peers = this.outgoing.ids.map((id) => this.incoming.get(id));
    const floor = FLOOR.clusterVersion;
    const ready = Math.min(
      offer.clusterVersion,
      ...peers.map((peer) => peer?.agreed.clusterVersion ?? floor),
    );
    if (!this.isRecovering)
      clusterVersion.raise(Math.min(ready, ...peers.map((peer) => peer?.ready ?? floor)));
    const { inForce } = clusterVersion;
    for (const connection of this.incoming.values()) {
      const refusal = refusalOf(connection.agreed, inForce);
      if (refusal !== null) connection.refuse('version', refusal.reason);
    }
    this.outgoing.announce({ ready, inForce });
  }

  private accept(link: Link, handlers: TransportHandlers): void {
    if (this.closed) {
      link.destroy();
      return;
    }
    this.makeRoom();
    const { leaderDeaths } = this.options;
    const sender = new Sender();
    const incoming: IncomingHandlers = {
      admit: (peer) => this.admit(peer),
      proven: (peer) => this.proven(peer, connection, handlers),
      announced: () => this.agreeOnVersion(),
      sighted: (sighting) => this.sightings.merge(sighting),
      identified: (identity) => leaderDeaths?.identify(sender, identity),
      frame: (from, frame, bytes) => {
        sender.note(frame);
        this.receive(from, frame, bytes, handlers);
      },
      partialFrame: (from) => this.receiveSign(from, () => handlers.partialFrame(from)),
      refused: (problem) => this.log.refused(problem),
      closed: () => {
        this.disconnected(connection, handlers);
        if (!this.closed) leaderDeaths?.connectionClosed(sender, handlers.leaderEnded);
      },
    };
    const connection = new IncomingPeer(link, this.options, incoming, this.traffic);
    this.unproven.add(connection);
  }

  private receive(from: NodeId, frame: ReplicaMessage, bytes: number, handlers: TransportHandlers): void {
    if (this.faults.on('in', from) === null) handlers.frame(from, frame);
    else {
      this.carry('in', from, { bytes, mayRepeat: mayRepeat(frame) }, () => (share) => {
        if (share < 1) handlers.partialFrame(from);
        else handlers.frame(from, frame);
      });
    }
  }

  /** A sign of life or an incomplete frame counts only if the faults of the link let it through. */
  private receiveSign(from: NodeId, deliver: () => void): void {
    if (this.closed) return;
    if (this.faults.on('in', from) === null) deliver();
    else this.carry('in', from, SIGN, () => deliver);
  }

  /** Delivers the message as often, and as late, as the faults of the link require. */
  private carry(
    direction: LinkDirection,
    peer: NodeId,
    message: CarriedMessage,
    newDelivery: () => Delivery,
  ): void {
    const nowMs = this.scheduler.nowMs();
    const link = this.faults.on(direction, peer);
    const isHealed = (): boolean => link !== null && this.faults.isHealed(direction, peer, link);
    for (const arrivalMs of link?.arrivalsOf(message, nowMs) ?? [nowMs]) {
      const delivery = newDelivery();
      // A cut also drops messages that are on their way.
      const deliver: Delivery = (share) => {
        if (this.faults.on(direction, peer)?.isCut !== true) delivery(share);
      };
      if (arrivalMs === nowMs) deliver(1);
      else if (this.late.add(arrivalMs, message.bytes, () => deliver(1), isHealed)) {
        this.deliverParts(arrivalMs - (link?.busyMs(message.bytes) ?? 0), arrivalMs, deliver, isHealed);
      }
    }
  }

  /** While a throttled link carries a long message, the receiver sees that it is arriving. */
  private deliverParts(beginMs: number, endMs: number, deliver: Delivery, isHealed: () => boolean): void {
    const deliverNext = (atMs: number): void => {
      if (atMs >= endMs) return;
      this.late.add(atMs, 0, () => {
        if (isHealed()) return;
        deliver((atMs - beginMs) / (endMs - beginMs));
        deliverNext(atMs + PART_MS);
      });
    };
    deliverNext(beginMs + PART_MS);
  }

  /**
   * Closes the oldest unproven connection, not the newest. A peer proves itself within milliseconds, so it
   * gets through even while others occupy the port.
   */
  private makeRoom(): void {
    if (this.unproven.size < this.options.limits.unprovenConnectionsMax) return;
    const [oldest] = this.unproven;
    if (oldest === undefined) return;
    oldest.refuse('crowd', 'too many connections had not proved their identity');
    this.unproven.delete(oldest);
  }

  /** Throws HandshakeError if `peer` may not connect, although it knows the secret. */
  private admit(peer: NodeId): void {
    if (this.formerMembers.includes(peer)) {
      throw new HandshakeError(`${peer} was removed from the cluster`, REFUSALS.removed);
    }
    if (this.members.has(peer) || this.incoming.has(peer)) return;
    const guests = [...this.incoming.keys()].filter((id) => !this.members.has(id));
    if (guests.length < this.options.limits.guestsMax) return;
    const reason = `${peer} is not a member, and too many such nodes are connected`;
    throw new HandshakeError(reason, REFUSALS.tooManyGuests);
  }

  /** A peer that connects again has lost its old connection, even if this side has not detected it. */
  private proven(peer: MemberAddress, connection: IncomingPeer, handlers: TransportHandlers): void {
    this.unproven.delete(connection);
    const former = this.incoming.get(peer.id);
    this.incoming.set(peer.id, connection);
    former?.refuse('doubled', `${peer.id} has connected again; its old connection was closed`);
    this.updateOutgoing();
    // The peer is running, so there is no reason to wait before dialling it.
    this.outgoing.dial(peer.id);
    handlers.peerConnected(peer.id);
  }

  private disconnected(connection: IncomingPeer, handlers: TransportHandlers): void {
    this.unproven.delete(connection);
    const id = connection.peer?.id;
    if (id === undefined || this.incoming.get(id) !== connection) return;
    this.incoming.delete(id);
    this.updateOutgoing();
    if (!this.closed) handlers.peerDisconnected(id);
  }
}

export class NameTooLongError extends Error {}

function checkName(name: string): void {
  if (Buffer.byteLength(name) <= NAME_BYTES_MAX) return;
  throw new NameTooLongError(`the name ${name} is longer than ${NAME_BYTES_MAX} bytes`);
}

/**
 * What to send for a frame whose reply could not be encoded. Null for a message of a stream, whose reader notices the gap. Any other
 * frame is part of the replication, so the error is thrown on.
 */
function substituteFor(frame: ReplicaMessage, error: unknown, log: BugLog): ReplicaMessage | null {
  const message = frame.type === 'shard' ? frame.message : frame;
  if (message.type !== 'forwardReply' && message.type !== 'readReply' && message.type !== 'stream')
    throw error;
  const value = encodingFailed(log, error, message.type === 'readReply');
  if (message.type === 'stream') return null;
  const answer = { ...message, reply: { value } };
  return frame.type === 'shard' ? { ...frame, message: answer } : answer;
}
