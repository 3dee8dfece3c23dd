/**
 * The input of one client that the node has not handled yet: the request decoder, and how long data has
 * waited.
 */

import type { Timeouts } from '../../../base/progress/timeouts.js';
import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import { RequestDecoder } from '../../../base/resp/request-decoder.js';

/** The minimum memory for the input of a connection, and how long the runtime may take to free it. */
const ROOM_BYTES_MIN = 16 * 1024;
const ROOM_MS = 2000;
/** An unfinished request of at least this many bytes announces long work. */
const LONG_REQUEST_BYTES_MIN = 1024 * 1024;

export class ClientInput extends RequestDecoder {
  /** When the last bytes arrived. */
  receivedMs = 0;
  /** How many bytes were pending then. */
  receivedBytes = 0;
  /** All bytes that have arrived. */
  totalBytes = 0;
  /** No complete request is left. */
  needsMore = true;

  /** Whether a complete request may be left. */
  get hasMore(): boolean {
    return !this.needsMore && this.pendingBytes > 0;
  }

  get hasLongRequest(): boolean {
    return this.heldBytes >= LONG_REQUEST_BYTES_MIN;
  }

  /** Memory that recent input has taken, in bytes; 0 if nothing has arrived for a while. */
  roomBytesAt(nowMs: number): number {
    return nowMs - this.receivedMs > ROOM_MS ? 0 : Math.max(ROOM_BYTES_MIN, this.receivedBytes);
  }

  /** `nowMs` is a recent reading of the monotonic clock. */
  receive(chunk: Buffer, nowMs: number): void {
    this.push(chunk);
    this.receivedMs = nowMs;
    this.totalBytes += chunk.length;
    this.receivedBytes = this.pendingBytes;
    this.needsMore = false;
  }

  /** Whether an incomplete request has waited for `timeoutMs` or longer. */
  hasHalfRequestFor(timeoutMs: number, timeouts: Timeouts): boolean {
    return (
      this.needsMore &&
      this.isHalfRequestPending &&
      timeouts.leftMs(this.receivedMs, timeoutMs, SLOW_MACHINE) < 0
    );
  }
}
