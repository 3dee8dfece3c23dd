/** Reads protocol buffers. Its errors are `RangeError`s. */

const WIRE_TYPE = { varint: 0, fixed64: 1, lengthDelimited: 2, fixed32: 5 } as const;
/** Up to this many bytes of a varint fit into a number exactly. */
const SAFE_VARINT_BYTES = 7;

export class WireReader {
  position = 0;

  constructor(private readonly bytes: Buffer) {}

  /** Exact up to 2^53. */
  readVarint(): number {
    let value = 0;
    let factor = 1;
    for (;;) {
      const byte = this.readByte();
      if (byte < 128) return value + byte * factor;
      value += (byte - 128) * factor;
      factor *= 128;
    }
  }

  readId(): bigint {
    const start = this.position;
    const value = this.readVarint();
    if (this.position - start <= SAFE_VARINT_BYTES) return BigInt(value);
    let exact = 0n;
    for (let at = this.position - 1; at >= start; at -= 1) {
      exact = (exact << 7n) | BigInt((this.bytes[at] ?? 0) & 127);
    }
    return exact;
  }

  /** A binary string of `length` bytes. */
  readString(length: number): string {
    const start = this.position;
    this.skipBytes(length);
    return this.bytes.latin1Slice(start, this.position);
  }

  /** Skips the value of an unknown field. */
  skipValue(wireType: number): void {
    if (wireType === WIRE_TYPE.varint) this.readVarint();
    else if (wireType === WIRE_TYPE.fixed64) this.skipBytes(8);
    else if (wireType === WIRE_TYPE.fixed32) this.skipBytes(4);
    else if (wireType === WIRE_TYPE.lengthDelimited) this.skipBytes(this.readVarint());
    else throw new RangeError(`a protocol buffer has a field of the unknown type ${wireType}`);
  }

  private readByte(): number {
    const byte = this.bytes[this.position];
    if (byte === undefined) throw new RangeError('a protocol buffer ends too early');
    this.position += 1;
    return byte;
  }

  private skipBytes(count: number): void {
    this.position += count;
    if (this.position > this.bytes.length) throw new RangeError('a protocol buffer ends too early');
  }
}
