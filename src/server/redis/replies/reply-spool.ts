/**
 * Reads in place of a client that sends its whole pipeline before it reads, as redis-py does. A node takes requests only as fast as
 * their replies leave, so each side would otherwise wait for the other. A client that keeps reading needs no spool.
 */

import type { Cancel, Scheduler } from '../../../base/host/scheduler.js';
import { bytesOf, type Piece } from '../../../base/resp/reply-writer.js';
import { Queue } from '../../replica/shared/queue.js';
import type { ClientMemory } from '../limits/client-memory.js';

/** A client that reads nothing for this long is probably still writing. A wrong guess only costs memory. */
const STALL_MS = 50;
/** Encoding more at once would delay the heartbeats. */
const TURN_BYTES_MAX = 4 * 1024 * 1024;

export class ReplySpool {
  bytes = 0;
  /** The client has stopped reading while its requests wait. */
  isOpen = false;
  /** The client has read while all spools were full, so it is slow, and does not wait for the node. */
  hasSlowReader = false;
  private readonly pieces = new Queue<Buffer>();
  private cancelTimer: Cancel | null = null;

  /** `ready` is called when `fill` can take more. */
  constructor(
    private readonly memory: ClientMemory,
    private readonly scheduler: Scheduler,
    private readonly ready: () => void,
  ) {}

  get isFull(): boolean {
    return this.isOpen && !this.memory.hasSpoolRoom;
  }

  /** Call this while requests wait behind unread replies. It takes pieces until one is empty. */
  fill(nextPiece: () => Piece): void {
    if (this.cancelTimer !== null) return;
    if (!this.isOpen) {
      this.continueAfter(STALL_MS);
      return;
    }
    const bytesMax = this.bytes + TURN_BYTES_MAX;
    while (this.memory.hasSpoolRoom && this.bytes < bytesMax) {
      const piece = nextPiece();
      if (piece.length === 0) return;
      this.pieces.push(bytesOf(piece));
      this.count(piece.length);
    }
    if (this.memory.hasSpoolRoom) this.continueAfter(0);
  }

  /** Removes the oldest piece. */
  take(): Buffer | undefined {
    const piece = this.pieces.shift();
    if (piece !== undefined) this.count(-piece.length);
    return piece;
  }

  /** Call this when the client has read what the socket held. */
  noteRead(): void {
    this.hasSlowReader = this.bytes > 0 && (this.hasSlowReader || this.isFull);
    this.stop();
  }

  clear(): void {
    this.stop();
    this.pieces.clear();
    this.count(-this.bytes);
  }

  private stop(): void {
    this.cancelTimer?.();
    this.cancelTimer = null;
    this.isOpen = false;
  }

  private continueAfter(delayMs: number): void {
    this.cancelTimer = this.scheduler.after(delayMs, () => {
      this.cancelTimer = null;
      this.isOpen = true;
      this.ready();
    });
  }

  private count(bytes: number): void {
    this.bytes += bytes;
    this.memory.spooledBytes += bytes;
  }
}
