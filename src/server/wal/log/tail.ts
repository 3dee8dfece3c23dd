/**
 * Decides what follows the last valid batch of the newest segment: the end of the log, a write torn by a
 * crash, or damage. Only one batch is written at a time, with nothing after it. So any sign of the batch
 * after the next one proves damage before the tail.
 *
 * The next batch alone may be missing even though it was acknowledged. An exact durable mark shows this, so
 * the node knows that it lost data. After a power loss the mark may be outdated: a torn write and a damaged
 * record look alike, and the node must assume the worst. If the mark itself is damaged, as in a wiped
 * segment, nothing shows how many batches followed.
 *
 * A log that is synced in the background may have many batches that are not fsynced, and a power loss may keep any of their pages. It
 * ends at the first batch that is incomplete. That is no loss in the sense of `loss.ts`, because Raft does not rely on such batches after a
 * power loss (`server/replica/engines/raft/background-sync.ts`). Within one boot, they count like any others.
 */

import { DamagedLogError } from '../errors.js';
import { attemptCallback } from '../files/disk-attempt.js';
import type { DiskFile } from '../files/file-system.js';
import type { Loss } from '../loss.js';
import { readFirstMark } from '../migrations/first-mark.js';
import { BATCH_MAGIC, BATCH_MAGIC_OFFSET, frameDamage } from './batch.js';
import {
  BATCHES_START,
  DURABLE_MARK_POSITION,
  type DurableMark,
  type DurableMarkEncoder,
  hasMarkFrame,
  readDurableMark,
  showsPowerLoss,
} from './durable-mark.js';
import type { SegmentHeader } from './segment-header.js';

/** The newest segment as read from disk. */
export interface NewestSegment {
  readonly path: string;
  readonly header: SegmentHeader;
  readonly bytes: Buffer;
  /** Start and end of the last valid batch; both are the start of the batches if there is no valid one. */
  readonly lastBatchStart: number;
  readonly end: number;
  /** Why no valid batch starts at `end`. */
  readonly stopReason: string;
}

export interface TailVerdict {
  /** The batches before this offset are known to have been fsynced. */
  readonly syncedEnd: number;
  /** Bytes from `end` to the last nonzero byte: the rest of the batch that started there. */
  readonly tornBytes: number;
  /** The acknowledged data that may be missing from `end` on; null if nothing is missing. */
  readonly loss: Loss | null;
  /** The machine has restarted while the log was synced in the background, so its last batches may be missing. */
  readonly lostPower: boolean;
}

/**
 * `bootId` is the current one. `mustHaveMark`: the log has had a mark of version 2 (see `begun.ts`).
 * Throws DamagedLogError if losing only the last batch cannot explain the data.
 */
export function judgeTail(segment: NewestSegment, bootId: string | null, mustHaveMark: boolean): TailVerdict {
  const { path, bytes, end } = segment;
  const current = readDurableMark(bytes, segment.header.salt);
  const mark = current ?? readFirstMark(bytes, segment.header.salt);
  const isVersionOne = current === null && (mark !== null || !mustHaveMark);
  const isBackground = mark?.isBackground === true;
  if (mark !== null && mark.end > end && (isBackground ? mark.start > end : mark.start !== end)) {
    const synced = isBackground ? mark.start : mark.end;
    throw new DamagedLogError(
      path,
      end,
      `${segment.stopReason}, but everything before offset ${synced} was fsynced`,
    );
  }
  const tornBytes = Math.max(usedBytes(bytes) - end, 0);
  const lostPower = showsPowerLoss(bytes, segment.header.salt, bootId);
  if (lostPower || (isBackground && mark.end > end)) {
    const isDamaged = mark !== null && mark.end > end && (!lostPower || mark.start === end);
    const reason = `the writes to ${path} from offset ${end} on were acknowledged but are damaged: ${segment.stopReason}`;
    const syncedEnd = mark?.start ?? BATCHES_START;
    return { syncedEnd, tornBytes, loss: isDamaged ? { of: 'tail', reason } : null, lostPower };
  }
  const later = laterBatch(segment);
  if (later !== null) {
    throw new DamagedLogError(
      path,
      end,
      `${segment.stopReason}, but a valid batch follows at offset ${later}`,
    );
  }
  if (mark?.continued === true) {
    const next = segment.header.sequence + 1;
    throw new DamagedLogError(path, end, `the log continues in segment ${next}, which is missing`);
  }
  const loss = isVersionOne ? null : lossAtEnd(segment, mark, tornBytes, bootId);
  return { syncedEnd: syncedEndOf(segment, mark), tornBytes, loss, lostPower };
}

function syncedEndOf({ end, lastBatchStart }: NewestSegment, mark: DurableMark | null): number {
  if (mark?.isBackground === true) return mark.start;
  return mark !== null && mark.end >= end ? end : lastBatchStart;
}

function lossAtEnd(
  { path, header, bytes, end, stopReason }: NewestSegment,
  mark: DurableMark | null,
  tornBytes: number,
  bootId: string | null,
): Loss | null {
  if (mark === null && hasMarkFrame(bytes, header.salt)) {
    return {
      of: 'torn',
      reason: `the durable mark of ${path} is torn, so its last write may be missing`,
    };
  }
  if (mark === null) {
    const reason = `the durable mark of ${path} is damaged, so everything written from offset ${end} on may be missing`;
    return { of: 'segment', reason };
  }
  const write = `the last write to ${path}, at offset ${end},`;
  if (mark.end > end) return { of: 'tail', reason: `${write} was fsynced but is damaged: ${stopReason}` };
  if (tornBytes === 0 || (mark.bootId !== null && mark.bootId === bootId)) return null;
  const wasRestarted = mark.bootId !== null && bootId !== null;
  const since = wasRestarted ? 'after a machine restart ' : '';
  return {
    of: 'torn',
    reason: `${write} is incomplete, and ${since}nothing shows whether it was fsynced`,
  };
}

/**
 * Ends the log where `judgeTail` found its end, and writes a mark for this boot. A batch that is not known to
 * be fsynced may exist only in the page cache, even after a failed fsync, so it is written again. The rest of
 * a torn write is zeroed, so it cannot be read as part of a later one.
 */
export async function repairTail(
  segment: NewestSegment,
  verdict: TailVerdict,
  file: DiskFile,
  marks: DurableMarkEncoder,
): Promise<void> {
  const { path, bytes, lastBatchStart, end } = segment;
  const start = verdict.syncedEnd;
  const repaired = Buffer.alloc(end + verdict.tornBytes - start);
  bytes.copy(repaired, 0, start, end);
  if (repaired.length > 0) {
    await attemptCallback(path, 'repair the end of', (done) => file.writeDurably(repaired, start, done));
  }
  const mark = marks.encode(lastBatchStart, end, false);
  await attemptCallback(path, 'write to', (done) => file.writeDurably(mark, DURABLE_MARK_POSITION, done));
}

/** Position of a complete batch of this segment after its end, judged by the frame alone. */
function laterBatch({ header, bytes, end }: NewestSegment): number | null {
  let magicAt = bytes.indexOf(BATCH_MAGIC, end + BATCH_MAGIC_OFFSET);
  while (magicAt !== -1) {
    const position = magicAt - BATCH_MAGIC_OFFSET;
    if (frameDamage(bytes, { ...header, position }) === null) return position;
    magicAt = bytes.indexOf(BATCH_MAGIC, magicAt + 1);
  }
  return null;
}

const ZEROS = Buffer.alloc(2 ** 16);

/** The position after the last nonzero byte. Skips zeros in blocks, each size half of the one before. */
function usedBytes(bytes: Buffer): number {
  let end = bytes.length;
  for (let length = ZEROS.length; length >= 1; length /= 2) {
    while (end >= length && bytes.compare(ZEROS, 0, length, end - length, end) === 0) end -= length;
  }
  return end;
}
