/** Decodes data that arrives in pieces, part by part. What is decoded must not refer to the pieces. */
import { PayloadReader, TruncatedBytesError } from './payload-reader.js';

export class PiecewiseReader {
  /** Begins with the bytes of a part that has not arrived completely. Reused, because new memory is slow. */
  private buffer = Buffer.alloc(0);
  private undecoded = 0;

  /** `readPart` decodes the next part, and returns false after the last one. */
  constructor(private readonly readPart: (reader: PayloadReader) => boolean) {}

  /** The number of bytes that are not decoded yet. */
  get undecodedBytes(): number {
    return this.undecoded;
  }

  /** The piece may be changed afterwards. Throws `MalformedBytesError`. */
  add(piece: Uint8Array): void {
    const end = this.undecoded + piece.length;
    this.makeRoom(end);
    this.buffer.set(piece, this.undecoded);
    const decoded = this.decode(new PayloadReader(this.buffer.subarray(0, end)));
    if (decoded > 0) this.buffer.copyWithin(0, decoded, end);
    this.undecoded = end - decoded;
  }

  /** Returns where the last complete part ends. */
  private decode(reader: PayloadReader): number {
    let decoded = 0;
    try {
      while (this.readPart(reader)) decoded = reader.position;
      return reader.position;
    } catch (error) {
      if (!(error instanceof TruncatedBytesError)) throw error;
      return decoded;
    }
  }

  private makeRoom(bytes: number): void {
    if (bytes <= this.buffer.length) return;
    const grown = Buffer.allocUnsafeSlow(2 * bytes);
    this.buffer.copy(grown, 0, 0, this.undecoded);
    this.buffer = grown;
  }
}
