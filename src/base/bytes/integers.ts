/** Unsigned 64-bit little-endian integers as JS numbers. Values above 2^53 - 1 are never written. */

const TWO_TO_32 = 0x1_0000_0000;

export function writeInteger(buffer: Buffer, value: number, offset: number): void {
  buffer.writeUInt32LE(value % TWO_TO_32, offset);
  buffer.writeUInt32LE(Math.floor(value / TWO_TO_32), offset + 4);
}

export function readInteger(buffer: Buffer, offset: number): number {
  const high = buffer.readUInt32LE(offset + 4);
  const low = buffer.readUInt32LE(offset);
  return high === 0 ? low : high * TWO_TO_32 + low;
}

/**
 * The same number. JavaScript engines keep numbers from floating-point sources as objects on the heap, and code that
 * was compiled for small integers is compiled again when it meets one. This turns small whole numbers back.
 */
export function asInteger(value: number): number {
  const small = value | 0;
  return small === value ? small : value;
}
