/**
 * Writes the batches of one segment without waiting for the disk, and syncs them about a second later. Nothing happens while no batch is
 * written. The durable mark tells a later start how far the segment was written, and which batch is certainly synced.
 */
import { DiskFailureError } from '../errors.js';
import { attempt, attemptCallback } from '../files/disk-attempt.js';
import type { Done } from '../files/file-system.js';
import { type ActiveSegment, writeMark } from './active-segment.js';
import { BATCHES_START, DURABLE_MARK_POSITION, DurableMarkEncoder } from './durable-mark.js';
import type { SegmentsOptions } from './segments-options.js';

export const SYNC_DELAY_MS = 1000;

export class BackgroundSync {
  /** The start of the last batch that is synced. */
  private syncedStart: number;
  /** One sync follows the other, because only one of two concurrent ones may learn of an error. It stays rejected after a failure. */
  private lastSync: Promise<void> = Promise.resolve();
  private unfinishedSyncs = 0;
  private cancelTimer: (() => void) | null = null;
  /** A sync became due before the previous one had ended. Batches wait then, so that a slow disk does not fall ever further behind. */
  private isBehind = false;

  /** All batches of `segment` must be synced. */
  constructor(
    private readonly segment: ActiveSegment,
    private readonly options: SegmentsOptions,
  ) {
    this.syncedStart = segment.start;
  }

  /** Calls `done` once the batch survives the process. With `mustSync`, it and all before it also survive a power loss by then. */
  write(batch: Buffer, mustSync: boolean, done: Done): void {
    const { segment } = this;
    segment.file.write(batch, segment.end, (error) => {
      if (error !== null) {
        done(error);
        return;
      }
      segment.start = segment.end;
      segment.end += batch.length;
      // The mark always names a synced batch, so the first one cannot wait.
      if (mustSync || this.isBehind || segment.start === BATCHES_START) {
        this.sync()
          .then(() => done(null), done)
          .catch(this.options.onFailure);
      } else {
        this.cancelTimer ??= this.options.clock.after(SYNC_DELAY_MS, this.syncDue);
        done(writeMark(this.segment, this.syncedStart));
      }
    });
  }

  /** Syncs all batches. No batch may be in the middle of being written. Throws DiskFailureError. */
  flush(): Promise<void> {
    return this.cancelTimer === null ? this.lastSync : this.sync();
  }

  /** Leaves the mark of a log that lacks nothing, unless the disk has failed. Throws DiskFailureError. */
  async close(hasFailed: boolean): Promise<void> {
    if (hasFailed) {
      this.cancelTimer?.();
      await Promise.allSettled([this.lastSync]);
      return;
    }
    await this.flush();
    const { end, file, header, path, start } = this.segment;
    const mark = new DurableMarkEncoder(header.salt, this.options.bootId).encode(start, end, false);
    await attemptCallback(path, 'write to', (done) => file.writeDurably(mark, DURABLE_MARK_POSITION, done));
  }

  private readonly syncDue = (): void => {
    this.isBehind = this.unfinishedSyncs > 0;
    this.sync().catch(this.options.onFailure);
  };

  private sync(): Promise<void> {
    const { file, path, start } = this.segment;
    this.cancelTimer?.();
    this.cancelTimer = null;
    this.unfinishedSyncs += 1;
    this.lastSync = this.lastSync.then(async () => {
      await attempt(path, 'sync', () => file.sync());
      this.syncedStart = start;
      this.unfinishedSyncs -= 1;
      if (this.unfinishedSyncs === 0) this.isBehind = false;
      const error = writeMark(this.segment, this.syncedStart);
      if (error !== null) throw new DiskFailureError(path, 'write to', error);
    });
    return this.lastSync;
  }
}
