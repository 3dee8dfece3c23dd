/**
 * The first bytes of a segment. The header repeats the state of the log at the start of the segment, so older
 * segments can be deleted without losing the hard state, and a missing segment is detected.
 *
 * | offset | bytes | field                                                    |
 * |--------|-------|----------------------------------------------------------|
 * | 0      | 4     | CRC-32 of the rest of the header                         |
 * | 4      | 8     | magic and version                                        |
 * | 12     | 4     | group id                                                 |
 * | 16     | 8     | sequence of the segment                                  |
 * | 24     | 16    | index and term of the last entry before it               |
 * | 40     | 8     | sequence of its first batch                              |
 * | 48     | 8     | size of the file                                         |
 * | 56     | 8     | salt                                                     |
 * | 64     | 8     | current term                                             |
 * | 72     | 2     | whether there is a vote, and the length of its name      |
 * | 74     |       | the name voted for                                       |
 */
import { crc32 } from 'node:zlib';
import { readInteger, writeInteger } from '../../../base/bytes/integers.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { GroupId, HardState } from '../../../protocols/consensus/types.js';
import { SALT_BYTES } from './batch.js';
import type { LogPosition } from './log-checks.js';

/** One sector, so the header is written completely or not at all. */
export const SEGMENT_HEADER_BYTES = 512;
export const SEGMENT_SUFFIX = '.wal';
/** Suffix of unfinished segments and snapshots; those left by a crash are removed. */
export const TEMPORARY_SUFFIX = '.tmp';

export interface SegmentHeader {
  /** All batches of the segment have this format, so a release that can read the header can read them too. */
  readonly version: number;
  readonly groupId: GroupId;
  readonly sequence: number;
  /** The last entry of the log before the first batch of this segment. */
  readonly previous: LogPosition;
  readonly firstBatchSequence: number;
  readonly sizeBytes: number;
  readonly salt: Buffer;
  readonly hardState: HardState;
}

/** `SEQUENCE-INDEX.wal`, where INDEX is the log's next index at the start of the segment. */
export function segmentName(sequence: number, nextIndex: number): string {
  return `${String(sequence).padStart(10, '0')}-${String(nextIndex).padStart(16, '0')}${SEGMENT_SUFFIX}`;
}

/** The sequence in a segment's file name; null for any other file. */
export function segmentSequence(name: string): number | null {
  const match = /^(\d{10})-\d{16}\.wal$/.exec(name);
  return match === null ? null : Number(match[1]);
}

/** The INDEX in the name of a segment. */
export function segmentNextIndex(name: string): number {
  return Number(name.slice(name.indexOf('-') + 1, -SEGMENT_SUFFIX.length));
}

export function encodeSegmentHeader(header: SegmentHeader): Buffer {
  const bytes = Buffer.alloc(SEGMENT_HEADER_BYTES);
  const { votedFor, currentTerm } = header.hardState;
  const vote = Buffer.from(votedFor ?? '');
  bytes.write(`${FORMATS.log.magic}${header.version}`, 4, 'latin1');
  bytes.writeUInt32LE(header.groupId, 12);
  writeInteger(bytes, header.sequence, 16);
  writeInteger(bytes, header.previous.index, 24);
  writeInteger(bytes, header.previous.term, 32);
  writeInteger(bytes, header.firstBatchSequence, 40);
  writeInteger(bytes, header.sizeBytes, 48);
  bytes.set(header.salt, 56);
  writeInteger(bytes, currentTerm, 64);
  bytes.writeUInt8(votedFor === null ? 0 : 1, 72);
  bytes.writeUInt8(vote.length, 73);
  bytes.set(vote, 74);
  bytes.writeUInt32LE(crc32(bytes.subarray(4)), 0);
  return bytes;
}

/** The header at the start of `segment`, or why it is invalid. */
export function decodeSegmentHeader(segment: Buffer): SegmentHeader | string {
  if (segment.length < SEGMENT_HEADER_BYTES) return 'the segment is shorter than its header';
  const bytes = segment.subarray(0, SEGMENT_HEADER_BYTES);
  if (crc32(bytes.subarray(4)) !== bytes.readUInt32LE(0)) return 'the segment header has a wrong checksum';
  const version = Number(bytes.toString('latin1', 11, 12));
  const isKnown = version >= 1 && version <= FORMATS.log.version;
  if (bytes.toString('latin1', 4, 11) !== FORMATS.log.magic || !isKnown)
    return 'it is not a log segment of this version';
  const vote = bytes.toString('utf8', 74, 74 + bytes.readUInt8(73));
  return {
    version,
    groupId: bytes.readUInt32LE(12),
    sequence: readInteger(bytes, 16),
    previous: { index: readInteger(bytes, 24), term: readInteger(bytes, 32) },
    firstBatchSequence: readInteger(bytes, 40),
    sizeBytes: readInteger(bytes, 48),
    salt: Buffer.from(bytes.subarray(56, 56 + SALT_BYTES)),
    hardState: {
      currentTerm: readInteger(bytes, 64),
      votedFor: bytes.readUInt8(72) === 0 ? null : vote,
    },
  };
}
