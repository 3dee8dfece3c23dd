/**
 * Reads in place of a client that sends its whole pipeline before it reads, as redis-py does. A node takes requests only as fast as
 * their replies leave, so each side would otherwise wait for the other. A client that keeps reading needs no spool.
 */

import { bytesOf, type Piece } from '../../../../base/resp/reply-writer.js';
import { Queue } from '../../../replica/shared/queue.js';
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
  private timer: NodeJS.Timeout | null = null;

  /** `ready` is called when `fill` can take more. */
  constructor(
    private readonly memory: ClientMemory,
    private readonly ready: () => void,
  ) {}

  get isFull(): boolean {
    return this.isOpen && !this.memory.hasSpoolRoom;
  }

  /** Call this while requests wait behind unread replies. It takes pieces until one is empty. */
  fill(nextPiece: () => Piece): void {
    if (this.timer !== null) return;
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
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
    this.isOpen = false;
  }

  private continueAfter(delayMs: number): void {
    this.timer = setTimeout(() => {
      this.timer = null;
      this.isOpen = true;
      this.ready();
    }, delayMs);
  }

  private count(bytes: number): void {
    this.bytes += bytes;
    this.memory.spooledBytes += bytes;
  }
}
