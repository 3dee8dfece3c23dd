/**
 * Gives writes the time at which they run. A write keeps its time from one trial to the next, because each new time needs new leases for
 * the keys that expire. But a time to live must not be used up before the write is sent, so a write that was held up gets a new one.
 */

import type { Host } from '../../replica/contract/host.js';
import type { ExpiryClock } from '../expiry/expiry-clock.js';
import type { Write, WriteTime } from './write.js';

/** A time is too old once trials, such as those of slow scripts, have taken this long since. */
const WORKED_MS_MAX = 50;
/** The same for any other wait, as for a turn or a key. */
const WAITED_MS_MAX = 500;
/** Beside slow scripts, each wait for a lease would make the time too old again. */
const LEASE_WAITS_MAX = 3;

export const NO_TIME: WriteTime = { wallMs: 0, atMs: Number.NEGATIVE_INFINITY, workedMs: 0 };

export class WriteTimes {
  private workedMs = 0;
  /** The newest time that has replaced one. Earlier writes take it too, so that they share leases and keep the order of their times. */
  private renewed = NO_TIME;

  constructor(
    private readonly clock: Pick<ExpiryClock, 'nowMs'>,
    private readonly host: Pick<Host, 'nowMs'>,
  ) {}

  now(): WriteTime {
    return { wallMs: this.clock.nowMs(), atMs: this.host.nowMs(), workedMs: this.workedMs };
  }

  /** Call this before a write first uses its time. The times of a connection's scripts must not go back. */
  fix(write: Write): void {
    const { place, time } = write;
    if (place?.hasTime !== false) return;
    const wallMs = place.pipeline.timeOf(place, time.wallMs, this.clock.nowMs());
    write.time = {
      ...time,
      wallMs,
      atMs: Math.min(time.atMs + Math.max(0, wallMs - time.wallMs), this.host.nowMs()),
    };
  }

  noteTrial(write: Write, tookMs: number): void {
    this.workedMs += tookMs;
    write.attemptMs += tookMs;
  }

  /** Returns whether the write has got a new time. `hasTrial`: its last trial still holds, and would be lost. */
  renew(write: Write, hasTrial: boolean): boolean {
    // A slow trial would only make its next time as old, and a draft fits only the result that it was made from.
    if ((hasTrial && write.attemptMs > WORKED_MS_MAX) || write.drafts.size > 0) return false;
    // At a later time, further keys would have expired, and need proofs too.
    if (write.proof !== undefined || !this.needsTime(write)) return false;
    if (this.renewed.atMs <= write.time.atMs || this.isOld(this.renewed)) this.renewed = this.now();
    write.time = this.renewed;
    return true;
  }

  /** Gives the write the present time, even if that costs its trial and its leases. */
  advance(write: Write): void {
    this.renewed = this.now();
    write.time = this.renewed;
    write.trial = null;
  }

  /** A slow etcd takes long for every lease, so that wait alone is no reason to ask for another. */
  private needsTime({ leaseWaits, time }: Write): boolean {
    if (leaseWaits > 0) return leaseWaits <= LEASE_WAITS_MAX && this.isBehindWork(time);
    return time.atMs < this.renewed.atMs || this.isOld(time);
  }

  private isOld(time: WriteTime): boolean {
    return this.isBehindWork(time) || this.host.nowMs() - time.atMs > WAITED_MS_MAX;
  }

  private isBehindWork({ workedMs }: WriteTime): boolean {
    return this.workedMs - workedMs > WORKED_MS_MAX;
  }
}
