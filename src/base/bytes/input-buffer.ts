/**
 * Bytes received from a stream and not yet decoded. A chunk is decoded in place. Only an incomplete rest is
 * copied, when more bytes arrive, so memory grows only with the bytes received and each byte is moved a
 * bounded number of times. Nothing is overwritten: decoded data may be kept without a copy.
 */

const EMPTY = Buffer.alloc(0);
const GROWN_BYTES_MIN = 64;

export class InputBuffer {
  /** Valid from `start` to `end`. The owner advances `start` as it decodes. */
  bytes: Buffer = EMPTY;
  start = 0;
  end = 0;
  /** Whether this class allocated `bytes` and may write to it. */
  private owned = false;

  /** The memory held, in bytes. */
  get capacity(): number {
    return this.bytes.length;
  }

  push(chunk: Buffer): void {
    if (this.start === this.end) {
      this.bytes = chunk;
      this.start = 0;
      this.end = chunk.length;
      this.owned = false;
      return;
    }
    this.makeRoom(chunk.length);
    chunk.copy(this.bytes, this.end);
    this.end += chunk.length;
  }

  /** Releases the memory if everything is decoded, so an idle connection holds no chunk. */
  releaseIfEmpty(): void {
    if (this.start === this.end) this.clear();
  }

  clear(): void {
    this.bytes = EMPTY;
    this.start = 0;
    this.end = 0;
    this.owned = false;
  }

  private makeRoom(byteCount: number): void {
    if (this.owned && this.end + byteCount <= this.bytes.length) return;
    const kept = this.end - this.start;
    // Doubling keeps the copying linear in the bytes received, however they are cut into chunks.
    const grown = Buffer.allocUnsafeSlow(Math.max(kept + byteCount, 2 * kept, GROWN_BYTES_MIN));
    this.bytes.copy(grown, 0, this.start, this.end);
    this.bytes = grown;
    this.owned = true;
    this.start = 0;
    this.end = kept;
  }
}
