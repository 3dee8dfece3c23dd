/**
 * Checks a snapshot while it is read for sending, so a file damaged after it was opened is never sent
 * completely.
 */
import { crc32 } from 'node:zlib';
import { encodeSnapshotHeader, encodeSnapshotTrailer, type SnapshotShape } from './snapshot-format.js';

export class SnapshotSendingCheck {
  private readonly header: Buffer;
  private readonly trailer: Buffer;
  private readonly contentEnd: number;
  /** Checksum of the content before each offset. Several followers may be at different offsets. */
  private readonly checksums = new Map<number, number>([[0, 0]]);

  constructor(private readonly shape: SnapshotShape) {
    this.header = encodeSnapshotHeader(shape.metadata);
    this.trailer = encodeSnapshotTrailer(shape.contentBytes, shape.contentChecksum);
    this.contentEnd = shape.contentStart + shape.contentBytes;
  }

  /**
   * Returns what is wrong with the file, judging by the piece at `offset`; null if nothing is. If the
   * previous piece was not checked, only header and trailer can be: the follower verifies the whole file.
   */
  pass(piece: Buffer, offset: number): string | null {
    const end = offset + piece.length;
    if (!repeats(piece, offset, this.header, 0)) return 'its header has changed';
    if (!repeats(piece, offset, this.trailer, this.contentEnd)) return 'its trailer has changed';
    const before = this.checksums.get(offset);
    if (before === undefined) return null;
    const content = part(piece, offset, this.shape.contentStart, this.contentEnd);
    const checksum = crc32(content, before);
    this.checksums.set(end, checksum);
    const wrong = end >= this.contentEnd && checksum !== this.shape.contentChecksum;
    return wrong ? 'its content has a wrong checksum' : null;
  }
}

/**
 * Whether the piece at `offset` matches `expected`, located at `start` of the file, where the two overlap.
 */
function repeats(piece: Buffer, offset: number, expected: Buffer, start: number): boolean {
  const here = part(piece, offset, start, start + expected.length);
  return here.equals(part(expected, start, offset, offset + piece.length));
}

/** The bytes of a piece, located at `offset` of the file, that are between `start` and `end` of the file. */
function part(piece: Buffer, offset: number, start: number, end: number): Buffer {
  const from = Math.min(Math.max(start - offset, 0), piece.length);
  return piece.subarray(from, Math.max(Math.min(end - offset, piece.length), from));
}
