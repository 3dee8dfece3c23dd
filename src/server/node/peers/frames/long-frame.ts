/**
 * A frame that arrives in many chunks. They are kept as received and joined once, when the frame is complete.
 * A growing buffer would be copied again and again, and touching each fresh page costs more than the copy
 * itself.
 */

/** Keeping a smaller chunk separately would cost more than its bytes. */
const CHUNK_BYTES_MIN = 4096;

export class LongFrame {
  readonly parts: Buffer[];
  private missing: number;

  /** `bytes`: the size with the length prefix, more than `beginning` contains. */
  constructor(
    private readonly bytes: number,
    beginning: Buffer,
  ) {
    this.parts = [beginning];
    this.missing = bytes - beginning.length;
  }

  get isWhole(): boolean {
    return this.missing <= 0;
  }

  /** False: the chunk is too small to keep, and was not taken. */
  push(chunk: Buffer): boolean {
    if (chunk.length < CHUNK_BYTES_MIN && chunk.length < this.missing) return false;
    this.parts.push(chunk);
    this.missing -= chunk.length;
    return true;
  }

  /** The whole frame, once it is complete. */
  whole(): Buffer {
    return Buffer.concat(this.parts, this.bytes);
  }

  /** The bytes after the frame. */
  rest(): Buffer {
    const last = this.parts.at(-1) ?? Buffer.alloc(0);
    return last.subarray(last.length + this.missing);
  }
}
