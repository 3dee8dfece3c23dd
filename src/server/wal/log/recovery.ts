/**
 * Reads the log without changing it. Either every acknowledged entry is found, or the node must not start:
 * damage before the end of the log is never skipped.
 */
import { join } from 'node:path';
import { NewerFormatError } from '../../../contracts/versions/newer-format.js';
import type { GroupId } from '../../../protocols/consensus/types.js';
import { DamagedLogError } from '../errors.js';
import { attempt } from '../files/disk-attempt.js';
import type { ReadOnlyFileSystem } from '../files/file-system.js';
import { type BatchPlace, decodeBatch, UNKNOWN_KIND } from './batch.js';
import { BATCHES_START } from './durable-mark.js';
import type { KeptEntries } from './kept-entries.js';
import { EMPTY_LOG, type LogPosition } from './log-checks.js';
import { LogImage } from './log-image.js';
import { SegmentCatalog } from './segment-catalog.js';
import { decodeSegmentHeader, type SegmentHeader, segmentName, segmentSequence } from './segment-header.js';
import { type FullSegment, fullSegment } from './segment-reader.js';
import type { NewestSegment } from './tail.js';

export interface RecoveredSegments {
  readonly image: LogImage;
  readonly catalog: SegmentCatalog;
  readonly newest: NewestSegment;
  /** All other segments, oldest first. */
  readonly older: readonly FullSegment[];
}

/** Reads the segments among `names` into `entries`. Null if there is none. Throws DamagedLogError, NewerFormatError or DiskFailureError. */
export async function recoverSegments(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
  names: readonly string[],
  groupId: GroupId,
  entries: KeptEntries,
  onRead?: (bytes: number) => void,
): Promise<RecoveredSegments | null> {
  const catalog = new SegmentCatalog();
  let image: LogImage | null = null;
  let newest: NewestSegment | null = null;
  const older: FullSegment[] = [];
  const segments = names.filter((each) => segmentSequence(each) !== null).sort();
  for (const name of segments) {
    const path = join(folder, name);
    const bytes = await readWhole(fileSystem, path);
    onRead?.(bytes.length);
    const header = checkedHeader(path, name, bytes, groupId);
    image ??= new LogImage(header, entries);
    if (newest !== null) {
      checkContinues(newest, path, header, image);
      older.push(fullSegment(newest));
    }
    catalog.begin({ sequence: header.sequence, path });
    newest = replaySegment(path, header, bytes, image, catalog, name === segments.at(-1));
  }
  return image === null || newest === null ? null : { image, catalog, newest, older };
}

async function readWhole(fileSystem: ReadOnlyFileSystem, path: string): Promise<Buffer> {
  return attempt(path, 'read', async () => {
    const file = await fileSystem.open(path, 'read');
    try {
      const bytes = Buffer.allocUnsafeSlow(await file.sizeBytes());
      const read = await file.read(bytes, 0);
      return bytes.subarray(0, read);
    } finally {
      await file.close();
    }
  });
}

/** A segment gets its name only after its header and full size were fsynced. */
function checkedHeader(path: string, name: string, bytes: Buffer, groupId: GroupId): SegmentHeader {
  const header = decodeSegmentHeader(bytes);
  if (typeof header === 'string') throw new DamagedLogError(path, 0, header);
  if (name !== segmentName(header.sequence, header.previous.index + 1)) {
    throw new DamagedLogError(path, 0, `its header belongs to segment ${header.sequence}`);
  }
  if (header.groupId !== groupId) {
    throw new DamagedLogError(path, 0, `it belongs to group ${header.groupId}, not ${groupId}`);
  }
  if (header.sizeBytes !== bytes.length) {
    const offset = Math.min(header.sizeBytes, bytes.length);
    throw new DamagedLogError(path, offset, `it has ${bytes.length} bytes instead of ${header.sizeBytes}`);
  }
  return header;
}

/** The state recorded in this segment's header must be exactly what the segment before led to. */
function checkContinues(before: NewestSegment, path: string, header: SegmentHeader, image: LogImage): void {
  if (header.sequence !== before.header.sequence + 1) {
    throw new DamagedLogError(path, 0, `the earlier segment ${before.header.sequence + 1} is missing`);
  }
  if (header.firstBatchSequence !== image.batchSequence) {
    throw new DamagedLogError(
      before.path,
      before.end,
      `${before.stopReason}, but the log continues in the next segment`,
    );
  }
  const { previous, hardState } = header;
  const matches =
    previous.index === image.end.index &&
    previous.term === image.end.term &&
    hardState.currentTerm === image.hardState.currentTerm &&
    hardState.votedFor === image.hardState.votedFor;
  if (!matches) throw new DamagedLogError(path, 0, 'its header does not match the segment before it');
}

function replaySegment(
  path: string,
  header: SegmentHeader,
  bytes: Buffer,
  image: LogImage,
  catalog: SegmentCatalog,
  isNewest: boolean,
): NewestSegment {
  const { groupId, salt, version } = header;
  let lastBatchStart = BATCHES_START;
  let end = BATCHES_START;
  while (true) {
    const place: BatchPlace = { version, groupId, salt, position: end };
    const decoded = decodeBatch(bytes, place, isNewest);
    if ('damage' in decoded) {
      if (decoded.damage === UNKNOWN_KIND) throw new NewerFormatError('log', path, UNKNOWN_KIND);
      return { path, header, bytes, lastBatchStart, end, stopReason: decoded.damage };
    }
    const violation = image.apply(decoded.batch);
    if (violation !== null) throw new DamagedLogError(path, end, violation);
    catalog.hold(decoded.batch.reset !== null, decoded.batch.entries);
    lastBatchStart = end;
    end = decoded.end;
  }
}

/**
 * Null if the log connects to the snapshot. Otherwise the position to reset the log to, because it ends
 * before the snapshot or differs from it, for example after a crash between installing a snapshot and
 * resetting the log. Throws DamagedLogError if entries between the two are missing.
 */
export function connectToSnapshot(
  recovered: RecoveredSegments,
  snapshot: LogPosition | null,
): LogPosition | null {
  const { image, newest } = recovered;
  const { index, term } = snapshot ?? EMPTY_LOG;
  if (index > image.end.index) return { index, term };
  if (index + 1 < image.firstIndex) {
    const reason = `the log starts at entry ${image.firstIndex}, but the snapshot ends at entry ${index}`;
    throw new DamagedLogError(newest.path, BATCHES_START, reason);
  }
  const termHere = image.termAt(index);
  // That term may be gone with its segment. Terms never decrease, so the next entry can still show a conflict.
  const conflicts = termHere === null ? (image.termAt(index + 1) ?? term) < term : termHere !== term;
  return index > 0 && conflicts ? { index, term } : null;
}
