/**
 * The log's files: the active segment, the next one, and older ones until they are released. Segments are
 * filled with zeros before use, so a later fdatasync has no metadata to write. A new file gets the name of a
 * segment only once its size and header are durable.
 */
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { LogEntry, LogIndex } from '../../../protocols/consensus/types.js';
import { attempt, attemptCallback } from '../files/disk-attempt.js';
import type { Done } from '../files/file-system.js';
import { type ActiveSegment, beginSegment, writeMark } from './active-segment.js';
import { BackgroundSync } from './background-sync.js';
import type { BatchPlace } from './batch.js';
import { BATCHES_START, DURABLE_MARK_POSITION, DurableMarkEncoder } from './durable-mark.js';
import type { LogState } from './log-checks.js';
import type { SegmentPlace } from './segment-catalog.js';
import { type FullSegment, fullSegment, type ReadableSegment, SegmentReader } from './segment-reader.js';
import type { SegmentsOptions } from './segments-options.js';
import { type Blank, prepareBlank, SpareSegment } from './spare-segment.js';

const SIZE_STEP_BYTES = 4096;

export class Segments {
  private readonly spare: SpareSegment;
  private readonly reader = new SegmentReader();
  /** All but the active segment, by sequence. */
  private readonly full = new Map<number, ReadableSegment>();
  private removal: Promise<void> = Promise.resolve();
  /** That of the active segment; null if each batch is synced at once. */
  private background: BackgroundSync | null;

  private constructor(
    private readonly options: SegmentsOptions,
    private active: ActiveSegment,
  ) {
    this.spare = new SpareSegment(options);
    this.background = options.isBackground ? new BackgroundSync(active, options) : null;
  }

  /** Continues in a recovered segment; `older` are those before it. */
  static async resume(
    options: SegmentsOptions,
    active: ActiveSegment,
    older: readonly FullSegment[],
  ): Promise<Segments> {
    const segments = new Segments(options, active);
    for (const segment of older) {
      const { path, sequence } = segment;
      const file = await attempt(path, 'open', () => options.fileSystem.open(path, 'read'));
      segments.full.set(sequence, { ...segment, file });
    }
    return segments;
  }

  /** Starts a new log. */
  static async begin(options: SegmentsOptions, state: LogState): Promise<Segments> {
    const blank = await prepareBlank(options, options.segmentBytes);
    return new Segments(options, await beginSegment(options, 1, state, blank));
  }

  get path(): string {
    return this.active.path;
  }

  /** Position of the next batch. */
  get place(): BatchPlace {
    const { groupId, salt, version } = this.active.header;
    return { version, groupId, salt, position: this.active.end };
  }

  /** The size of the log on disk, without the room for later batches and without released segments. */
  get bytes(): number {
    let bytes = this.active.end;
    for (const { end, sequence } of this.full.values()) {
      if (this.options.catalog.keeps(sequence)) bytes += end;
    }
    return bytes;
  }

  fits(batchBytes: number): boolean {
    return this.active.end + batchBytes <= this.active.header.sizeBytes;
  }

  /**
   * Durable entries from `from` on, as far as their segment has them and up to `to`. At least the first must not
   * be released. Throws DamagedLogError or DiskFailureError.
   */
  read(from: LogIndex, to: LogIndex): readonly LogEntry[] {
    const { active, full, options } = this;
    const holder = options.catalog.holderOf(from);
    if (holder === null) throw new Error(`Entry ${from} is not in the log.`);
    const segment = full.get(holder.sequence) ?? { ...fullSegment(active), file: active.file };
    return this.reader.read(segment, from, Math.min(to, holder.lastIndex));
  }

  /** Records a batch that was written to the newest segment. */
  hold(reset: boolean, entries: readonly LogEntry[]): void {
    this.options.catalog.hold(reset, entries);
    this.reader.forgetFrom(reset ? 0 : (entries[0]?.index ?? Infinity));
  }

  /**
   * Writes an encoded batch at `place`, makes it durable, then updates the durable mark. A log that is synced in the background waits for
   * the disk only if `mustSync`.
   */
  writeBatch(batch: Buffer, mustSync: boolean, done: Done): void {
    invariant(this.fits(batch.length), 'a batch is written beyond the end of its segment');
    const { active, background } = this;
    if (background !== null) {
      background.write(batch, mustSync, done);
      return;
    }
    active.file.writeDurably(batch, active.end, (error) => {
      if (error === null) {
        active.start = active.end;
        active.end += batch.length;
      }
      done(error ?? writeMark(active, active.start));
    });
  }

  /**
   * Continues in a new segment that has room for a batch of `batchBytes`; `state` is the durable state. If
   * the disk is full (`isOutOfRoom`), nothing has changed and the caller may retry.
   */
  async roll(batchBytes: number, state: LogState): Promise<void> {
    const blank = await this.takeBlank(BATCHES_START + batchBytes);
    // The header of the next segment says where this one ends.
    if (this.background !== null) await this.background.flush();
    const next = await beginSegment(this.options, this.active.header.sequence + 1, state, blank);
    await attemptCallback(this.path, 'write to', (done) => this.markContinued(done));
    const { active } = this;
    this.full.set(active.header.sequence, { ...fullSegment(active), file: active.file });
    this.active = next;
    this.background &&= new BackgroundSync(next, this.options);
  }

  /** Prepares the next segment once a quarter of this one is used. */
  prepareAhead(): void {
    if (this.active.end >= this.active.header.sizeBytes / 4) this.spare.prepare();
  }

  /** New writes should be rejected: the rest of the segment is reserved for writes already accepted. */
  get isShortOfRoom(): boolean {
    return this.spare.isShortOfRoom;
  }

  /** See `SpareSegment`. */
  checkRoom(): void {
    this.spare.check();
  }

  /** Deletes, in the background, the segments that hold nothing beyond `index`. */
  release(index: LogIndex): void {
    const places = this.options.catalog.release(index);
    if (places.length === 0) return;
    this.removal = this.removal.then(() => this.removeInOrder(places));
    this.removal.catch(this.options.onFailure);
  }

  /** Waits for background work. After a failure of the disk, nothing is synced any more. */
  async close(hasFailed: boolean): Promise<void> {
    if (this.background !== null) await this.background.close(hasFailed);
    await Promise.allSettled([this.removal]);
    await this.spare.close();
    await attempt(this.path, 'close', () => this.active.file.close());
    for (const sequence of [...this.full.keys()]) await this.stopReading(sequence);
  }

  /** One at a time, each removal made durable, so a crash never leaves a gap between segments. */
  private async removeInOrder(places: readonly SegmentPlace[]): Promise<void> {
    const { fileSystem, folder } = this.options;
    for (const { path, sequence } of places) {
      await this.stopReading(sequence);
      await attempt(path, 'remove', () => fileSystem.remove(path));
      await attempt(folder, 'sync', () => fileSystem.syncFolder(folder));
    }
  }

  /** Durable, so a missing newest segment is detected. */
  private markContinued(done: Done): void {
    const { file, header, start, end } = this.active;
    const marks = new DurableMarkEncoder(header.salt, this.options.bootId);
    file.writeDurably(marks.encode(start, end, true), DURABLE_MARK_POSITION, done);
  }

  private takeBlank(neededBytes: number): Promise<Blank> {
    const { segmentBytes } = this.options;
    if (neededBytes > segmentBytes) {
      return prepareBlank(this.options, Math.ceil(neededBytes / SIZE_STEP_BYTES) * SIZE_STEP_BYTES);
    }
    return this.spare.take();
  }

  private async stopReading(sequence: number): Promise<void> {
    const segment = this.full.get(sequence);
    if (segment === undefined) return;
    this.full.delete(sequence);
    this.reader.forget(sequence);
    await attempt(segment.path, 'close', () => segment.file.close());
  }
}
