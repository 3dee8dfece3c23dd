/**
 * The format of an entry before runs: in segments and logs of shards of version 1. It is written only while a full disk
 * keeps a log from leaving such a segment.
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
import { entryKind } from '../log/entry-runs.js';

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
 * record is complete and belongs to the group. The caller has verified a checksum of all of them.
 */
export function decodeRecords(bytes: Buffer, start: number, end: number, groupId: GroupId): LogEntry[] {
  const entries: LogEntry[] = [];
  for (let at = start; at < end;) {
    if (at + HEADER_BYTES > end) throw new DamagedRecordError(at, 'it is truncated');
    const length = bytes.readUInt32LE(at + 4);
    const next = at + length;
    if (length < HEADER_BYTES) throw new DamagedRecordError(at, `its length ${length} is too small`);
    if (next > end) throw new DamagedRecordError(at, `its length ${length} exceeds the data`);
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
