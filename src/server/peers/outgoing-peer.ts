/** The connection on which this node sends to a peer: dialled, proven, and dialled again when lost. */

import type { Link } from '../../base/host/link.js';
import type { Cancel } from '../../base/host/scheduler.js';
import type { PeerLink, PeerTraffic } from '../../contracts/report/peer-traffic.js';
import type { MemberAddress } from '../../protocols/consensus/types.js';
import type { ReplicaMessage } from '../replica/contract/replica-message.js';
import type { Sighting } from '../replica/contract/sightings.js';
import type { SubscriberCount } from '../replica/contract/subscriber-counts.js';
import type { Announcement } from './cluster-version.js';
import type { ConnectionLog } from './connection-log.js';
import {
  encodeAnnouncement,
  type encodeFrame,
  encodeIdentity,
  encodeSighting,
  encodeSubscriberCount,
} from './frames/frame-codec.js';
import { decodeLifeSigns } from './frames/life-sign-codec.js';
import type { PartialFrame } from './frames/partial-frame.js';
import { DialerHandshake } from './handshake/dialer-handshake.js';
import { HandshakeError } from './handshake/handshake.js';
import { FLOOR_OFFER, type Offer, refusalOf } from './handshake/offer.js';
import { SendQueue } from './send-queue.js';
import type { TransportHandlers, TransportOptions } from './transport-options.js';

/** When closing, the last messages are still written, unless the peer reads nothing for this long. */
const LINGER_MS = 1000;

export class OutgoingPeer {
  private readonly queue: SendQueue;
  private link: Link | null = null;
  /** Was begun and must be completed before the next frame. */
  private partial: PartialFrame | null = null;
  /** When the connection was proven, in monotonic milliseconds; null until then. */
  private provenAtMs: number | null = null;
  /** The same moment on the wall clock. */
  private createdAtMs = 0;
  private agreed: Offer = FLOOR_OFFER;
  private closed = false;
  private cancelRetry: Cancel | undefined;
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

  /** Null unless it is connected. */
  get report(): PeerLink | null {
    const { createdAtMs, provenAtMs, link } = this;
    if (provenAtMs === null || link === null) return null;
    return {
      peer: this.peer.id,
      direction: 'to',
      createdAtMs,
      unsentBytes: this.queue.bytes + link.writableLength,
    };
  }

  /** Whether the connection goes to this node at this address. */
  leadsTo({ host, id, peerPort }: MemberAddress): boolean {
    const { peer } = this;
    return id === peer.id && host === peer.host && peerPort === peer.peerPort;
  }

  /** Connects now, unless a connection is open or being opened. */
  dial(handlers: TransportHandlers): void {
    if (this.closed || this.link !== null) return;
    this.cancelRetry?.();
    const { self, clusterId, host, secret, limits, offer } = this.options;
    const handshake = new DialerHandshake(
      secret,
      offer,
      { clusterId, from: self, to: this.peer.id },
      host.randomBytes,
    );
    const link = host.connect({ host: this.peer.host, port: this.peer.peerPort });
    this.link = link;
    const deadline = host.scheduler.timeouts.start(limits.handshakeMs, () =>
      this.giveUp(link, 'did not finish the handshake in time'),
    );
    link.on('connect', () => link.write(handshake.opening));
    link.on('data', (chunk) => {
      if (this.receive(link, handshake, chunk, handlers)) deadline.cancel();
    });
    link.on('error', (error) => this.note(error.message));
    link.on('close', () => {
      deadline.cancel();
      this.lost(handlers);
    });
  }

  /**
   * Returns false and drops the frame if the peer is not connected, cannot keep up, or would reject the
   * frame. Pass `encode` for a frame that is already encoded.
   */
  send(frame: ReplicaMessage, encode?: typeof encodeFrame): boolean {
    const { link } = this;
    if (this.provenAtMs === null || link === null || this.closed) return false;
    if (this.partial !== null) this.sendPart(this.partial, 1);
    const sent = this.queue.add(frame, link, encode);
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
    const { agreed, link } = this;
    if (this.provenAtMs === null || link === null || this.closed) return;
    const refusal = refusalOf(agreed, announcement.inForce);
    if (refusal !== null) this.giveUp(link, refusal.reason);
    else {
      if (this.partial !== null) this.sendPart(this.partial, 1);
      this.flush();
      link.write(encodeAnnouncement(announcement));
    }
  }

  sendCount(count: SubscriberCount): void {
    this.sendFact(encodeSubscriberCount(count));
  }

  sendSighting(sighting: Sighting): void {
    this.sendFact(encodeSighting(sighting));
  }

  /** No injected fault or full queue may drop it. If the peer is far behind, the next connection brings it all facts instead. */
  private sendFact(frame: Buffer): void {
    const { queue, link } = this;
    if (!this.connected || link === null || this.closed) return;
    if (this.partial !== null) this.sendPart(this.partial, 1);
    const { frameBytesMax, queueBytesMax } = this.options.limits;
    if (queue.bytes + link.writableLength > queueBytesMax + frameBytesMax)
      this.giveUp(link, 'does not read its messages');
    else queue.addPiece(frame);
  }

  flush(): void {
    if (this.provenAtMs === null || this.link === null) return;
    const bytes = this.queue.flush(this.link);
    if (bytes === 0) return;
    this.traffic.bytesSent += bytes;
    this.traffic.writes += 1;
  }

  /** Resolves when everything is closed. Sent frames are still written, as long as the peer reads. */
  close(): Promise<void> {
    this.flush();
    this.closed = true;
    this.cancelRetry?.();
    const { link } = this;
    if (link === null) return Promise.resolve();
    link.setTimeout(LINGER_MS).once('timeout', () => link.destroy());
    if (this.provenAtMs === null) link.destroy();
    else link.end(() => link.destroy());
    return new Promise((resolve) => void link.once('close', () => resolve()));
  }

  /** True once the handshake is done. After it, the peer sends only signs of life on this connection. */
  private receive(
    link: Link,
    handshake: DialerHandshake,
    chunk: Buffer,
    handlers: TransportHandlers,
  ): boolean {
    if (this.provenAtMs !== null) {
      handlers.lifeSign(this.peer.id, decodeLifeSigns(chunk));
      return false;
    }
    try {
      const step = handshake.take(chunk);
      if (step === null) return false;
      if (step === 'removed') {
        this.giveUp(link, 'refused the connection: this node was removed from the cluster');
        handlers.removed(this.peer.id);
        return false;
      }
      if (step !== 'welcome') {
        link.write(step);
        return false;
      }
      this.agreed = handshake.agreed;
      const refusal = refusalOf(this.agreed, this.announcement.inForce);
      if (refusal !== null) throw refusal;
    } catch (error) {
      if (!(error instanceof HandshakeError)) throw error;
      this.giveUp(link, error.reason);
      return false;
    }
    this.established(handlers);
    return true;
  }

  private established(handlers: TransportHandlers): void {
    if (this.closed) return;
    const { scheduler } = this.options.host;
    this.provenAtMs = scheduler.nowMs();
    this.createdAtMs = scheduler.wallMs();
    this.loggedReason = '';
    this.announce(this.announcement);
    const identity = this.options.leaderDeaths?.own;
    if (identity) this.sendFact(encodeIdentity(identity));
    handlers.peerUp(this.peer.id);
  }

  private lost(handlers: TransportHandlers): void {
    const { provenAtMs } = this;
    this.link = null;
    this.provenAtMs = null;
    this.queue.clear();
    this.partial = null;
    if (this.closed) return;
    this.cancelRetry = this.options.host.scheduler.after(this.nextDelayMs(provenAtMs), () =>
      this.dial(handlers),
    );
    if (provenAtMs !== null) handlers.peerDown(this.peer.id);
  }

  /**
   * Waits longer each time, unless the last connection held. Connections that break at once must not cause a
   * rush of new ones.
   */
  private nextDelayMs(provenAtMs: number | null): number {
    const { host, limits } = this.options;
    const { reconnectMsMin, reconnectMsMax } = limits;
    const held = provenAtMs !== null && host.scheduler.nowMs() - provenAtMs >= reconnectMsMax;
    if (held) this.failures = 0;
    const delayMs = Math.min(reconnectMsMax, reconnectMsMin * 2 ** this.failures);
    this.failures += 1;
    // Random, so that nodes that lost each other do not keep dialling at the same moment.
    return delayMs * (0.5 + host.random() / 2);
  }

  private giveUp(link: Link, reason: string): void {
    this.note(reason);
    link.destroy();
  }

  private note(reason: string): void {
    if (reason === this.loggedReason || this.closed) return;
    if (this.log.dialled(this.peer.id, reason)) this.loggedReason = reason;
  }
}
