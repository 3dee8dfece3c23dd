/** The connections on which this node sends, one to each peer: dialled, proven, and dialled again when lost. */

import { createConnection, type Socket } from 'node:net';
import { OutputBuffer } from '../../base/bytes/output-buffer.js';
import { NEWER_REDIS_VERSION } from '../../base/resp/catalog/description.js';
import { timeouts } from '../../base/system/process-timeouts.js';
import type { PeerLink, PeerTraffic } from '../../contracts/report/peer-traffic.js';
import type { MemberAddress, NodeId } from '../../protocols/consensus/types.js';
import type { ReplicaMessage } from '../replica/contract/replica-message.js';
import type { Sighting } from '../replica/contract/sightings.js';
import type { SubscriberCount } from '../replica/contract/subscriber-counts.js';
import { QUIET_POLLS_VERSION } from '../store/revised-commands.js';
import { ANNOUNCING_PROTOCOL, type Announcement } from './cluster-version.js';
import type { ConnectionLog } from './connection-log.js';
import {
  encodeAnnouncement,
  encodeFrame,
  encodeIdentity,
  encodeSighting,
  encodeSubscriberCount,
  FRAME_LENGTH_BYTES,
} from './frames/frame-codec.js';
import { decodeLifeSigns, LIFE_SIGNS_PROTOCOL } from './frames/life-sign-codec.js';
import type { PartialFrame } from './frames/partial-frame.js';
import { DialerHandshake } from './handshake/dialer-handshake.js';
import { HandshakeError } from './handshake/handshake.js';
import { NO_OFFER, type Offer, refusalOf } from './handshake/offer.js';
import { IDENTITY_PROTOCOL } from './leader-deaths.js';
import type { TransportHandlers, TransportLimits, TransportOptions } from './transport-options.js';

/** When closing, the last messages are still written, unless the peer reads nothing for this long. */
const LINGER_MS = 1000;

class OutgoingPeer {
  private readonly queue: SendQueue;
  private socket: Socket | null = null;
  /** Was begun and must be completed before the next frame. */
  private partial: PartialFrame | null = null;
  /** When the connection was proven, in monotonic milliseconds; null until then. */
  private provenAtMs: number | null = null;
  private agreed: Offer = NO_OFFER;
  private closed = false;
  private retryTimer: NodeJS.Timeout | null = null;
  private failures = 0;
  /** The last reason that was logged, so that an unreachable peer does not fill the log. */
  private loggedReason = '';

  constructor(
    private readonly peer: MemberAddress,
    private readonly options: TransportOptions,
    private readonly traffic: PeerTraffic,
    private readonly log: ConnectionLog,
    private announcement: Announcement,
  ) {
    this.queue = new SendQueue(options.limits);
  }

  get connected(): boolean {
    return this.provenAtMs !== null;
  }

  /** The version of the protocol on the newest connection. */
  get protocol(): number {
    return this.agreed.protocol;
  }

  /** Null unless it is connected. */
  get link(): PeerLink | null {
    const { provenAtMs, socket } = this;
    if (provenAtMs === null || socket === null) return null;
    const createdAtMs = Math.floor(performance.timeOrigin + provenAtMs);
    return {
      peer: this.peer.id,
      direction: 'to',
      createdAtMs,
      unsentBytes: this.queue.bytes + socket.writableLength,
    };
  }

  /** Whether the connection goes to this node at this address. */
  leadsTo({ host, id, peerPort }: MemberAddress): boolean {
    const { peer } = this;
    return id === peer.id && host === peer.host && peerPort === peer.peerPort;
  }

  /** Connects now, unless a connection is open or being opened. */
  dial(handlers: TransportHandlers): void {
    if (this.closed || this.socket !== null) return;
    if (this.retryTimer !== null) clearTimeout(this.retryTimer);
    this.retryTimer = null;
    const { self, clusterId, secret, limits, offer } = this.options;
    const handshake = new DialerHandshake(secret, offer, { clusterId, from: self, to: this.peer.id });
    const socket = createConnection({ host: this.peer.host, port: this.peer.peerPort, noDelay: true });
    this.socket = socket;
    const deadline = timeouts.start(limits.handshakeMs, () =>
      this.giveUp(socket, 'did not finish the handshake in time'),
    );
    socket.on('connect', () => socket.write(handshake.opening));
    socket.on('data', (chunk) => {
      if (this.receive(socket, handshake, chunk, handlers)) deadline.cancel();
    });
    socket.on('error', (error) => this.note(error.message));
    socket.on('close', () => {
      deadline.cancel();
      this.lost(handlers);
    });
  }

  /**
   * Returns false and drops the frame if the peer is not connected, cannot keep up, or would reject the
   * frame. Pass `encode` for a frame that is already encoded.
   */
  send(frame: ReplicaMessage, encode?: typeof encodeFrame): boolean {
    const { socket } = this;
    if (this.provenAtMs === null || socket === null || this.closed) return false;
    if (this.partial !== null) this.sendPart(this.partial, 1);
    const sent = this.queue.add(frame, socket, this.protocol, encode);
    if (sent === 'tooLarge') this.note(`dropped a frame of type ${frame.type} that exceeds the size limit`);
    if (sent !== 'queued') return false;
    this.traffic.messagesSent += 1;
    return true;
  }

  /**
   * Sends a frame up to the given share of its bytes; 1 completes it. Does nothing if it is complete already, because
   * another frame followed it, or if it was lost with its connection, or if the peer would reject it.
   */
  sendPart(frame: PartialFrame, share: number): void {
    const isTooLarge = frame.bytes.length > this.options.limits.frameBytesMax;
    if (this.provenAtMs === null || this.closed || isTooLarge) return;
    if (frame !== this.partial) {
      if (frame.hasBegun) return;
      if (this.partial !== null) this.sendPart(this.partial, 1);
      this.partial = frame;
    }
    this.queue.addPiece(frame.next(share));
    if (share < 1) return;
    this.partial = null;
    this.traffic.messagesSent += 1;
  }

  /** Sends it now, and first on every later connection. No injected fault or full queue may drop it. */
  announce(announcement: Announcement): void {
    this.announcement = announcement;
    const { agreed, socket } = this;
    if (this.provenAtMs === null || socket === null || this.closed) return;
    const refusal = refusalOf(agreed, announcement.inForce);
    if (refusal !== null) this.giveUp(socket, refusal.reason);
    else if (agreed.protocol >= ANNOUNCING_PROTOCOL) {
      if (this.partial !== null) this.sendPart(this.partial, 1);
      this.flush();
      socket.write(encodeAnnouncement(announcement));
    }
  }

  sendCount(count: SubscriberCount): void {
    if (this.agreed.clusterVersion >= NEWER_REDIS_VERSION) this.sendFact(encodeSubscriberCount(count));
  }

  sendSighting(sighting: Sighting): void {
    if (this.agreed.clusterVersion >= QUIET_POLLS_VERSION) this.sendFact(encodeSighting(sighting));
  }

  /** No injected fault or full queue may drop it. If the peer is far behind, the next connection brings it all facts instead. */
  private sendFact(frame: Buffer): void {
    const { queue, socket } = this;
    if (!this.connected || socket === null || this.closed) return;
    if (this.partial !== null) this.sendPart(this.partial, 1);
    const { frameBytesMax, queueBytesMax } = this.options.limits;
    if (queue.bytes + socket.writableLength > queueBytesMax + frameBytesMax)
      this.giveUp(socket, 'does not read its messages');
    else queue.addPiece(frame);
  }

  flush(): void {
    if (this.provenAtMs === null || this.socket === null) return;
    const bytes = this.queue.flush(this.socket);
    if (bytes === 0) return;
    this.traffic.bytesSent += bytes;
    this.traffic.writes += 1;
  }

  /** Resolves when everything is closed. Sent frames are still written, as long as the peer reads. */
  close(): Promise<void> {
    this.flush();
    this.closed = true;
    if (this.retryTimer !== null) clearTimeout(this.retryTimer);
    const { socket } = this;
    if (socket === null) return Promise.resolve();
    socket.setTimeout(LINGER_MS, () => socket.destroy());
    if (this.provenAtMs === null) socket.destroy();
    else socket.destroySoon();
    return new Promise((resolve) => void socket.once('close', () => resolve()));
  }

  /** True once the handshake is done. After it, the peer sends only signs of life on this connection. */
  private receive(
    socket: Socket,
    handshake: DialerHandshake,
    chunk: Buffer,
    handlers: TransportHandlers,
  ): boolean {
    if (this.provenAtMs !== null) {
      if (this.protocol >= LIFE_SIGNS_PROTOCOL) handlers.lifeSign(this.peer.id, decodeLifeSigns(chunk));
      else this.giveUp(socket, 'peer sent data on a send-only connection');
      return false;
    }
    try {
      const step = handshake.take(chunk);
      if (step === null) return false;
      if (step === 'removed') {
        this.giveUp(socket, 'refused the connection: this node was removed from the cluster');
        handlers.removed(this.peer.id);
        return false;
      }
      if (step !== 'welcome') {
        socket.write(step);
        return false;
      }
      this.agreed = handshake.agreed;
      const refusal = refusalOf(this.agreed, this.announcement.inForce);
      if (refusal !== null) throw refusal;
    } catch (error) {
      if (!(error instanceof HandshakeError)) throw error;
      this.giveUp(socket, error.reason);
      return false;
    }
    this.established(handlers);
    return true;
  }

  private established(handlers: TransportHandlers): void {
    if (this.closed) return;
    this.provenAtMs = performance.now();
    this.loggedReason = '';
    this.announce(this.announcement);
    const identity = this.options.leaderDeaths?.own;
    if (identity && this.protocol >= IDENTITY_PROTOCOL) this.sendFact(encodeIdentity(identity));
    handlers.peerUp(this.peer.id);
  }

  private lost(handlers: TransportHandlers): void {
    const { provenAtMs } = this;
    this.socket = null;
    this.provenAtMs = null;
    this.queue.clear();
    this.partial = null;
    if (this.closed) return;
    this.retryTimer = setTimeout(() => this.dial(handlers), this.nextDelayMs(provenAtMs));
    if (provenAtMs !== null) handlers.peerDown(this.peer.id);
  }

  /**
   * Waits longer each time, unless the last connection held. Connections that break at once must not cause a
   * rush of new ones.
   */
  private nextDelayMs(provenAtMs: number | null): number {
    const { reconnectMsMin, reconnectMsMax } = this.options.limits;
    const held = provenAtMs !== null && performance.now() - provenAtMs >= reconnectMsMax;
    if (held) this.failures = 0;
    const delayMs = Math.min(reconnectMsMax, reconnectMsMin * 2 ** this.failures);
    this.failures += 1;
    // Random, so that nodes that lost each other do not keep dialling at the same moment.
    return delayMs * (0.5 + Math.random() / 2);
  }

  private giveUp(socket: Socket, reason: string): void {
    this.note(reason);
    socket.destroy();
  }

  private note(reason: string): void {
    if (reason === this.loggedReason || this.closed) return;
    if (this.log.dialled(this.peer.id, reason)) this.loggedReason = reason;
  }
}

/** `tooLarge`: the peer would always reject it. */
type Sent = 'queued' | 'full' | 'tooLarge';

/**
 * Frames waiting to be written to one peer. Bounded: frames that do not fit are dropped whole, and Raft sends
 * them again.
 */
export class SendQueue {
  private readonly output = new OutputBuffer();

  constructor(private readonly limits: Pick<TransportLimits, 'frameBytesMax' | 'queueBytesMax'>) {}

  get bytes(): number {
    return this.output.length;
  }

  /**
   * Adds a frame, unless the queue and what `socket` still holds would exceed the limit. An empty queue
   * accepts any frame, so that a large one is not rejected forever.
   */
  add(frame: ReplicaMessage, socket: Socket, protocol: number, encode = encodeFrame): Sent {
    const { output, limits } = this;
    const queued = output.length;
    const waiting = queued + socket.writableLength;
    if (waiting >= limits.queueBytesMax) return 'full';
    try {
      encode(output, frame, protocol);
    } catch (error) {
      output.truncate(queued);
      throw error;
    }
    const frameBytes = output.length - queued;
    const tooLarge = frameBytes - FRAME_LENGTH_BYTES > limits.frameBytesMax;
    const full = waiting > 0 && waiting + frameBytes > limits.queueBytesMax;
    if (!tooLarge && !full) return 'queued';
    output.truncate(queued);
    return tooLarge ? 'tooLarge' : 'full';
  }

  /** Adds a piece of a frame, whatever the limit: without it, the peer could not read what follows. */
  addPiece(piece: Buffer): void {
    this.output.writeLastingBytes(piece);
  }

  /** Passes everything to the socket in a single system write. Returns the number of bytes. */
  flush(socket: Socket): number {
    const { output } = this;
    const { length } = output;
    if (length === 0) return 0;
    const pieces = output.take();
    if (pieces.length > 1) socket.cork();
    for (const piece of pieces) socket.write(piece);
    if (pieces.length > 1) socket.uncork();
    // Usually the operating system has accepted all of it at once.
    if (socket.writableLength === 0) output.reuse();
    return length;
  }

  clear(): void {
    this.output.clear();
  }
}

/** Keeps a connection to each of the peers. */
export class OutgoingPeers {
  private readonly peers = new Map<NodeId, OutgoingPeer>();
  /** Connections that are no longer needed, until the last frames are written. */
  private readonly leaving = new Set<Promise<void>>();
  /** Null until `startDialling`. */
  private handlers: TransportHandlers | null = null;
  private announcement: Announcement = { ready: 1, inForce: 1 };

  constructor(
    private readonly options: TransportOptions,
    private readonly traffic: PeerTraffic,
    private readonly log: ConnectionLog,
  ) {}

  get ids(): readonly NodeId[] {
    return [...this.peers.keys()];
  }

  get(id: NodeId): OutgoingPeer | undefined {
    return this.peers.get(id);
  }

  /** Connects to exactly these nodes. A connection that leads to the right address is kept. */
  connectTo(addresses: ReadonlyMap<NodeId, MemberAddress>): void {
    for (const [id, peer] of this.peers) {
      const address = addresses.get(id);
      if (address === undefined || !peer.leadsTo(address)) this.disconnect(id, peer);
    }
    for (const [id, address] of addresses) {
      if (this.peers.has(id)) continue;
      const peer = new OutgoingPeer(address, this.options, this.traffic, this.log, this.announcement);
      this.peers.set(id, peer);
      this.dial(id);
    }
  }

  /** Before this, no connection is opened. */
  startDialling(handlers: TransportHandlers): void {
    this.handlers = handlers;
    for (const id of this.peers.keys()) this.dial(id);
  }

  dial(id: NodeId): void {
    if (this.handlers !== null) this.peers.get(id)?.dial(this.handlers);
  }

  /** Does nothing if it is the same as the last one. */
  announce(announcement: Announcement): void {
    const { inForce, ready } = this.announcement;
    if (announcement.inForce === inForce && announcement.ready === ready) return;
    this.announcement = announcement;
    for (const peer of this.peers.values()) peer.announce(announcement);
  }

  flush(): void {
    for (const peer of this.peers.values()) peer.flush();
  }

  /** Resolves when everything is closed. Sent frames are still written, as long as the peers read. */
  async close(): Promise<void> {
    await Promise.all([...[...this.peers.values()].map((peer) => peer.close()), ...this.leaving]);
  }

  private disconnect(id: NodeId, peer: OutgoingPeer): void {
    const { connected } = peer;
    this.peers.delete(id);
    const closed = peer.close().then(() => void this.leaving.delete(closed));
    this.leaving.add(closed);
    if (connected) this.handlers?.peerDown(id);
  }
}
