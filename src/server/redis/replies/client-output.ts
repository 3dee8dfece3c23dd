/**
 * Sends replies to a client in the order of its requests: one write for all replies of a turn, in pieces that
 * show whether a slow client still reads. A client that reads nothing is disconnected only at a limit on memory.
 */

import type { Link } from '../../../base/host/link.js';
import type { Scheduler } from '../../../base/host/scheduler.js';
import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import type { Reply } from '../../../base/resp/reply.js';
import { replyBytes } from '../../../base/resp/reply-size.js';
import { bytesOf, type Piece, type ProtocolVersion } from '../../../base/resp/reply-writer.js';
import type { NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { closeGently } from '../../../door/admission/close-gently.js';
import type { BugLog } from '../../store/request-bugs.js';
import { type ClientMemory, type OutputHolder, OWN_BYTES } from '../limits/client-memory.js';
import { ReplyQueue, type ReplySlot, type Withhold } from './reply-queue.js';
import { ReplySpool } from './reply-spool.js';

const MEBIBYTE = 1024 * 1024;
/** Above this many unread bytes, requests wait and no more replies are encoded, until the client or its spool takes some. */
const UNREAD_BYTES_PAUSE = MEBIBYTE;
/** The most that is passed to the socket at once. */
const PIECE_BYTES_MAX = 256 * 1024;

/** Which replies a message may overtake: see `ReplyQueue`. */
export type PushOrder = 'push' | 'pushInOrder' | 'pushBehindReplies';

/** What the outputs of all connections share. */
interface OutputContext {
  readonly configuration: Pick<NodeConfiguration, 'limits'>;
  readonly incidents: { limitReached(client: OutputOwner, action: string): void };
  readonly log: BugLog;
  readonly memory: ClientMemory;
  readonly scheduler: Scheduler;
  readonly statistics: { bytesSent: number; writes: number };
}

/** What an output needs of its connection. */
interface OutputOwner {
  readonly isTool: boolean;
  readonly isProbe: boolean;
  /** Nothing is sent while this is true. */
  readonly holdsReplies: boolean;
  /** Requests have arrived that can start only once earlier replies have left. */
  readonly hasBacklog: boolean;
  /** Everything was sent that may be sent now. */
  afterFlush(): void;
  /** The client must be disconnected. */
  drop(reason: string): void;
}

export class ClientOutput implements OutputHolder {
  readonly replies: ReplyQueue;
  readonly spool: ReplySpool;
  isHurried = false;
  /** Whether the statistics include what it sends. */
  isCounted = true;
  /** An injected fault drops everything that is not sent yet. */
  isLost = false;
  /** The last flush sent nothing, because of `holdsReplies`. */
  isHeld = false;
  /** When a reply was last passed to the socket. */
  sentMs = Number.NEGATIVE_INFINITY;
  /** The bytes of this connection that are counted in the memory of all connections. */
  private notedBytes = 0;
  private notedBuiltBytes = 0;
  /** The count is updated at once when the reply queue grows beyond this, and otherwise after the flush. */
  private noteAboveBytes = OWN_BYTES;
  /**
   * Taken from the reply queue but not yet written to the socket, and the size of the buffer that it is part
   * of.
   */
  private unsent: Buffer | null = null;
  private unsentBytes = 0;
  private flushIsDue = false;
  /** Since when the client is expected to read, and for how long it may read nothing. */
  private awaited = { sinceMs: 0, timeoutMs: 0 };
  private closed = false;

  /** `isShared`: the endpoint has a copy of the socket, and keeps that open for the client's last reads. */
  constructor(
    private readonly link: Link,
    private readonly server: OutputContext,
    private readonly owner: OutputOwner,
    private readonly isShared = false,
  ) {
    const { outputBytesMax } = server.configuration.limits;
    this.replies = new ReplyQueue(
      server.log,
      outputBytesMax,
      Math.min(outputBytesMax, UNREAD_BYTES_PAUSE),
      (bytes) => this.hasRoom(bytes),
      (bytes) => {
        this.note();
        if (server.memory.fits(bytes)) return true;
        server.incidents.limitReached(
          owner,
          'rejected a read with TRYAGAIN, because too many replies were waiting',
        );
        return false;
      },
    );
    this.spool = new ReplySpool(server.memory, server.scheduler, () => this.flushSoon());
    link.on('drain', () => {
      link.setTimeout(0);
      this.isHurried = false;
      this.spool.noteRead();
      this.flush();
    });
    link.on('timeout', () => {
      const leftMs = server.scheduler.timeouts.leftMs(
        this.awaited.sinceMs,
        this.awaited.timeoutMs,
        SLOW_MACHINE,
      );
      if (leftMs > 0) link.setTimeout(Math.ceil(leftMs));
      else this.readsNothing();
    });
  }

  get bytes(): number {
    return this.closed ? 0 : this.replies.bytes + this.unsentBytes + this.link.writableLength;
  }

  /** With the spool. */
  get totalBytes(): number {
    return this.bytes + this.spool.bytes;
  }

  get builtBytes(): number {
    return this.replies.heldBytes + this.replies.overheadBytes;
  }

  get isUnread(): boolean {
    return this.bytes > UNREAD_BYTES_PAUSE;
  }

  /** Whether the socket takes no more until the client reads. */
  get awaitsReader(): boolean {
    return this.link.writableNeedDrain;
  }

  get isCaughtUp(): boolean {
    return this.bytes === this.replies.heldBytes && this.spool.bytes === 0;
  }

  /** Whether requests must wait. */
  get isBackedUp(): boolean {
    const { pendingBytes } = this;
    return pendingBytes > OWN_BYTES && (pendingBytes > UNREAD_BYTES_PAUSE || this.server.memory.isScarce);
  }

  /** Whether every request that was taken is answered, and every answer was passed to the socket. */
  get isDone(): boolean {
    return (
      this.replies.waiting === 0 &&
      this.replies.encodedBytes === 0 &&
      this.unsent === null &&
      this.spool.bytes === 0
    );
  }

  hurry(unreadMs: number): void {
    if (this.link.writableLength === 0) return;
    this.isHurried = true;
    this.expectRead(unreadMs);
  }

  evict(): void {
    this.owner.drop('had the most replies waiting when the memory for replies was used up');
  }

  /** Whether there is room for the reply to a read that could run again. */
  mayKeep(slot: ReplySlot, reply: Reply): boolean {
    return !this.server.memory.isScarce || (this.isDue(slot) && this.mayEncode(replyBytes(reply)));
  }

  /** Whether a read that was put off should run now. If not, a flush follows when that may have changed. */
  mayRepeat(slot: ReplySlot, bytes: number): boolean {
    const { memory } = this.server;
    if (!this.isDue(slot) || !this.mayEncode(bytes)) return false;
    if (bytes < OWN_BYTES || memory.mayExpectMore) return true;
    memory.notify(this);
    return false;
  }

  /** Call this after a slot was filled. Many may be in one turn, so the others must know before it ends. */
  filled(slot: ReplySlot): void {
    if (this.replies.bytes + this.replies.overheadBytes <= this.noteAboveBytes) return;
    this.note();
    if (!slot.mayRepeat) this.server.memory.keepCeiling();
  }

  /** Messages cannot wait for room as replies do. If all connections hold too much, those that are behind end. */
  push(order: PushOrder, reply: Reply, protocol: ProtocolVersion, withhold: Withhold | null): void {
    const { memory } = this.server;
    if (memory.isFull && (this.isUnread || (memory.isAtCeiling && this.link.writableLength > OWN_BYTES))) {
      memory.evictions += 1;
      this.owner.drop('has unread messages while the memory for replies is used up');
      return;
    }
    this.replies[order](reply, protocol, withhold);
    if (this.isUnread) this.note();
    this.flushSoon();
  }

  /** Flushes at the end of this turn, with all replies that are ready by then. */
  flushSoon(): void {
    if (this.flushIsDue || this.closed) return;
    this.flushIsDue = true;
    this.server.scheduler.soon(this.flushNow);
  }

  /** Updates the memory count of all connections. */
  note(): void {
    const { bytes, overheadBytes } = this.replies;
    this.noteAboveBytes = bytes + overheadBytes + OWN_BYTES;
    const change = this.bytes + overheadBytes - this.notedBytes;
    this.notedBytes += change;
    const builtChange = this.builtBytes - this.notedBuiltBytes;
    this.notedBuiltBytes += builtChange;
    if (change !== 0 || builtChange !== 0) this.server.memory.changeOutput(change, builtChange);
  }

  /** `last` follows all replies. The client may then take `lingerMs` to close its side. */
  end(last = '', lingerMs?: number): void {
    const { link } = this;
    if (link.writableEnded) return;
    if (this.isShared) link.end(last, () => link.destroy()).resume();
    else closeGently(link, this.server.scheduler, last, lingerMs);
  }

  close(): void {
    this.closed = true;
    this.replies.clear();
    this.spool.clear();
    this.unsent = null;
    this.unsentBytes = 0;
    this.note();
    this.server.memory.forget(this);
  }

  private readonly flushNow = (): void => {
    this.flushIsDue = false;
    if (!this.closed) this.flush();
  };

  private flush(): void {
    this.isHeld = !this.isLost && this.owner.holdsReplies;
    while (!this.isHeld && this.link.writableLength <= UNREAD_BYTES_PAUSE) {
      // What leaves the spool counts against the limit, and would use up the reserve.
      if (this.spool.bytes > 0 && this.awaitsReader && this.server.memory.isScarce) break;
      const piece = this.spool.take() ?? this.nextPiece();
      if (piece.length === 0) break;
      this.server.memory.endClaim(this);
      if (this.isLost) continue;
      if (this.isCounted) {
        this.server.statistics.bytesSent += piece.length;
        this.server.statistics.writes += 1;
      }
      this.sentMs = this.server.scheduler.nowMs();
      if (!this.link.write(piece, 'latin1')) this.waitForReader();
    }
    if (this.link.writableNeedDrain && this.owner.hasBacklog)
      this.spool.fill(() => (this.owner.hasBacklog ? this.nextPiece() : ''));
    if (this.replies.hasOverflowed) this.owner.drop('has too many unread replies');
    else this.owner.afterFlush();
  }

  private nextPiece(): Piece {
    const whole = this.unsent ?? this.replies.take();
    // Text is short, but takes much more memory than its length while it waits behind other writes.
    if (typeof whole === 'string')
      return whole === '' || this.link.writableLength === 0 ? whole : bytesOf(whole);
    if (this.unsent === null) this.unsentBytes = whole.length;
    this.unsent = whole.length > PIECE_BYTES_MAX ? whole.subarray(PIECE_BYTES_MAX) : null;
    if (this.unsent === null) this.unsentBytes = 0;
    return whole.subarray(0, PIECE_BYTES_MAX);
  }

  /** Whether `bytes` more of replies may be encoded; if so, they are counted at once. */
  private hasRoom(bytes: number): boolean {
    if (!this.mayEncode(bytes)) return false;
    if (bytes < OWN_BYTES) return true;
    this.notedBytes += bytes;
    this.server.memory.changeOutput(bytes, 0);
    return true;
  }

  /** A short reply waits only for its own client to read. */
  private mayEncode(bytes: number): boolean {
    const { memory } = this.server;
    if (bytes >= OWN_BYTES) return memory.hasRoom(this, bytes);
    return !memory.isFull || this.pendingBytes - this.replies.heldBytes <= OWN_BYTES;
  }

  private isDue(slot: ReplySlot): boolean {
    return this.replies.isNext(slot) && this.pendingBytes - this.replies.heldBytes <= UNREAD_BYTES_PAUSE;
  }

  /** The spool cannot take back what the socket holds, so that does not count while it is open. */
  private get pendingBytes(): number {
    return this.bytes - (this.spool.isOpen ? this.link.writableLength : 0);
  }

  private waitForReader(): void {
    if (!this.isHurried) this.expectRead(this.server.configuration.limits.halfRequestMs);
  }

  /** Only the socket's own timer sees a write that progresses slowly. It knows nothing of stalls, so it is set again for those. */
  private expectRead(timeoutMs: number): void {
    this.awaited = { sinceMs: this.server.scheduler.nowMs(), timeoutMs };
    this.link.setTimeout(timeoutMs);
  }

  /** As in Redis, a client within the limits may take as long as it likes, for example at a breakpoint. */
  private readsNothing(): void {
    const { configuration, memory } = this.server;
    const { outputBytesTotalMax } = configuration.limits;
    if (this.isHurried) memory.evictions += 1;
    if (this.spool.isFull || this.replies.countOwedBytes() > outputBytesTotalMax)
      this.owner.drop(
        `read nothing while more than ${outputBytesTotalMax / MEBIBYTE} MiB of replies were unread`,
      );
    else if (this.isHurried) this.owner.drop('read nothing while other clients waited for memory');
    else this.waitForReader();
  }
}
