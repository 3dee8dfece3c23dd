/**
 * A HyperLogLog as the string that Redis stores: `HYLL`, the encoding, three unused bytes, a cached count of 8 bytes (little-endian,
 * outdated if its highest bit is set), and the registers. Those are sparse (see sparse.ts) or dense: 6 bits each, the lowest bit first.
 */
import { murmurHash64 } from '../../../../base/bytes/murmur-hash.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { refuse } from '../../refusal.js';
import { type Integer, narrow } from '../integers.js';
import { estimate, RANK_MAX } from './estimate.js';
import { encodeRun, forEachRun, REGISTER_COUNT, raiseInRuns, SPARSE_VALUE_MAX } from './sparse.js';

const MAGIC = 'HYLL';
const ENCODING_AT = 4;
const DENSE = 0;
const SPARSE = 1;
const CACHE_AT = 8;
const HEADER_BYTES = 16;
const OUTDATED = 0x80;
const REGISTER_BITS = 6;
const REGISTER_MASK = 63;
const INDEX_BITS = 14;
const HASH_SEED = 0xadc83b19n;
export const DENSE_BYTES = HEADER_BYTES + (REGISTER_COUNT * REGISTER_BITS) / 8;
/** Redis's default for `hll-sparse-max-bytes`, which includes the header. */
export const SPARSE_BYTES_MAX = 3000;

const EMPTY = `${MAGIC}\x01`.padEnd(HEADER_BYTES, '\0') + encodeRun(0, REGISTER_COUNT);
const NOT_A_COUNTER = new ErrorReply('WRONGTYPE Key is not a valid HyperLogLog string value.');

/** A copy of a stored value. Its methods refuse the command if they find it corrupted. */
export class Counter {
  private readonly header: Buffer;
  /** A text is sparse, and bytes are dense. */
  private body: BinaryString | Buffer;

  constructor(value: BinaryString = EMPTY) {
    const encoding = value.charCodeAt(ENCODING_AT);
    const fits = encoding === DENSE ? value.length === DENSE_BYTES : encoding === SPARSE;
    if (!fits || value.length < HEADER_BYTES || !value.startsWith(MAGIC)) refuse(NOT_A_COUNTER);
    this.header = Buffer.from(value.slice(0, HEADER_BYTES), 'latin1');
    const body = value.slice(HEADER_BYTES);
    this.body = encoding === DENSE ? Buffer.from(body, 'latin1') : body;
  }

  get value(): BinaryString {
    return this.header.toString('latin1') + this.body.toString('latin1');
  }

  /** Null if the counter is dense. */
  get runs(): BinaryString | null {
    return typeof this.body === 'string' ? this.body : null;
  }

  get registers(): Uint8Array {
    return this.mergeInto(new Uint8Array(REGISTER_COUNT));
  }

  /** Uses a count that Redis has cached. It never caches one, because counting is a read here. */
  get count(): Integer {
    const cached = this.header.readBigInt64LE(CACHE_AT);
    return cached < 0n ? estimate(this.registers) : narrow(cached);
  }

  /** Returns whether a register has changed. */
  add(element: BinaryString): boolean {
    const hash = murmurHash64(element, HASH_SEED);
    const rest = Number(hash >> BigInt(INDEX_BITS));
    let rank = 1;
    for (let bits = rest; rank < RANK_MAX && bits % 2 === 0; bits /= 2) rank += 1;
    return this.raise(Number(BigInt.asUintN(INDEX_BITS, hash)), rank);
  }

  /** Returns whether the register was lower. */
  raise(register: number, value: number): boolean {
    const { runs } = this;
    if (runs !== null && value <= SPARSE_VALUE_MAX) {
      const raised = raiseInRuns(runs, register, value, SPARSE_BYTES_MAX - HEADER_BYTES);
      this.body = raised ?? runs;
      if (raised !== null) return raised !== runs;
    }
    const dense = this.makeDense();
    if (readRegister(dense, register) >= value) return false;
    writeRegister(dense, register, value);
    return true;
  }

  /** Raises each of `registers` to that of this counter, and returns them. */
  mergeInto(registers: Uint8Array): Uint8Array {
    const { body } = this;
    if (typeof body === 'string') {
      forEachRun(body, (value, first, length) => {
        for (let at = first; value > 0 && at < first + length; at += 1)
          registers[at] = Math.max(registers[at] ?? 0, value);
      });
    } else {
      for (let at = 0; at < REGISTER_COUNT; at += 1)
        registers[at] = Math.max(registers[at] ?? 0, readRegister(body, at));
    }
    return registers;
  }

  /** Returns the dense registers. */
  makeDense(): Buffer {
    if (typeof this.body !== 'string') return this.body;
    const dense = Buffer.alloc(DENSE_BYTES - HEADER_BYTES);
    forEachRun(this.body, (value, first, length) => {
      for (let at = first; value > 0 && at < first + length; at += 1) writeRegister(dense, at, value);
    });
    this.header[ENCODING_AT] = DENSE;
    this.body = dense;
    return dense;
  }

  invalidateCache(): void {
    this.header[HEADER_BYTES - 1] = this.header.readUInt8(HEADER_BYTES - 1) | OUTDATED;
  }
}

function readRegister(dense: Buffer, register: number): number {
  const bit = register * REGISTER_BITS;
  const at = bit >> 3;
  return (((dense[at] ?? 0) | ((dense[at + 1] ?? 0) << 8)) >> (bit & 7)) & REGISTER_MASK;
}

function writeRegister(dense: Buffer, register: number, value: number): void {
  const bit = register * REGISTER_BITS;
  const at = bit >> 3;
  const flipped = (readRegister(dense, register) ^ value) << (bit & 7);
  dense[at] = (dense[at] ?? 0) ^ flipped;
  if (flipped > 255) dense[at + 1] = (dense[at + 1] ?? 0) ^ (flipped >> 8);
}
