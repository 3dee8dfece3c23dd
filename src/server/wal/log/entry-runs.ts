/**
 * Entries as bytes, on disk and between nodes. Consecutive entries of one term and kind form a run under one header. Runs have no
 * checksum, because the batch or the message that contains them has one.
 *
 * | offset | bytes | field                                            |
 * |--------|-------|--------------------------------------------------|
 * | 0      | 8     | index of the first entry                         |
 * | 8      | 8     | term                                             |
 * | 16     | 4     | number of entries                                |
 * | 20     | 1     | kind                                             |
 * | 21     |       | for each entry, 4 bytes of length, then its data |
 */
import { readInteger, writeInteger } from '../../../base/bytes/integers.js';
import { ITEM_LENGTH_BYTES, readItemLength, writeItemLength } from '../../../base/bytes/runs.js';
import { EntryKind, LogEntry } from '../../../protocols/consensus/types.js';
import { DamagedRecordError } from '../errors.js';

const HEADER_BYTES = 21;
/** Indexed by their encoded number. */
const KINDS: readonly EntryKind[] = Object.values(EntryKind);
const SLAB_BYTES = 64 * 1024;
/** Larger entries get their own memory. */
const SHARED_BYTES_MAX = 8 * 1024;

/** Small entries share this buffer, so entries that were framed together can be copied together. */
let slab = Buffer.alloc(0);
let slabEnd = 0;

/** Makes `entry` an item of a run, unless it is one. Its data is copied, so whoever proposed it may change those bytes afterwards. */
export function frameEntry(entry: LogEntry): void {
  if (entry.isFramed) return;
  const length = ITEM_LENGTH_BYTES + entry.dataBytes;
  const isShared = length <= SHARED_BYTES_MAX;
  if (isShared && slabEnd + length > slab.length) {
    slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
    slabEnd = 0;
  }
  const bytes = isShared ? slab : Buffer.allocUnsafeSlow(length);
  const start = isShared ? slabEnd : 0;
  if (isShared) slabEnd += length;
  writeItemLength(bytes, start, entry.dataBytes);
  bytes.set(entry.data, start + ITEM_LENGTH_BYTES);
  entry.frame(bytes, start, start + length);
}

/** Frames the entries, and returns the length of their runs. */
export function frameRuns(entries: readonly LogEntry[]): number {
  let bytes = 0;
  let previous: LogEntry | null = null;
  for (const entry of entries) {
    frameEntry(entry);
    if (previous === null || !continuesRun(previous, entry)) bytes += HEADER_BYTES;
    bytes += ITEM_LENGTH_BYTES + entry.dataBytes;
    previous = entry;
  }
  return bytes;
}

function continuesRun(previous: LogEntry, entry: LogEntry): boolean {
  return entry.term === previous.term && entry.kind === previous.kind && entry.index === previous.index + 1;
}

const header = Buffer.alloc(HEADER_BYTES);

/**
 * Passes on the runs of `entries` in pieces. Entries that are adjacent in memory form one piece, which never changes. A header is
 * valid only during the call.
 */
export function forEachPiece(entries: readonly LogEntry[], take: (piece: Uint8Array) => void): void {
  for (let from = 0, to = 1; from < entries.length; from = to, to += 1) {
    let first = entries[from] as LogEntry;
    while (to < entries.length && continuesRun(entries[to - 1] as LogEntry, entries[to] as LogEntry)) to += 1;
    writeInteger(header, first.index, 0);
    writeInteger(header, first.term, 8);
    header.writeUInt32LE(to - from, 16);
    header[20] = first.kind;
    take(header);
    frameEntry(first);
    let last = first;
    for (let at = from + 1; at < to; at += 1) {
      const entry = entries[at] as LogEntry;
      frameEntry(entry);
      if (!entry.liesBehind(last)) {
        take(first.recordsTo(last));
        first = entry;
      }
      last = entry;
    }
    take(first.recordsTo(last));
  }
}

/** Writes the runs of `entries` at `start`, and returns their end. */
export function encodeRuns(target: Uint8Array, start: number, entries: readonly LogEntry[]): number {
  let end = start;
  forEachPiece(entries, (piece) => {
    target.set(piece, end);
    end += piece.length;
  });
  return end;
}

/** The entries of the runs that fill `bytes` from `start` to `end`. They refer to `bytes`. Throws DamagedRecordError. */
export function decodeRuns(bytes: Buffer, start: number, end: number): LogEntry[] {
  const entries: LogEntry[] = [];
  for (let at = start; at < end;) {
    if (at + HEADER_BYTES > end) throw new DamagedRecordError(at, 'it is truncated');
    const index = readInteger(bytes, at);
    const term = readInteger(bytes, at + 8);
    const count = bytes.readUInt32LE(at + 16);
    const kind = entryKind(bytes.readUInt8(at + 20), at);
    at += HEADER_BYTES;
    for (let place = 0; place < count; place += 1) {
      const length = at + ITEM_LENGTH_BYTES > end ? 0 : readItemLength(bytes, at);
      const next = at + ITEM_LENGTH_BYTES + length;
      if (next > end) throw new DamagedRecordError(at, 'it is truncated');
      entries.push(new LogEntry(index + place, term, kind, bytes, length, at, next));
      at = next;
    }
  }
  return entries;
}

/** Throws DamagedRecordError, which names `offset`, if only a newer version knows the kind. */
export function entryKind(value: number, offset: number): EntryKind {
  const kind = KINDS[value];
  if (kind === undefined) throw new DamagedRecordError(offset, `its kind ${value} is unknown`, true);
  return kind;
}
