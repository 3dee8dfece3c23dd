/**
 * The durable mark of a segment records that the last batch, from `start` to `end`, was fsynced. It is
 * written after that fsync and before the batch is acknowledged, so it shows what was acknowledged even if
 * the batch itself is damaged. It is far from the end of the log, so damage to one is unlikely to destroy the
 * other.
 *
 * The mark itself is not fsynced, so it adds no delay to writes. If the process is killed, the page cache
 * still has the exact mark. Only a power loss, which changes the boot id, can leave an older one.
 *
 * A log that is synced in the background has marks of version 3 while it is open. Their `start` is that of the last batch that is known to
 * be fsynced, and their `end` is that of the last batch that was written.
 *
 * | offset | bytes | field                                           |
 * |--------|-------|-------------------------------------------------|
 * | 0      | 4     | CRC-32 of the rest                              |
 * | 4      | 4     | magic                                           |
 * | 8      | 8     | salt of the segment                             |
 * | 16     | 4     | start                                           |
 * | 20     | 4     | end                                             |
 * | 24     | 1     | whether the log continues in the next segment   |
 * | 25     | 1     | length of the boot id, 0 if it is not known     |
 * | 26     | 36    | boot id                                         |
 * | 62     | 2     | the first two bytes of the magic again          |
 */
import { crc32 } from 'node:zlib';
import { FORMATS, magicOf } from '../../../contracts/versions/formats.js';
import { SALT_BYTES } from './batch.js';
import { SEGMENT_HEADER_BYTES } from './segment-header.js';

/** Has a disk sector of its own. */
export const DURABLE_MARK_POSITION = SEGMENT_HEADER_BYTES;
export const BATCHES_START = 2 * SEGMENT_HEADER_BYTES;

export const MARK_BYTES = 64;
const BOOT_ID_POSITION = 26;
const END_POSITION = 62;
const MAGIC = Buffer.from(`${FORMATS.durableMark.magic}2`, 'latin1');
const BACKGROUND_MAGIC = Buffer.from(magicOf('durableMark'), 'latin1');
const END = MAGIC.subarray(0, MARK_BYTES - END_POSITION);

export interface DurableMark {
  /** Offsets in the file; equal if the segment has no batch yet. */
  readonly start: number;
  readonly end: number;
  /** The log continues in the next segment, which must therefore exist. */
  readonly continued: boolean;
  /** The boot in which the mark was written: see `FileSystem.bootId`. */
  readonly bootId: string | null;
  /** The batches after the one at `start` may not be fsynced, although they were acknowledged. */
  readonly isBackground: boolean;
}

/** Encodes the marks of one segment into a reused buffer, because every batch writes one. */
export class DurableMarkEncoder {
  private readonly bytes = Buffer.alloc(MARK_BYTES);

  constructor(salt: Buffer, bootId: string | null, isBackground = false) {
    const boot = Buffer.from(bootId ?? '').subarray(0, END_POSITION - BOOT_ID_POSITION);
    this.bytes.set(isBackground ? BACKGROUND_MAGIC : MAGIC, 4);
    this.bytes.set(salt, 8);
    this.bytes.writeUInt8(boot.length, 25);
    this.bytes.set(boot, BOOT_ID_POSITION);
    this.bytes.set(END, END_POSITION);
  }

  /** Valid until the next call. */
  encode(start: number, end: number, continued: boolean): Buffer {
    const { bytes } = this;
    bytes.writeUInt32LE(start, 16);
    bytes.writeUInt32LE(end, 20);
    bytes.writeUInt8(continued ? 1 : 0, 24);
    bytes.writeUInt32LE(crc32(bytes.subarray(4)), 0);
    return bytes;
  }
}

/** Null if the mark is damaged: every named segment has one. */
export function readDurableMark(segment: Buffer, salt: Buffer): DurableMark | null {
  const bytes = segment.subarray(DURABLE_MARK_POSITION, DURABLE_MARK_POSITION + MARK_BYTES);
  if (bytes.length < MARK_BYTES || crc32(bytes.subarray(4)) !== bytes.readUInt32LE(0)) return null;
  if (!hasMarkFrame(segment, salt)) return null;
  const bootBytes = bytes.readUInt8(25);
  return {
    start: bytes.readUInt32LE(16),
    end: bytes.readUInt32LE(20),
    continued: bytes.readUInt8(24) === 1,
    bootId: bootBytes === 0 ? null : bytes.toString('utf8', BOOT_ID_POSITION, BOOT_ID_POSITION + bootBytes),
    isBackground: hasBackgroundMagic(segment),
  };
}

/** Whether the segment was synced in the background until the machine went down. `bootId` is the current one. */
export function showsPowerLoss(segment: Buffer, salt: Buffer, bootId: string | null): boolean {
  if (!hasBackgroundMagic(segment) || !hasMarkFrame(segment, salt)) return false;
  // Only a power loss tears a mark.
  return readDurableMark(segment, salt)?.bootId !== bootId;
}

function hasBackgroundMagic(segment: Buffer): boolean {
  return BACKGROUND_MAGIC.equals(segment.subarray(DURABLE_MARK_POSITION + 4, DURABLE_MARK_POSITION + 8));
}

/**
 * An unreadable mark with this frame was torn by a power loss while it replaced the previous one. All marks of a
 * segment start and end with the same bytes, so a torn mark still has them, unlike one in a wiped segment.
 */
export function hasMarkFrame(segment: Buffer, salt: Buffer): boolean {
  const bytes = segment.subarray(DURABLE_MARK_POSITION, DURABLE_MARK_POSITION + MARK_BYTES);
  return (
    (MAGIC.equals(bytes.subarray(4, 8)) || hasBackgroundMagic(segment)) &&
    salt.equals(bytes.subarray(8, 8 + SALT_BYTES)) &&
    END.equals(bytes.subarray(END_POSITION))
  );
}
