/**
 * The file of a backup: 16 bytes that identify it, then numbered parts. Numbers are little-endian.
 *
 * | bytes | beginning of the file                           |
 * | ----- | ----------------------------------------------- |
 * | 8     | `CONCBKUP`                                      |
 * | 4     | version of the format                           |
 * | 4     | CRC-32 of the 12 bytes before                   |
 *
 * | bytes | each part                                       |
 * | ----- | ----------------------------------------------- |
 * | 4     | CRC-32 of the next 13 bytes                     |
 * | 4     | length of the content                           |
 * | 4     | number of the part, from 0                      |
 * | 1     | its kind                                        |
 * | 4     | CRC-32 of the content                           |
 * |       | content                                         |
 *
 * The first part describes the backup, the last one counts its keys, both in JSON. The parts between them are
 * records of keys. The beginning of the file is the same in every version, so that a reader can say why it
 * does not read a newer file.
 */
import { FORMATS } from '../versions/formats.js';

/** CRC-32 of some bytes. Passed in, because this module uses no Node.js module. */
export type Checksum = (bytes: Uint8Array) => number;

export const FORMAT_VERSION = FORMATS.backup.version;
export const BEGINNING_BYTES = 16;
export const PART_HEADER_BYTES = 17;
const MAGIC = 'CONCBKUP';
const VERSION_AT = 8;
const BEGINNING_CHECKSUM_AT = 12;
const LENGTH_AT = 4;
const NUMBER_AT = 8;
const KIND_AT = 12;
const CONTENT_CHECKSUM_AT = 13;

/** Never renumber. */
export const PartKind = { Description: 0, Records: 1, End: 2 } as const;
export type PartKind = (typeof PartKind)[keyof typeof PartKind];

export interface PartHeader {
  readonly kind: number;
  readonly number: number;
  readonly contentBytes: number;
  readonly contentChecksum: number;
}

export function encodeBeginning(checksum: Checksum): Buffer {
  const bytes = Buffer.alloc(BEGINNING_BYTES);
  bytes.write(MAGIC, 'latin1');
  bytes.writeUInt32LE(FORMAT_VERSION, VERSION_AT);
  bytes.writeUInt32LE(checksum(bytes.subarray(0, BEGINNING_CHECKSUM_AT)), BEGINNING_CHECKSUM_AT);
  return bytes;
}

/** Whether a file could begin like this. `bytes` may be cut short. */
export function isBeginning(bytes: Buffer): boolean {
  return MAGIC.startsWith(bytes.toString('latin1', 0, MAGIC.length));
}

/** Whether the start of a backup reaches its last part, and that counts no keys. Nothing else in it is checked. */
export function isWithoutKeys(start: Buffer): boolean {
  for (let at = BEGINNING_BYTES; at + PART_HEADER_BYTES <= start.length;) {
    const contentAt = at + PART_HEADER_BYTES;
    if (start[at + KIND_AT] === PartKind.End) return /"keys":0\b/.test(start.toString('latin1', contentAt));
    at = contentAt + start.readUInt32LE(at + LENGTH_AT);
  }
  return false;
}

/** The version of the format; null if the bytes are damaged. */
export function versionIn(beginning: Buffer, checksum: Checksum): number | null {
  const expected = beginning.readUInt32LE(BEGINNING_CHECKSUM_AT);
  if (checksum(beginning.subarray(0, BEGINNING_CHECKSUM_AT)) !== expected) return null;
  return beginning.readUInt32LE(VERSION_AT);
}

export function encodePartHeader(
  kind: PartKind,
  number: number,
  content: Uint8Array,
  checksum: Checksum,
): Buffer {
  const header = Buffer.alloc(PART_HEADER_BYTES);
  header.writeUInt32LE(content.length, LENGTH_AT);
  header.writeUInt32LE(number, NUMBER_AT);
  header[KIND_AT] = kind;
  header.writeUInt32LE(checksum(content), CONTENT_CHECKSUM_AT);
  header.writeUInt32LE(checksum(header.subarray(LENGTH_AT)), 0);
  return header;
}

/** Null if the header is damaged. */
export function decodePartHeader(header: Buffer, checksum: Checksum): PartHeader | null {
  if (checksum(header.subarray(LENGTH_AT)) !== header.readUInt32LE(0)) return null;
  return {
    kind: header.readUInt8(KIND_AT),
    number: header.readUInt32LE(NUMBER_AT),
    contentBytes: header.readUInt32LE(LENGTH_AT),
    contentChecksum: header.readUInt32LE(CONTENT_CHECKSUM_AT),
  };
}
