/**
 * The format of an entry before runs: in segments and logs of shards of version 1, and for peers with a protocol before 4.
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
import { readInteger, writeInteger } from '../../../base/bytes/integers.js';
import { type GroupId, LogEntry } from '../../../protocols/consensus/types.js';
import { DamagedRecordError } from '../errors.js';
import { entryKind } from './entry-runs.js';

const HEADER_BYTES = 29;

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

/**
 * The entries of the records that fill `bytes` from `start` to `end`. They refer to `bytes`. Throws DamagedRecordError unless each
 * record is complete, belongs to the group and has the right checksum. Pass `isVerified` if a checksum of all of them was correct.
 */
export function decodeRecords(
  bytes: Buffer,
  start: number,
  end: number,
  groupId: GroupId,
  isVerified: boolean,
): LogEntry[] {
  const entries: LogEntry[] = [];
  for (let at = start; at < end;) {
    if (at + HEADER_BYTES > end) throw new DamagedRecordError(at, 'it is truncated');
    const length = bytes.readUInt32LE(at + 4);
    const next = at + length;
    if (length < HEADER_BYTES) throw new DamagedRecordError(at, `its length ${length} is too small`);
    if (next > end) throw new DamagedRecordError(at, `its length ${length} exceeds the data`);
    const isCorrect = isVerified || crc32(bytes.subarray(at + 4, next)) === bytes.readUInt32LE(at);
    if (!isCorrect) throw new DamagedRecordError(at, 'its checksum is wrong');
    const group = bytes.readUInt32LE(at + 8);
    if (group !== groupId) throw new DamagedRecordError(at, `it belongs to group ${group}, not ${groupId}`);
    const index = readInteger(bytes, at + 12);
    const term = readInteger(bytes, at + 20);
    const kind = entryKind(bytes.readUInt8(at + 28), at);
    entries.push(new LogEntry(index, term, kind, bytes, length - HEADER_BYTES, at + HEADER_BYTES, next));
    at = next;
  }
  return entries;
}
