/**
 * A batch is written in one piece and is valid as a whole or not at all.
 *
 * | offset | bytes | field                                                        |
 * |--------|-------|--------------------------------------------------------------|
 * | 0      | 4     | CRC-32 of everything after it                                |
 * | 4      | 4     | magic                                                        |
 * | 8      | 4     | length, header included                                      |
 * | 12     | 4     | its own position in the file                                 |
 * | 16     | 8     | salt of the segment                                          |
 * | 24     | 8     | sequence: 1 for the first batch of a log, then consecutive   |
 * | 32     | 4     | number of entries                                            |
 * | 36     | 1     | flags: hard state, vote, reset                               |
 * | 37     | 1     | length of the name voted for                                 |
 * | 40     | 8     | current term, if there is a hard state                       |
 * | 48     | 16    | index and term after which a reset log continues             |
 * | 64     |       | the name voted for, then the runs of the entries             |
 *
 * A segment of version 1 has records instead of runs.
 *
 * The salt is random and no client knows it, so a value that looks like a batch is never mistaken for one
 * when the rest of a torn segment is searched.
 */
import { crc32 } from 'node:zlib';
import { readInteger, writeInteger } from '../../../base/bytes/integers.js';
import { countStep } from '../../../base/progress/work-meter.js';
import type { GroupId, HardState, LogEntry } from '../../../protocols/consensus/types.js';
import { DamagedRecordError } from '../errors.js';
import { decodeRecords, encodeRecords } from '../migrations/record.js';
import { decodeRuns, encodeRuns } from './entry-runs.js';
import type { LogPosition } from './log-checks.js';

const BATCH_HEADER_BYTES = 64;
export const SALT_BYTES = 8;
export const BATCH_MAGIC_OFFSET = 4;
export const BATCH_MAGIC = Buffer.from('BTCH', 'latin1');

/** Why an intact batch cannot be decoded. */
export const UNKNOWN_KIND = 'it has an unknown kind of entry';

const HAS_HARD_STATE = 1;
const HAS_VOTE = 2;
const IS_RESET = 4;

export interface Batch {
  readonly sequence: number;
  readonly hardState: HardState | null;
  /** Drops the log so far and continues after this position. */
  readonly reset: LogPosition | null;
  readonly entries: readonly LogEntry[];
}

/** The position of a batch. */
export interface BatchPlace {
  /** The format of the segment. */
  readonly version: number;
  readonly groupId: GroupId;
  readonly salt: Buffer;
  readonly position: number;
}

export function batchBytes(hardState: HardState | null, entriesBytes: number): number {
  const votedFor = hardState?.votedFor ?? null;
  return BATCH_HEADER_BYTES + (votedFor === null ? 0 : Buffer.byteLength(votedFor)) + entriesBytes;
}

/** Writes the batch to the start of `target`, which must be large enough; returns its length. */
export function encodeBatch(target: Buffer, batch: Batch, place: BatchPlace): number {
  const votedFor = batch.hardState?.votedFor ?? null;
  const voteBytes = votedFor === null ? 0 : target.write(votedFor, BATCH_HEADER_BYTES);
  target.set(BATCH_MAGIC, BATCH_MAGIC_OFFSET);
  target.writeUInt32LE(place.position, 12);
  target.set(place.salt, 16);
  writeInteger(target, batch.sequence, 24);
  target.writeUInt32LE(batch.entries.length, 32);
  const flags =
    (batch.hardState === null ? 0 : HAS_HARD_STATE) |
    (votedFor === null ? 0 : HAS_VOTE) |
    (batch.reset === null ? 0 : IS_RESET);
  target.writeUInt8(flags, 36);
  target.writeUInt8(voteBytes, 37);
  target.writeUInt16LE(0, 38);
  writeInteger(target, batch.hardState?.currentTerm ?? 0, 40);
  writeInteger(target, batch.reset?.index ?? 0, 48);
  writeInteger(target, batch.reset?.term ?? 0, 56);
  const start = BATCH_HEADER_BYTES + voteBytes;
  const end =
    place.version === 1
      ? start + encodeRecords(place.groupId, batch.entries).copy(target, start)
      : encodeRuns(target, start, batch.entries);
  target.writeUInt32LE(end, 8);
  target.writeUInt32LE(crc32(target.subarray(4, end)), 0);
  return end;
}

/**
 * Returns the batch at `place.position` of the segment and its end, or why there is no valid batch. Its entries are
 * views of the segment, unless `isCopied`: a segment with little else should not stay in memory for them.
 */
export function decodeBatch(
  segment: Buffer,
  place: BatchPlace,
  isCopied: boolean,
): { readonly batch: Batch; readonly end: number } | { readonly damage: string } {
  const damage = frameDamage(segment, place);
  if (damage !== null) return { damage };
  const { position } = place;
  const end = position + segment.readUInt32LE(position + 8);
  const view = segment.subarray(position, end);
  const bytes = isCopied ? Buffer.from(view) : view;
  const flags = bytes.readUInt8(36);
  const entriesStart = BATCH_HEADER_BYTES + bytes.readUInt8(37);
  const vote = (flags & HAS_VOTE) === 0 ? null : bytes.toString('utf8', BATCH_HEADER_BYTES, entriesStart);
  const entries = decodeEntries(bytes, entriesStart, place);
  if (typeof entries === 'string') return { damage: entries };
  const batch: Batch = {
    sequence: readInteger(bytes, 24),
    hardState:
      (flags & HAS_HARD_STATE) === 0 ? null : { currentTerm: readInteger(bytes, 40), votedFor: vote },
    reset: (flags & IS_RESET) === 0 ? null : { index: readInteger(bytes, 48), term: readInteger(bytes, 56) },
    entries,
  };
  return { batch, end };
}

/**
 * Why the position does not hold a complete batch of this segment, judged by the frame alone; null if it
 * does.
 */
export function frameDamage(segment: Buffer, place: BatchPlace): string | null {
  const { position } = place;
  const available = segment.length - position;
  if (available < BATCH_HEADER_BYTES) return 'no room is left for a batch';
  if (BATCH_MAGIC.compare(segment, position + 4, position + 8) !== 0) return 'no batch starts here';
  if (place.salt.compare(segment, position + 16, position + 24) !== 0)
    return 'the batch belongs to another segment';
  if (segment.readUInt32LE(position + 12) !== position) return 'the batch was written for another offset';
  const length = segment.readUInt32LE(position + 8);
  if (length < BATCH_HEADER_BYTES || length > available)
    return `the batch has an invalid length of ${length}`;
  const checksum = crc32(segment.subarray(position + 4, position + length));
  countStep();
  return checksum === segment.readUInt32LE(position) ? null : 'the batch has a wrong checksum';
}

function decodeEntries(bytes: Buffer, start: number, { groupId, version }: BatchPlace): LogEntry[] | string {
  const count = bytes.readUInt32LE(32);
  try {
    const entries =
      version === 1
        ? decodeRecords(bytes, start, bytes.length, groupId)
        : decodeRuns(bytes, start, bytes.length);
    return entries.length === count
      ? entries
      : `the batch holds ${entries.length} entries instead of ${count}`;
  } catch (error) {
    if (error instanceof DamagedRecordError) return error.isNewer ? UNKNOWN_KIND : error.message;
    throw error;
  }
}
