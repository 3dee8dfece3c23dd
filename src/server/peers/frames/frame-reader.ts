/**
 * Cuts a stream of bytes into frames: four bytes of length, then that many bytes. Memory is allocated only
 * for received bytes, whatever length is declared.
 */
import { InputBuffer } from '../../../base/bytes/input-buffer.js';
import { FRAME_LENGTH_BYTES } from './frame-codec.js';
import { MalformedFrameError } from './malformed-frame-error.js';

/** A longer frame always arrives in several chunks. */
const LONG_FRAME_BYTES_MIN = 64 * 1024;
/** Keeping a smaller chunk separately would cost more than its bytes. */
const CHUNK_BYTES_MIN = 4096;

export class FrameReader {
  private readonly input = new InputBuffer();
  /** While this is set, `input` is empty. */
  private long: LongFrame | null = null;
  /** The current frame arrives in chunks too small to keep, so `LongFrame` is not tried again for it. */
  private hasSmallChunks = false;

  constructor(private readonly frameBytesMax: number) {}

  /** Whether part of a frame has arrived. Valid once `next` has returned null. */
  get isHalfway(): boolean {
    return this.long !== null || this.input.end > this.input.start;
  }

  /** The chunk must not be changed afterwards. */
  push(chunk: Buffer): void {
    const { input, long } = this;
    if (long === null) input.push(chunk);
    else if (!long.push(chunk)) {
      this.long = null;
      this.hasSmallChunks = true;
      for (const part of long.parts) input.push(part);
      input.push(chunk);
    }
  }

  /**
   * The next complete frame without its length, or null until more bytes are pushed. It is a view whose bytes
   * never change. Throws MalformedFrameError if the length is zero or exceeds the limit.
   */
  next(): Buffer | null {
    const { input } = this;
    if (this.long !== null) return this.nextLong(this.long);
    const frameStart = input.start + FRAME_LENGTH_BYTES;
    if (frameStart > input.end) {
      input.releaseIfEmpty();
      return null;
    }
    const length = input.bytes.readUInt32LE(input.start);
    if (length === 0) throw new MalformedFrameError('it is empty');
    if (length > this.frameBytesMax) {
      throw new MalformedFrameError(`its declared length of ${length} bytes exceeds ${this.frameBytesMax}`);
    }
    const frameEnd = frameStart + length;
    if (frameEnd > input.end) {
      if (length >= LONG_FRAME_BYTES_MIN && !this.hasSmallChunks) this.beginLong(frameEnd - input.start);
      return null;
    }
    input.start = frameEnd;
    this.hasSmallChunks = false;
    return input.bytes.subarray(frameStart, frameEnd);
  }

  private beginLong(bytes: number): void {
    const { input } = this;
    this.long = new LongFrame(bytes, input.bytes.subarray(input.start, input.end));
    input.clear();
  }

  private nextLong(long: LongFrame): Buffer | null {
    if (!long.isWhole) return null;
    this.long = null;
    this.input.push(long.rest());
    return long.whole().subarray(FRAME_LENGTH_BYTES);
  }
}

/**
 * A frame that arrives in many chunks. They are kept as received and joined once, when the frame is complete.
 * A growing buffer would be copied again and again, and touching each fresh page costs more than the copy
 * itself.
 */
class LongFrame {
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
