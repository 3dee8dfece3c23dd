/**
 * Detects a disk that hangs. The time limit grows with the bytes waiting to be written, assuming a slow disk.
 * Otherwise a value of several megabytes would count as a disk failure when several nodes share a disk.
 */

import { invariant } from '../../../protocols/consensus/invariant.js';
import { Queue } from '../queue.js';

/** Speed of a slow disk that several nodes share. */
const BYTES_PER_MS_MIN = 2048;

export class DiskWatch {
  /** Bytes of each unfinished write, oldest first. */
  private readonly pending = new Queue<number>();
  private bytes = 0;
  /** When the disk last made progress, and how long it may take for the writes pending at that time. */
  private sinceMs = 0;
  private limitMs = 0;

  /** `graceMs` is the time allowed for any write, however small. */
  constructor(private readonly graceMs: number) {}

  began(bytes: number, nowMs: number): void {
    this.pending.push(bytes);
    this.bytes += bytes;
    if (this.pending.size === 1) this.restartLimit(nowMs);
  }

  /** The oldest write is done. */
  ended(nowMs: number): void {
    const bytes = this.pending.shift();
    invariant(bytes !== undefined, 'the disk finished a write that never began');
    this.bytes -= bytes;
    this.restartLimit(nowMs);
  }

  hangs(nowMs: number): boolean {
    return this.pending.size > 0 && nowMs - this.sinceMs > this.limitMs;
  }

  /** Later writes do not extend the limit, so new work never excuses a disk that hangs. */
  private restartLimit(nowMs: number): void {
    this.sinceMs = nowMs;
    this.limitMs = this.graceMs + this.bytes / BYTES_PER_MS_MIN;
  }
}
