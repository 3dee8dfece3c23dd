/**
 * Bytes to be sent to one peer. Small frames share memory; large buffers that no longer change are passed on
 * without a copy. The buffers that `take` returns are not overwritten before `reuse`, so a socket may keep
 * them.
 */

import { copyBytes } from './copy-bytes.js';

const SLAB_BYTES = 64 * 1024;
/** Pieces of at least this size are not copied: all peers are sent the same memory. */
export const UNCOPIED_BYTES_MIN = 64 * 1024;
const EMPTY = Buffer.alloc(0);
const FLOAT64_BYTES = 8;
const UINT32_BYTES = 4;

export class OutputBuffer {
  /** Written and not yet taken: first these pieces, then the slab from `start` to `end`. */
  private pieces: Buffer[] = [];
  private piecesBytes = 0;
  private slab = EMPTY;
  private start = 0;
  private end = 0;

  /** Bytes written and not yet taken. */
  get length(): number {
    return this.piecesBytes + this.end - this.start;
  }

  writeByte(byte: number): void {
    this.reserve(1);
    this.slab[this.end] = byte;
    this.end += 1;
  }

  /** Big-endian, as `PayloadReader` reads it. */
  writeFloat64(value: number): void {
    this.reserve(FLOAT64_BYTES);
    this.end = this.slab.writeDoubleBE(value, this.end);
  }

  /** Little-endian. */
  writeUint32(value: number): void {
    this.reserve(UINT32_BYTES);
    this.end = this.slab.writeUInt32LE(value, this.end);
  }

  /** A whole number from 0 to 2^32 - 1, in 1 to 5 bytes. */
  writeCount(count: number): void {
    let rest = count;
    while (rest >= 128) {
      this.writeByte(128 + (rest % 128));
      rest = Math.floor(rest / 128);
    }
    this.writeByte(rest);
  }

  /** A binary string, preceded by its length. */
  writeString(text: string): void {
    this.writeCount(text.length);
    this.reserve(text.length);
    this.end += this.slab.write(text, this.end, 'latin1');
  }

  writeBytes(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.slab.set(bytes, this.end);
    this.end += bytes.length;
  }

  /** The bytes from `start` up to but not including `end`. */
  writeRange(bytes: Uint8Array, start: number, end: number): void {
    this.reserve(end - start);
    copyBytes(bytes, start, end, this.slab, this.end);
    this.end += end - start;
  }

  /** Like `writeBytes`, for bytes that will never change again. */
  writeLastingBytes(bytes: Uint8Array): void {
    if (bytes.length < UNCOPIED_BYTES_MIN) {
      this.writeBytes(bytes);
      return;
    }
    this.closePiece();
    this.pieces.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    this.piecesBytes += bytes.length;
  }

  /** Overwrites what `writeUint32` wrote `offset` bytes after the last `take`. */
  patchUint32(offset: number, value: number): void {
    let rest = offset;
    for (const piece of this.pieces) {
      if (rest < piece.length) {
        piece.writeUInt32LE(value, rest);
        return;
      }
      rest -= piece.length;
    }
    this.slab.writeUInt32LE(value, this.start + rest);
  }

  /** Discards all but the first `length` bytes since the last `take`. */
  truncate(length: number): void {
    while (this.piecesBytes > length) {
      const last = this.pieces.pop() ?? EMPTY;
      this.piecesBytes -= last.length;
      this.end = this.start;
      if (this.piecesBytes < length) {
        this.pieces.push(last.subarray(0, length - this.piecesBytes));
        this.piecesBytes = length;
      }
    }
    this.end = this.start + length - this.piecesBytes;
  }

  /** All bytes since the last call, in order. They are not overwritten; new bytes are written after them. */
  take(): readonly Buffer[] {
    this.closePiece();
    const { pieces } = this;
    this.pieces = [];
    this.piecesBytes = 0;
    if (this.slab.length > SLAB_BYTES) this.clear();
    return pieces;
  }

  /**
   * Call this once the taken bytes are no longer needed. Their memory is reused while it is still in the
   * caches.
   */
  reuse(): void {
    if (this.length > 0) return;
    this.start = 0;
    this.end = 0;
  }

  /** Discards everything and releases the memory. */
  clear(): void {
    this.pieces = [];
    this.piecesBytes = 0;
    this.slab = EMPTY;
    this.start = 0;
    this.end = 0;
  }

  private closePiece(): void {
    if (this.end === this.start) return;
    this.pieces.push(this.slab.subarray(this.start, this.end));
    this.piecesBytes += this.end - this.start;
    this.start = this.end;
  }

  /** Makes room for `byteCount` more bytes, in a new slab if needed. */
  private reserve(byteCount: number): void {
    if (this.end + byteCount <= this.slab.length) return;
    const written = this.end - this.start;
    const needed = written + byteCount;
    const grown = Buffer.allocUnsafeSlow(needed <= SLAB_BYTES / 2 ? SLAB_BYTES : 2 * needed);
    this.slab.copy(grown, 0, this.start, this.end);
    this.slab = grown;
    this.start = 0;
    this.end = written;
  }
}
