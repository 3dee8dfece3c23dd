/**
 * Prepares the next segment ahead of time and tracks whether the disk has room for one. If the disk is full,
 * nothing fails yet: the active segment has space left and does not grow. New writes are rejected, and a new
 * file is tried until there is room.
 */
import { join } from 'node:path';
import { isOutOfRoom } from '../errors.js';
import { attempt } from '../files/disk-attempt.js';
import type { DiskFile } from '../files/file-system.js';
import { preallocate } from './preallocate.js';
import { SEGMENT_SUFFIX, TEMPORARY_SUFFIX } from './segment-header.js';
import type { SegmentsOptions } from './segments-options.js';

const NAME_BYTES = 8;
const RETRY_AFTER_MS = 1000;

/** A file of zeros that will become a segment. */
export interface Blank {
  readonly file: DiskFile;
  readonly path: string;
  readonly sizeBytes: number;
}

export class SpareSegment {
  private blank: Promise<Blank> | null = null;
  private isShort = false;
  private cancelRetry: (() => void) | null = null;
  private isClosed = false;

  constructor(private readonly options: SegmentsOptions) {}

  /** True from when the disk has no room for another segment until it has room for two. */
  get isShortOfRoom(): boolean {
    return this.isShort;
  }

  /** Prepares the file unless it exists, is being prepared or waits for disk space. */
  prepare(): void {
    if (this.blank !== null || this.cancelRetry !== null || this.isClosed) return;
    const { onFailure, segmentBytes } = this.options;
    const blank = prepareBlank(this.options, segmentBytes, true);
    this.blank = blank;
    blank
      .then(
        () => this.measure(),
        (error: unknown) => {
          if (this.blank === blank) this.blank = null;
          if (!isOutOfRoom(error)) throw error;
          this.becomeShort();
        },
      )
      .catch(onFailure);
  }

  /** Measures the room now. Otherwise, a full or failing disk is only noticed when a new file is due. */
  check(): void {
    if (this.isClosed) return;
    const { fileSystem, onFailure } = this.options;
    // Measuring may first delete files to make room, and no write may succeed once a fault has begun.
    if (fileSystem.staysFull?.()) this.becomeShort();
    this.measure().catch(onFailure);
  }

  /**
   * Returns the file. Fails with an error for which `isOutOfRoom` is true if the disk is full; the caller may
   * retry.
   */
  take(): Promise<Blank> {
    const { blank } = this;
    this.blank = null;
    return blank ?? prepareBlank(this.options, this.options.segmentBytes);
  }

  /** Waits for work in progress. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.cancelRetry?.();
    const [blank] = await Promise.allSettled([this.blank]);
    if (blank.status === 'fulfilled' && blank.value !== null) await blank.value.file.close();
  }

  /**
   * Checks the space left once the file exists: other nodes may share the disk and be about to create theirs.
   */
  private async measure(): Promise<void> {
    const { fileSystem, folder, segmentBytes, log } = this.options;
    const freeBytes = await attempt(folder, 'measure', () => fileSystem.freeBytes(folder));
    if (fileSystem.staysFull?.() || freeBytes < (this.isShort ? 2 : 1) * segmentBytes) {
      this.becomeShort();
    } else if (this.isShort) {
      this.isShort = false;
      log?.info({ folder, freeBytes }, 'disk space is available again: accepting new writes');
    }
  }

  private becomeShort(): void {
    const { clock, folder, log } = this.options;
    if (!this.isShort) log?.error({ folder }, 'the disk is full: rejecting new writes, still serving reads');
    this.isShort = true;
    if (this.isClosed || this.cancelRetry !== null) return;
    this.cancelRetry = clock.after(RETRY_AFTER_MS, () => {
      this.cancelRetry = null;
      if (this.blank === null) this.prepare();
      else this.measure().catch(this.options.onFailure);
    });
  }
}

/**
 * Each file has a name of its own, because a large one and the next regular one may be prepared at the same
 * time. `isAhead`: see `preallocate`.
 */
export async function prepareBlank(
  options: SegmentsOptions,
  sizeBytes: number,
  isAhead = false,
): Promise<Blank> {
  const { fileSystem, folder, clock } = options;
  const name = Buffer.from(clock.randomBytes(NAME_BYTES)).toString('hex');
  const path = join(folder, name + SEGMENT_SUFFIX + TEMPORARY_SUFFIX);
  return { file: await preallocate(fileSystem, path, sizeBytes, isAhead), path, sizeBytes };
}
