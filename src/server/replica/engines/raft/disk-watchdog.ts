/**
 * Detects a disk that hangs. The time limit grows with the bytes waiting to be written, assuming a slow disk.
 * Otherwise a value of several megabytes would count as a disk failure when several nodes share a disk. It also grows with
 * the time that recent writes took: if all disks are slow, replacing one leader after the other helps no one.
 */

import { type Excuses, SELF } from '../../../../base/progress/timeouts.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import { type TimeoutHost, timeLeftMs } from '../../contract/timeouts.js';
import { Queue } from '../../shared/queue.js';

/** Speed of a slow disk that several nodes share. */
const BYTES_PER_MS_MIN = 2048;
/** A write may take this many times as long as recent ones. */
const SAFETY_FACTOR = 3;
/** A node cannot see the end of a write while it is stalled, and its thread that writes may be starved. */
const OWN_DELAYS: Excuses = (cause, name) => name === SELF && cause !== 'work';

export class DiskWatchdog {
  /** Bytes of each unfinished write, oldest first. */
  private readonly pending = new Queue<number>();
  private bytes = 0;
  /** When the disk last made progress, and how long it may take for the writes pending at that time. */
  private sinceMs = 0;
  private limitMs = 0;
  /** The time of the slowest recent write, beyond what its size explains. Each later write halves it. */
  private slowestMs = 0;

  /** `graceMs` is the time allowed for any write, however small. Slow recent writes raise it to at most `usualMsMax`. */
  constructor(
    private readonly host: TimeoutHost,
    private readonly graceMs: number,
    private readonly usualMsMax: number,
  ) {}

  began(bytes: number): void {
    this.pending.push(bytes);
    this.bytes += bytes;
    if (this.pending.size === 1) this.restartLimit();
  }

  /** The oldest write is done. */
  ended(): void {
    const bytes = this.pending.shift();
    invariant(bytes !== undefined, 'the disk finished a write that never began');
    this.bytes -= bytes;
    this.slowestMs = Math.max(this.limitMs - this.leftMs - bytes / BYTES_PER_MS_MIN, this.slowestMs / 2);
    if (this.pending.size > 0) this.restartLimit();
  }

  get isIdle(): boolean {
    return this.pending.size === 0;
  }

  hangs(): boolean {
    return this.pending.size > 0 && this.leftMs < 0;
  }

  private get leftMs(): number {
    return timeLeftMs(this.host, this.sinceMs, this.limitMs, OWN_DELAYS);
  }

  /** Later writes do not extend the limit, so new work never excuses a disk that hangs. */
  private restartLimit(): void {
    this.sinceMs = this.host.nowMs();
    const usualMs = Math.min(SAFETY_FACTOR * this.slowestMs, this.usualMsMax);
    this.limitMs = Math.max(this.graceMs, usualMs) + this.bytes / BYTES_PER_MS_MIN;
  }
}
