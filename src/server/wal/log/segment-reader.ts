/**
 * Reads entries back from the segments of a running log, for a follower that lags behind what is in memory. Reads
 * whole segments and keeps the last few, because such a follower needs one entry after the other.
 */
import type { EntryList } from '../../../protocols/consensus/entry-list.js';
import type { LogEntry, LogIndex } from '../../../protocols/consensus/types.js';
import { DamagedLogError } from '../errors.js';
import { readNow } from '../files/disk-attempt.js';
import type { DiskFile } from '../files/file-system.js';
import { type BatchPlace, decodeBatch } from './batch.js';
import { BATCHES_START } from './durable-mark.js';
import { WholeEntries } from './kept-entries.js';

/** Several followers may be at different places. */
const SEGMENTS_KEPT = 4;

/** A segment that gets no more batches. */
export interface FullSegment extends Omit<BatchPlace, 'position'> {
  readonly sequence: number;
  readonly path: string;
  /** Where its last batch ends. */
  readonly end: number;
}

export interface ReadableSegment extends FullSegment {
  readonly file: DiskFile;
}

interface ReadSegment {
  readonly sequence: number;
  readonly entries: EntryList;
}

export function fullSegment({
  end,
  header,
  path,
}: Pick<FullSegment, 'end' | 'path'> & { readonly header: Omit<FullSegment, 'end' | 'path'> }): FullSegment {
  const { groupId, salt, sequence, version } = header;
  return { version, sequence, path, groupId, salt, end };
}

export class SegmentReader {
  /** The one used last comes first. */
  private kept: readonly ReadSegment[] = [];

  /**
   * The entries of a segment from `from` on, which it must contain, up to `to`. Throws DamagedLogError or
   * DiskFailureError.
   */
  read(segment: ReadableSegment, from: LogIndex, to: LogIndex): readonly LogEntry[] {
    const known = this.kept.find(
      ({ entries, sequence }) => sequence === segment.sequence && has(entries, from),
    );
    const read = known ?? { sequence: segment.sequence, entries: entriesOf(segment) };
    if (!has(read.entries, from)) {
      throw new DamagedLogError(segment.path, segment.end, `it does not contain entry ${from}`);
    }
    const others = this.kept.filter(({ sequence }) => sequence !== segment.sequence);
    this.kept = [read, ...others].slice(0, SEGMENTS_KEPT);
    const start = from - firstIndexOf(read.entries);
    return read.entries.slice(start, Math.min(start + to - from + 1, read.entries.length));
  }

  /** The log has new entries from `index` on. A segment that was read with the former ones would pass them off as current. */
  forgetFrom(index: LogIndex): void {
    if (this.kept.length === 0) return;
    this.kept = this.kept.filter(({ entries }) => firstIndexOf(entries) + entries.length <= index);
  }

  /** The segment was removed. */
  forget(sequence: number): void {
    this.kept = this.kept.filter((segment) => segment.sequence !== sequence);
  }
}

function has(entries: EntryList, index: LogIndex): boolean {
  const first = firstIndexOf(entries);
  return index >= first && index < first + entries.length;
}

function firstIndexOf(entries: EntryList): LogIndex {
  return entries.get(0)?.index ?? 0;
}

/** Later batches replace entries of earlier ones, as during recovery. */
function entriesOf(segment: ReadableSegment): EntryList {
  const bytes = contentOf(segment);
  const kept = new WholeEntries();
  const { groupId, salt, version } = segment;
  for (let position = BATCHES_START; position < segment.end;) {
    const decoded = decodeBatch(bytes, { version, groupId, salt, position }, false);
    if ('damage' in decoded) throw new DamagedLogError(segment.path, position, decoded.damage);
    const { entries, reset } = decoded.batch;
    if (reset !== null) kept.cut(0);
    const [first] = entries;
    const firstKept = kept.entries.get(0);
    if (first !== undefined && firstKept !== null) kept.cut(Math.max(first.index - firstKept.index, 0));
    kept.add(entries);
    position = decoded.end;
  }
  return kept.entries;
}

function contentOf({ end, file, path }: ReadableSegment): Buffer {
  const bytes = Buffer.allocUnsafeSlow(end);
  const read = readNow(file, path, bytes, 0);
  if (read < end) throw new DamagedLogError(path, read, `it ends before offset ${end}`);
  return bytes;
}
