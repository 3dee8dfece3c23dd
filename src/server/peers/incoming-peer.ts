/** A connection accepted on the peer port. It is untrusted until it has proved which peer it is. */

import type { ProcessIdentity } from '../../base/host/identity.js';
import type { Link } from '../../base/host/link.js';
import type { Timeout } from '../../base/progress/timeouts.js';
import type { PeerTraffic } from '../../contracts/report/peer-traffic.js';
import type { MemberAddress, NodeId } from '../../protocols/consensus/types.js';
import type { ReplicaMessage } from '../replica/contract/replica-message.js';
import type { Sighting } from '../replica/contract/sightings.js';
import { type SubscriberCount, SubscriberCounts } from '../replica/contract/subscriber-counts.js';
import type { Announcement } from './cluster-version.js';
import type { ConnectionProblem } from './connection-log.js';
import {
  decodeAnnouncement,
  decodeFrame,
  decodeIdentity,
  decodeSighting,
  decodeSubscriberCount,
  FRAME_LENGTH_BYTES,
} from './frames/frame-codec.js';
import { FrameReader } from './frames/frame-reader.js';
import { MalformedFrameError } from './frames/malformed-frame-error.js';
import { AcceptorHandshake } from './handshake/acceptor-handshake.js';
import { HandshakeError, handshakeMessage } from './handshake/handshake.js';
import type { Offer } from './handshake/offer.js';
import type { TransportOptions } from './transport-options.js';

/** A chunk of this size shows a backlog, behind which a heartbeat may wait. */
const LONG_CHUNK_BYTES_MIN = 4096;

export interface IncomingHandlers {
  /** `peer` has proved its identity. Throws HandshakeError if this node refuses it all the same. */
  admit(peer: NodeId): void;
  /** The connection belongs to `peer`, which listens at this address. */
  proven(peer: MemberAddress): void;
  /** The peer has announced its cluster version. */
  announced(): void;
  sighted(sighting: Sighting): void;
  /** The peer has named its process. */
  identified(identity: ProcessIdentity): void;
  /** `bytes` is its size on the wire. */
  frame(from: NodeId, frame: ReplicaMessage, bytes: number): void;
  /** Part of a long frame has arrived, and the rest is still on its way. */
  partialFrame(from: NodeId): void;
  /** The connection is about to be closed for this reason. */
  refused(problem: ConnectionProblem): void;
  closed(): void;
}

export class IncomingPeer {
  /** The cluster version that the peer is ready for; 0 until it has announced one. */
  ready = 0;
  readonly subscribers = new SubscriberCounts();
  readonly createdAtMs: number;
  private readonly handshake: AcceptorHandshake;
  private readonly frames: FrameReader;
  private readonly deadline: Timeout;
  private readonly remoteAddress: string;
  /** Runs while a frame is incomplete, and sometimes a little longer. */
  private halfFrameTimer: Timeout | null = null;
  /** The peer and where it listens, once it is proven. */
  peer: MemberAddress | null = null;
  private ended = false;
  /** The peer has read the end of the handshake, so it cannot mistake a sign of life for a part of that. */
  private hasAnnounced = false;
  /** The size of the last frame that was read. */
  private frameBytes = 0;

  constructor(
    private readonly link: Link,
    private readonly options: TransportOptions,
    private readonly handlers: IncomingHandlers,
    private readonly traffic: PeerTraffic,
  ) {
    const { host, limits } = options;
    this.createdAtMs = host.scheduler.wallMs();
    this.handshake = new AcceptorHandshake(options, handlers.admit);
    this.frames = new FrameReader(limits.frameBytesMax);
    this.remoteAddress = link.remoteAddress ?? 'unknown';
    this.deadline = host.scheduler.timeouts.start(limits.handshakeMs, () => this.deadlinePassed());
    link.on('data', (chunk: Buffer) => this.take(chunk));
    link.on('error', () => link.destroy());
    link.on('close', () => {
      this.clearTimers();
      handlers.closed();
    });
  }

  get agreed(): Offer {
    return this.handshake.agreed;
  }

  /** The sign leaves before this returns, unless the peer does not read. */
  sendLifeSign(sign: Buffer): void {
    if (this.hasAnnounced && !this.ended && this.link.writableLength === 0) this.link.write(sign);
  }

  /** Closes at once. */
  close(): void {
    this.ended = true;
    this.clearTimers();
    this.link.destroy();
  }

  /** Closes and logs the reason. `kind` groups similar reasons. */
  refuse(kind: string, reason: string): void {
    this.report(kind, reason);
    this.close();
  }

  private deadlinePassed(): void {
    if (this.ended) this.close();
    else this.refuse('deadline', 'did not prove its identity in time');
  }

  private take(chunk: Buffer): void {
    if (this.ended) return;
    if (this.peer === null) this.takeHandshake(chunk);
    else {
      this.options.loop.beginInput();
      this.takeFrames(this.peer.id, chunk);
      this.options.loop.endInput();
    }
  }

  private takeHandshake(chunk: Buffer): void {
    try {
      const step = this.handshake.take(chunk);
      if (step === null) return;
      this.link.write(step.reply);
      this.peer = step.proven;
    } catch (error) {
      if (!(error instanceof HandshakeError)) throw error;
      this.refuseInHandshake(error);
      return;
    }
    if (this.peer === null) return;
    this.deadline.cancel();
    this.handlers.proven(this.peer);
  }

  /** Handling a frame may end this connection; no further frame is delivered then. */
  private takeFrames(peer: NodeId, chunk: Buffer): void {
    this.traffic.bytesReceived += chunk.length;
    let isSameFrame = this.frames.isHalfway;
    this.frames.push(chunk);
    while (!this.ended) {
      const frame = this.nextFrame(peer);
      if (frame === null) break;
      isSameFrame = false;
      if ('inForce' in frame) this.adopt(frame);
      else if ('subscribers' in frame) this.subscribers.set(frame);
      else if ('consumer' in frame) this.handlers.sighted(frame);
      else if ('bootId' in frame) this.handlers.identified(frame);
      else {
        this.traffic.messagesReceived += 1;
        this.handlers.frame(peer, frame, this.frameBytes);
      }
    }
    if (!this.frames.isHalfway || this.ended) return;
    // TCP may split any frame. That alone must not count as a long message, which holds off elections.
    if (isSameFrame || chunk.length >= LONG_CHUNK_BYTES_MIN) this.handlers.partialFrame(peer);
    this.awaitRestOfFrame();
  }

  private adopt({ inForce, ready }: Announcement): void {
    const { clusterVersion } = this.options;
    // Like the handshake, it does not count as traffic.
    this.traffic.bytesReceived -= this.frameBytes;
    this.ready = ready;
    this.hasAnnounced = true;
    if (inForce <= this.agreed.clusterVersion) clusterVersion.raise(inForce);
    if (clusterVersion.inForce >= inForce) this.handlers.announced();
    else this.refuse('version', `uses cluster version ${inForce}, which this node could not adopt`);
  }

  /** The idle timeout of the link does not work here: once it has fired, it is not restarted. */
  private awaitRestOfFrame(): void {
    if (this.halfFrameTimer !== null) {
      this.halfFrameTimer.restart();
      return;
    }
    const { host, limits } = this.options;
    this.halfFrameTimer = host.scheduler.timeouts.start(limits.halfFrameMs, () => {
      this.halfFrameTimer = null;
      if (this.frames.isHalfway) this.refuse('halfFrame', 'stopped in the middle of a frame');
    });
  }

  private nextFrame(
    peer: NodeId,
  ): ReplicaMessage | Announcement | SubscriberCount | Sighting | ProcessIdentity | null {
    try {
      const bytes = this.frames.next();
      if (bytes === null) return null;
      this.frameBytes = FRAME_LENGTH_BYTES + bytes.length;
      return (
        decodeAnnouncement(bytes) ??
        decodeSubscriberCount(bytes) ??
        decodeSighting(bytes) ??
        decodeIdentity(bytes) ??
        decodeFrame(bytes, peer, this.options.self.id)
      );
    } catch (error) {
      if (!(error instanceof MalformedFrameError)) throw error;
      this.refuse('frame', error.message);
      return null;
    }
  }

  private clearTimers(): void {
    this.deadline.cancel();
    this.halfFrameTimer?.cancel();
  }

  /** If the other side is a node, sends it the reason, so that both logs show the cause. */
  private refuseInHandshake({ code, reason }: HandshakeError): void {
    this.report(code ?? 'handshake', reason);
    this.ended = true;
    if (code === null) this.link.destroy();
    else {
      this.link.write(handshakeMessage(Uint8Array.of(code)));
      this.link.end(() => this.link.destroy());
    }
  }

  private report(kind: ConnectionProblem['kind'], reason: string): void {
    this.handlers.refused({ who: this.peer?.id ?? this.remoteAddress, kind, reason });
  }
}
