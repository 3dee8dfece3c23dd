/**
 * Writes protocol buffers from their end to their beginning. So the length of a nested message is known when it is written,
 * right before the message.
 */

const BYTES_MIN = 1024;
const VARINT_BYTES_MAX = 10;
const ID_BITS = 64;

export class WireWriter {
  private buffer = Buffer.allocUnsafe(BYTES_MIN);
  private start = BYTES_MIN;

  /** Bytes written so far. */
  get length(): number {
    return this.buffer.length - this.start;
  }

  /** A whole number from 0 to 2^53. */
  writeVarint(value: number): void {
    this.reserve(VARINT_BYTES_MAX);
    const { buffer } = this;
    if (value < 128) {
      this.start -= 1;
      buffer[this.start] = value;
      return;
    }
    let size = 1;
    for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size += 1;
    this.start -= size;
    let rest = value;
    for (let at = this.start; at < this.start + size - 1; at += 1) {
      buffer[at] = 128 + (rest % 128);
      rest = Math.floor(rest / 128);
    }
    buffer[this.start + size - 1] = rest;
  }

  writeId(value: bigint): void {
    const unsigned = BigInt.asUintN(ID_BITS, value);
    if (unsigned <= BigInt(Number.MAX_SAFE_INTEGER)) {
      this.writeVarint(Number(unsigned));
      return;
    }
    const encoded: number[] = [];
    let rest = unsigned;
    for (; rest >= 128n; rest >>= 7n) encoded.push(128 + Number(rest % 128n));
    encoded.push(Number(rest));
    this.reserve(encoded.length);
    this.start -= encoded.length;
    this.buffer.set(encoded, this.start);
  }

  /** A binary string, without its length. */
  writeString(text: string): void {
    this.reserve(text.length);
    this.start -= text.length;
    this.buffer.latin1Write(text, this.start, text.length);
  }

  /** Everything written. The writer must not be used after this. */
  take(): Buffer {
    return this.buffer.subarray(this.start);
  }

  private reserve(count: number): void {
    if (this.start >= count) return;
    const { buffer, length, start } = this;
    const grown = Buffer.allocUnsafe(2 * (buffer.length + count));
    this.start = grown.length - length;
    buffer.copy(grown, this.start, start);
    this.buffer = grown;
  }
}
