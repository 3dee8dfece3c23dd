/**
 * The record format of a log entry. Disk and network use the same bytes, so an entry is encoded only once.
 *
 * | offset | bytes | field                                   |
 * |--------|-------|-----------------------------------------|
 * | 0      | 4     | CRC-32 of everything after it           |
 * | 4      | 4     | length of the record, header included   |
 * | 8      | 4     | group id                                |
 * | 12     | 8     | index                                   |
 * | 20     | 8     | term                                    |
 * | 28     | 1     | kind                                    |
 * | 29     |       | data                                    |
 */

import { crc32 } from 'node:zlib';
import { asBuffer } from '../../../base/bytes/as-buffer.js';
import { readInteger, writeInteger } from '../../../base/bytes/integers.js';
import { EntryKind, type GroupId, LogEntry } from '../../../protocols/consensus/types.js';
import { DamagedRecordError } from '../errors.js';

const HEADER_BYTES = 29;
/** Indexed by their encoded number. */
const KINDS: readonly EntryKind[] = Object.values(EntryKind);

export function recordsBytes(entries: readonly LogEntry[]): number {
  return entries.reduce((sum, entry) => sum + HEADER_BYTES + entry.dataBytes, 0);
}

export function encodeRecords(groupId: GroupId, entries: readonly LogEntry[]): Buffer {
  const bytes = Buffer.allocUnsafe(recordsBytes(entries));
  let start = 0;
  for (const entry of entries) {
    const end = start + HEADER_BYTES + entry.dataBytes;
    bytes.writeUInt32LE(end - start, start + 4);
    bytes.writeUInt32LE(groupId, start + 8);
    writeInteger(bytes, entry.index, start + 12);
    writeInteger(bytes, entry.term, start + 20);
    bytes.writeUInt8(entry.kind, start + 28);
    bytes.set(entry.data, start + HEADER_BYTES);
    bytes.writeUInt32LE(crc32(bytes.subarray(start + 4, end)), start);
    start = end;
  }
  return bytes;
}

export interface DecodedEntry {
  readonly groupId: GroupId;
  readonly entry: LogEntry;
  /** Start of the next record. */
  readonly end: number;
}

/**
 * Decodes the entry whose record starts at `offset`, without copying it. Throws DamagedRecordError unless the
 * record is complete and its checksum matches. Pass `isVerified` if a checksum of more than the record was correct.
 */
export function decodeEntry(bytes: Uint8Array, offset: number, isVerified = false): DecodedEntry {
  const buffer = asBuffer(bytes);
  const available = buffer.length - offset;
  if (available < HEADER_BYTES) throw new DamagedRecordError(offset, 'it is truncated');
  const length = buffer.readUInt32LE(offset + 4);
  if (length < HEADER_BYTES) throw new DamagedRecordError(offset, `its length ${length} is too small`);
  if (length > available) throw new DamagedRecordError(offset, `its length ${length} exceeds the data`);
  const end = offset + length;
  const isCorrect = isVerified || crc32(buffer.subarray(offset + 4, end)) === buffer.readUInt32LE(offset);
  if (!isCorrect) throw new DamagedRecordError(offset, 'its checksum is wrong');
  const entry = new LogEntry(
    readInteger(buffer, offset + 12),
    readInteger(buffer, offset + 20),
    entryKind(buffer.readUInt8(offset + 28), offset),
    buffer,
    length - HEADER_BYTES,
    offset + HEADER_BYTES,
    end,
  );
  return { groupId: buffer.readUInt32LE(offset + 8), entry, end };
}

function entryKind(value: number, offset: number): EntryKind {
  const kind = KINDS[value];
  if (kind === undefined) throw new DamagedRecordError(offset, `its kind ${value} is unknown`, true);
  return kind;
}
