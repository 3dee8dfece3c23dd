/** Writes numbers and binary strings into a buffer of known size. */

const scratch = new Float64Array(1);
const scratchBytes = new Uint8Array(scratch.buffer);
/** Up to this length, writing characters one by one beats the call into the runtime. */
const SHORT_TEXT_LENGTH_MAX = 24;

export class PayloadWriter {
  readonly buffer: Buffer;
  private position = 0;

  /** `room` is a buffer or its size, and must be enough for everything that is written. */
  constructor(room: Buffer | number) {
    this.buffer = typeof room === 'number' ? Buffer.allocUnsafe(room) : room;
  }

  /** Bytes written so far. */
  get length(): number {
    return this.position;
  }

  get bytesLeft(): number {
    return this.buffer.length - this.position;
  }

  /** Leaves bytes for the caller to fill, and returns where they start. */
  skip(count: number): number {
    this.position += count;
    return this.position - count;
  }

  writeByte(byte: number): void {
    this.buffer[this.position] = byte;
    this.position += 1;
  }

  /** Big-endian. */
  writeFloat64(value: number): void {
    scratch[0] = value;
    for (let at = 7; at >= 0; at -= 1) this.writeByte(scratchBytes[at] ?? 0);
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

  writeString(text: string): void {
    const { length } = text;
    this.writeCount(length);
    this.writeText(text, length);
  }

  /** The written bytes, without a copy. */
  take(): Uint8Array {
    return this.buffer.subarray(0, this.position);
  }

  private writeText(text: string, length: number): void {
    const { buffer, position } = this;
    if (length > SHORT_TEXT_LENGTH_MAX) buffer.write(text, position, length, 'latin1');
    else for (let at = 0; at < length; at += 1) buffer[position + at] = text.charCodeAt(at);
    this.position = position + length;
  }
}
