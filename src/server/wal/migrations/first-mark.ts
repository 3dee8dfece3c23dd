/**
 * Durable marks of version 1 were optional. Such a log is judged as its release did: an incomplete batch beyond the mark was never
 * acknowledged. `repairTail` then migrates it with a single write of the new mark.
 */
import { crc32 } from 'node:zlib';
import { SALT_BYTES } from '../log/batch.js';
import { DURABLE_MARK_POSITION, type DurableMark } from '../log/durable-mark.js';

/**
 * A mark of version 1: CRC-32 of the rest (4), `DRBL`, salt (8), end (4), continued (1). It was written only while the log was
 * idle, so it may be outdated or missing. Null if there is none.
 */
export function readFirstMark(segment: Buffer, salt: Buffer): DurableMark | null {
  const bytes = segment.subarray(DURABLE_MARK_POSITION, DURABLE_MARK_POSITION + 21);
  if (bytes.toString('latin1', 4, 8) !== 'DRBL' || !salt.equals(bytes.subarray(8, 8 + SALT_BYTES)))
    return null;
  if (crc32(bytes.subarray(4)) !== bytes.readUInt32LE(0)) return null;
  const end = bytes.readUInt32LE(16);
  return { start: end, end, continued: bytes.readUInt8(20) === 1, bootId: null, isBackground: false };
}
