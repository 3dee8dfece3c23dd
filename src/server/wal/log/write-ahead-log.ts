/**
 * The write-ahead log. It writes one batch at a time; appends that arrive during a write go into the next
 * batch (group commit). Entries are kept in memory by the core, not here.
 */

import type { Persist } from '../../../protocols/consensus/effects.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { HardState, LogEntry, LogIndex } from '../../../protocols/consensus/types.js';
import { type Clock, nodeClock } from '../clock.js';
import { DiskFailureError, isOutOfRoom } from '../errors.js';
import type { GroupLog } from '../group-log.js';
import { recordsBytes } from '../migrations/record.js';
import { batchBytes, encodeBatch } from './batch.js';
import { frameRuns } from './entry-runs.js';
import { assertAfterSnapshot, type LogPosition, type LogState, stateAfter } from './log-checks.js';
import { type OpenedLog, openLog, type RecoveredLog, type WriteAheadLogOptions } from './open-log.js';
import type { Segments } from './segments.js';

/**
 * Merged batches grow up to this size; a single append may be larger. Each batch takes a turn of the event loop, so
 * small ones would leave the disk of a busy node behind.
 */
const MERGED_BYTES_MAX = 4_194_304;
const ROOM_RETRY_MS = 500;
const STAGING_BYTES_MAX = MERGED_BYTES_MAX + 4096;

export type { WriteAheadLogOptions } from './open-log.js';

function rethrow(error: DiskFailureError): void {
  throw error;
}

export class WriteAheadLog implements GroupLog {
  /** These appends wait for the next batch. */
  private readonly queue: Append[] = [];
  /** Batches are encoded here; grows as needed, up to a limit. */
  private staging: Buffer = Buffer.alloc(0);
  private readonly segments: Segments;
  /** The state of the log once all appends are durable. */
  private appended: LogState;
  /** The state of the log on disk. */
  private durable: LogState;
  private inFlight: MergedAppends | null = null;
  /** The next batch begins a new segment. */
  private segmentIsDue = false;
  private failed = false;
  private closing: { readonly whenIdle: () => void } | null = null;

  private constructor(
    opened: OpenedLog,
    /** A snapshot has the entries up to here. */
    private releasedIndex: LogIndex,
    private readonly clock: Clock,
    private readonly mustSync: WriteAheadLogOptions['mustSync'],
    private onFailure = rethrow,
  ) {
    this.segments = opened.segments;
    this.appended = opened.state;
    this.durable = opened.state;
  }

  /**
   * Recovers the log in `folder`, or starts a new one. Throws DamagedLogError or DiskFailureError. The caller
   * must hold the folder's lock.
   */
  static async open(
    folder: string,
    options: WriteAheadLogOptions,
  ): Promise<{ wal: WriteAheadLog; recovered: RecoveredLog }> {
    const background: { fail: (error: unknown) => void } = { fail: () => {} };
    const opened = await openLog(folder, options, (error) => background.fail(error));
    const { clock = nodeClock, mustSync, onFailure, snapshot } = options;
    const wal = new WriteAheadLog(opened, snapshot?.index ?? 0, clock, mustSync, onFailure);
    background.fail = (error) => wal.fail(error);
    if (opened.resetTo !== null) await wal.resetBeforeUse(opened.resetTo);
    return { wal, recovered: opened.recovered };
  }

  append(persist: Persist, done: () => void): void {
    this.enqueue(null, persist.hardState, persist.entries, done);
  }

  reset(position: LogPosition, done: () => void): void {
    this.enqueue({ index: position.index, term: position.term }, null, [], done);
    this.releasedIndex = position.index;
  }

  truncatePrefix(index: LogIndex): void {
    if (this.failed || this.closing !== null) return;
    invariant(index <= this.appended.end.index, 'the log is truncated beyond its end');
    this.releasedIndex = Math.max(this.releasedIndex, index);
    this.segments.release(index);
  }

  beginSegment(done: () => void): void {
    this.segmentIsDue = true;
    this.enqueue(null, null, [], done);
  }

  get bytes(): number {
    return this.segments.bytes;
  }

  read(from: LogIndex, to: LogIndex): readonly LogEntry[] {
    const entries = [...this.segments.read(from, to)];
    while (entries.length < to - from + 1) {
      for (const entry of this.segments.read(from + entries.length, to)) entries.push(entry);
    }
    return entries;
  }

  get isShortOfRoom(): boolean {
    return this.segments.isShortOfRoom;
  }

  checkDisk(): void {
    if (!this.failed && this.closing === null) this.segments.checkRoom();
  }

  async close(): Promise<void> {
    if (this.closing !== null) return;
    await new Promise<void>((resolve) => {
      this.closing = { whenIdle: resolve };
      this.settle();
    });
    await this.segments.close(this.failed);
  }

  private async resetBeforeUse(position: LogPosition): Promise<void> {
    const onFailure = this.onFailure;
    await new Promise<void>((resolve, reject) => {
      this.onFailure = reject;
      this.reset(position, resolve);
    });
    this.onFailure = onFailure;
  }

  private enqueue(
    reset: LogPosition | null,
    hardState: HardState | null,
    entries: readonly LogEntry[],
    done: () => void,
  ): void {
    if (this.closing !== null) throw new Error('Cannot append: the log is closed.');
    if (this.failed) return;
    const appended = stateAfter(this.appended, { reset, hardState, entries });
    assertAfterSnapshot(this.releasedIndex, reset, entries);
    this.appended = appended;
    this.queue.push({ reset, hardState, entries, runsBytes: frameRuns(entries), done });
    this.pump();
  }

  /** Starts the next batch unless one is being written. */
  private pump(): void {
    if (this.inFlight !== null || this.failed || this.queue.length === 0) return;
    const merged = takeBatch(this.queue, MERGED_BYTES_MAX);
    this.inFlight = merged;
    // A segment of version 1 is left at once. Without room for a new one it gets records, which are longer than runs.
    const isOutdated = this.segments.place.version === 1;
    const bytes = batchBytes(merged.hardState, isOutdated ? recordsBytes(merged.entries) : merged.runsBytes);
    const mayStay = !this.segmentIsDue && !isOutdated && this.segments.fits(bytes);
    this.segmentIsDue = false;
    if (mayStay) this.write(merged, bytes);
    else this.roll(merged, bytes);
  }

  /** If there is no room for a new segment, the whole batch waits; no part of it is written until then. */
  private roll(merged: MergedAppends, bytes: number): void {
    this.segments.roll(bytes, this.durable).then(
      () => this.write(merged, bytes),
      (error) => {
        if (isOutOfRoom(error) && this.segments.fits(bytes)) this.write(merged, bytes);
        else if (isOutOfRoom(error) && this.closing === null) {
          this.clock.after(ROOM_RETRY_MS, () => this.roll(merged, bytes));
        } else this.finish(() => this.fail(error));
      },
    );
  }

  private write(merged: MergedAppends, bytesMax: number): void {
    if (this.failed) {
      this.finish(() => {});
      return;
    }
    const target = this.stagingFor(bytesMax);
    const { hardState, reset, entries } = merged;
    const batch = { sequence: this.durable.batchSequence, hardState, reset, entries };
    const length = encodeBatch(target, batch, this.segments.place);
    this.segments.writeBatch(target.subarray(0, length), this.needsSync(merged), (error) => {
      this.finish(() => {
        if (error instanceof DiskFailureError) this.fail(error);
        else if (error !== null) this.fail(new DiskFailureError(this.segments.path, 'write to', error));
        else if (!this.failed) this.written(merged);
      });
    });
  }

  /** An append without entries asks for nothing but durability. */
  private needsSync({ appends, entries, hardState, reset }: MergedAppends): boolean {
    const { mustSync } = this;
    if (mustSync === undefined || hardState !== null || reset !== null) return true;
    for (const append of appends) if (append.entries.length === 0) return true;
    return entries.some(mustSync);
  }

  private stagingFor(bytes: number): Buffer {
    if (bytes > STAGING_BYTES_MAX) return Buffer.allocUnsafeSlow(bytes);
    if (bytes > this.staging.length) {
      this.staging = Buffer.allocUnsafeSlow(Math.min(2 * bytes, STAGING_BYTES_MAX));
    }
    return this.staging;
  }

  /** The disk has finished the batch, successfully or not. */
  private finish(then: () => void): void {
    this.inFlight = null;
    then();
    this.settle();
  }

  private written(merged: MergedAppends): void {
    this.durable = stateAfter(this.durable, merged);
    const isComplete = this.durable.end.index === this.appended.end.index;
    invariant(isComplete || this.queue.length > 0, 'an entry is acknowledged but was not written');
    this.segments.hold(merged.reset !== null, merged.entries);
    if (merged.reset !== null) this.segments.release(merged.reset.index);
    this.segments.prepareAhead();
    this.pump();
    for (const append of merged.appends) append.done();
  }

  private settle(): void {
    if (this.inFlight === null && this.queue.length === 0) this.closing?.whenIdle();
  }

  private fail(error: unknown): void {
    if (this.failed) return;
    this.failed = true;
    this.queue.length = 0;
    if (!(error instanceof DiskFailureError)) throw error;
    this.onFailure(error);
  }
}

interface Append {
  readonly hardState: HardState | null;
  readonly reset: LogPosition | null;
  readonly entries: readonly LogEntry[];
  readonly runsBytes: number;
  readonly done: () => void;
}

/** Several appends, merged into one batch. */
interface MergedAppends extends Omit<Append, 'done'> {
  readonly appends: readonly Append[];
}

/** Takes at least one append, and more up to `bytesMax`. A reset always starts a new batch. */
function takeBatch(queue: Append[], bytesMax: number): MergedAppends {
  let count = 0;
  let runsBytes = 0;
  for (const append of queue) {
    const bytes = runsBytes + append.runsBytes;
    if (count > 0 && (bytes > bytesMax || append.reset !== null)) break;
    runsBytes = bytes;
    count += 1;
  }
  return merge(queue.splice(0, count), runsBytes);
}

/**
 * `runsBytes` may exceed the size of the runs, because runs are joined, and entries replaced within the batch are left out.
 */
function merge(appends: readonly Append[], runsBytes: number): MergedAppends {
  const [only] = appends;
  if (only !== undefined && appends.length === 1) {
    const { hardState, reset, entries } = only;
    return { hardState, reset, entries, runsBytes, appends };
  }
  let hardState: HardState | null = null;
  const entries: LogEntry[] = [];
  for (const append of appends) {
    hardState = append.hardState ?? hardState;
    replaceFrom(entries, append.entries);
  }
  return { hardState, reset: appends[0]?.reset ?? null, entries, runsBytes, appends };
}

function replaceFrom(entries: LogEntry[], next: readonly LogEntry[]): void {
  const first = entries[0];
  const nextFirst = next[0];
  if (first !== undefined && nextFirst !== undefined) {
    entries.length = Math.min(entries.length, Math.max(nextFirst.index - first.index, 0));
  }
  for (const entry of next) entries.push(entry);
}
