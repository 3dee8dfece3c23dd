/** Reads what `PayloadWriter` wrote, and never past the end. */
import { latin1Text } from './latin1-text.js';

const FLOAT64_BYTES = 8;
const COUNT_MAX = 2 ** 32 - 1;

const scratch = new Float64Array(1);
const scratchBytes = new Uint8Array(scratch.buffer);

export class PayloadReader {
  constructor(
    readonly bytes: Uint8Array,
    public position = 0,
    private readonly end: number = bytes.length,
  ) {}

  readByte(): number {
    const byte = this.bytes[this.position];
    if (byte === undefined || this.position >= this.end) throw new TruncatedBytesError(this.position);
    this.position += 1;
    return byte;
  }

  readFloat64(): number {
    const { bytes, position } = this;
    if (position + FLOAT64_BYTES > this.end) throw new TruncatedBytesError(position);
    for (let at = 0; at < FLOAT64_BYTES; at += 1) {
      scratchBytes[FLOAT64_BYTES - 1 - at] = bytes[position + at] ?? 0;
    }
    this.position = position + FLOAT64_BYTES;
    return scratch[0] ?? 0;
  }

  readCount(): number {
    const first = this.readByte();
    if (first < 128) return first;
    let value = first - 128;
    for (let scale = 128; ; scale *= 128) {
      const byte = this.readByte();
      value += (byte % 128) * scale;
      if (value > COUNT_MAX || scale > COUNT_MAX) return this.fail('count too large');
      if (byte < 128) return value;
    }
  }

  readString(): string {
    const length = this.readCount();
    const position = this.pass(length);
    return latin1Text(this.bytes, position, position + length);
  }

  /** Moves past `length` bytes and returns where they start. */
  pass(length: number): number {
    const { position } = this;
    if (position + length > this.end) throw new TruncatedBytesError(position);
    this.position = position + length;
    return position;
  }

  expectEnd(): void {
    if (this.position !== this.end) this.fail('unexpected bytes after the end');
  }

  fail(reason: string): never {
    throw new MalformedBytesError(reason, this.position);
  }
}

/** The bytes were not written by this module: a snapshot or a command was damaged in transit. */
export class MalformedBytesError extends Error {
  override readonly name: string = 'MalformedBytesError';

  /** `offset` is where decoding stopped, in bytes from the start. */
  constructor(
    readonly reason: string,
    readonly offset: number,
  ) {
    super(`malformed bytes at offset ${offset}: ${reason}`);
  }
}

/** The bytes end too early. In a stream, the rest may still arrive. */
export class TruncatedBytesError extends MalformedBytesError {
  override readonly name = 'TruncatedBytesError';

  constructor(offset: number) {
    super('unexpected end', offset);
  }
}
