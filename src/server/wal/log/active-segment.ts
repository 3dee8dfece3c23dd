/** The segment that receives new batches: how it begins, and its durable mark. */
import { join } from 'node:path';
import { FORMATS } from '../../../contracts/versions/formats.js';
import { attempt, attemptCallback } from '../files/disk-attempt.js';
import type { DiskFile } from '../files/file-system.js';
import { SALT_BYTES } from './batch.js';
import { BATCHES_START, DURABLE_MARK_POSITION, DurableMarkEncoder } from './durable-mark.js';
import type { LogState } from './log-checks.js';
import { encodeSegmentHeader, type SegmentHeader, segmentName } from './segment-header.js';
import type { SegmentsOptions } from './segments-options.js';
import type { Blank } from './spare-segment.js';

export interface ActiveSegment {
  readonly file: DiskFile;
  readonly path: string;
  readonly header: SegmentHeader;
  readonly marks: DurableMarkEncoder;
  /** Start of the last batch and of the next one; equal if the segment has no batch. */
  start: number;
  end: number;
}

/** Marks the batch at `syncedStart` as durable, and all batches as written. Returns the error if the mark cannot be written. */
export function writeMark({ end, file, marks }: ActiveSegment, syncedStart: number): Error | null {
  try {
    file.writeSync(marks.encode(syncedStart, end, false), DURABLE_MARK_POSITION);
    return null;
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

export async function beginSegment(
  options: SegmentsOptions,
  sequence: number,
  state: LogState,
  blank: Blank,
): Promise<ActiveSegment> {
  const { fileSystem, clock, folder, groupId, catalog, bootId } = options;
  const { file, sizeBytes } = blank;
  const header: SegmentHeader = {
    version: FORMATS.log.version,
    groupId,
    sequence,
    previous: state.end,
    firstBatchSequence: state.batchSequence,
    sizeBytes,
    salt: Buffer.from(clock.randomBytes(SALT_BYTES)),
    hardState: state.hardState,
  };
  const path = join(folder, segmentName(sequence, state.end.index + 1));
  const marks = new DurableMarkEncoder(header.salt, bootId, options.isBackground);
  const encoded = Buffer.concat([
    encodeSegmentHeader(header),
    marks.encode(BATCHES_START, BATCHES_START, false),
  ]);
  await attemptCallback(blank.path, 'write to', (done) => file.writeDurably(encoded, 0, done));
  await attempt(blank.path, 'rename', () => fileSystem.rename(blank.path, path));
  await attempt(folder, 'sync', () => fileSystem.syncFolder(folder));
  catalog.begin({ sequence, path });
  return { file, path, header, marks, start: BATCHES_START, end: BATCHES_START };
}
