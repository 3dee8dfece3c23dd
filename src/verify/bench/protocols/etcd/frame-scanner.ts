/** Cuts a stream of bytes into HTTP/2 frames. Creates nothing for a frame that arrives in one piece. */
import { FRAME, FRAME_HEADER_BYTES } from './frames.js';

/** A frame; its fields are valid only during the call that passes it on. */
export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
  readonly length: number;
  /** Holds the payload from `start` on. DATA frames come without their payload. */
  readonly payload: Buffer;
  readonly start: number;
}

const NOTHING: Buffer = Buffer.alloc(0);
const STREAM_MASK = 0x7fff_ffff;

export class FrameScanner implements Frame {
  type = 0;
  flags = 0;
  stream = 0;
  length = 0;
  payload = NOTHING;
  start = 0;
  private readonly header = Buffer.alloc(FRAME_HEADER_BYTES);
  private headerBytes = 0;
  /** Bytes of the payload that are still to come. */
  private rest = 0;
  /** The first part of a payload that arrives in several pieces. */
  private kept = NOTHING;

  constructor(private readonly received: (frame: Frame) => void) {}

  push(bytes: Buffer, length: number): void {
    let at = 0;
    while (at < length) {
      if (this.headerBytes < FRAME_HEADER_BYTES) {
        this.header[this.headerBytes] = bytes[at] ?? 0;
        this.headerBytes += 1;
        at += 1;
        if (this.headerBytes < FRAME_HEADER_BYTES) continue;
        this.readHeader();
      }
      const end = Math.min(length, at + this.rest);
      this.rest -= end - at;
      if (this.type !== FRAME.data) this.keep(bytes, at, end);
      at = end;
      if (this.rest === 0) this.pass();
    }
  }

  private readHeader(): void {
    this.length = this.header.readUIntBE(0, 3);
    this.type = this.header[3] ?? 0;
    this.flags = this.header[4] ?? 0;
    this.stream = this.header.readUInt32BE(5) & STREAM_MASK;
    this.rest = this.length;
  }

  private keep(bytes: Buffer, start: number, end: number): void {
    if (end - start === this.length) {
      this.payload = bytes;
      this.start = start;
    } else {
      this.kept = Buffer.concat([this.kept, bytes.subarray(start, end)]);
      this.payload = this.kept;
      this.start = 0;
    }
  }

  private pass(): void {
    this.headerBytes = 0;
    this.received(this);
    this.kept = NOTHING;
    this.payload = NOTHING;
  }
}
