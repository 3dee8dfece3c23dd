/**
 * A HyperLogLog as the string that Redis stores: `HYLL`, the encoding, three unused bytes, a cached count of 8 bytes (little-endian,
 * outdated if its highest bit is set), and the registers. Those are sparse (see sparse.ts) or dense: 6 bits each, the lowest bit first.
 */
import { murmurHash64 } from '../../../../base/bytes/murmur-hash.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import type { StringContent } from '../../keyspace/key-record.js';
import type { LongString } from '../../keyspace/long-string.js';
import { StringDraft } from '../../keyspace/string-draft.js';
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

/** Counting is a read, so it cannot cache its result in the value, as Redis does. */
const knownCounts = new WeakMap<LongString, Integer>();
/** Sparse counters, and all on Paxos and etcd, are texts, which cannot be weak keys. */
let latestCount: { readonly text: BinaryString; readonly count: Integer } | null = null;

/** A draft of a stored value. Its methods refuse the command if they find it corrupted. */
export class Counter {
  private readonly header: Buffer;
  /** The runs of a sparse counter, or a whole dense one with room for its header. */
  private body: BinaryString | StringDraft;

  constructor(value: StringContent = EMPTY) {
    const header = value.slice(0, HEADER_BYTES);
    const encoding = header.charCodeAt(ENCODING_AT);
    const fits = encoding === DENSE ? value.length === DENSE_BYTES : encoding === SPARSE;
    if (!fits || value.length < HEADER_BYTES || !header.startsWith(MAGIC)) refuse(NOT_A_COUNTER);
    this.header = Buffer.from(header, 'latin1');
    this.body = encoding === DENSE ? new StringDraft(value) : value.slice(HEADER_BYTES);
  }

  get value(): StringContent {
    const { body, header } = this;
    if (typeof body === 'string') return header.toString('latin1') + body;
    if (header.some((byte, at) => byte !== body.byteAt(at))) body.write(0, header.toString('latin1'));
    return body.toContent();
  }

  /** Null if the counter is dense. */
  get runs(): BinaryString | null {
    return typeof this.body === 'string' ? this.body : null;
  }

  get registers(): Uint8Array {
    return this.mergeInto(new Uint8Array(REGISTER_COUNT));
  }

  /** Uses a count that Redis has cached. */
  get count(): Integer {
    const cached = this.header.readBigInt64LE(CACHE_AT);
    if (cached >= 0n) return narrow(cached);
    const { value } = this;
    if (typeof value === 'string') {
      if (latestCount?.text !== value) latestCount = { text: value, count: estimate(this.registers) };
      return latestCount.count;
    }
    const count = knownCounts.get(value) ?? estimate(this.registers);
    knownCounts.set(value, count);
    return count;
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
      const bytes = Buffer.from(body.toContent().slice(HEADER_BYTES), 'latin1');
      for (let at = 0, bit = 0; at < REGISTER_COUNT; at += 1, bit += REGISTER_BITS) {
        const value = registerIn(bytes[bit >> 3] ?? 0, bytes[(bit >> 3) + 1] ?? 0, bit);
        registers[at] = Math.max(registers[at] ?? 0, value);
      }
    }
    return registers;
  }

  /** Returns the dense registers. */
  makeDense(): StringDraft {
    if (typeof this.body !== 'string') return this.body;
    const dense = new StringDraft();
    dense.write(DENSE_BYTES - 1, '\0');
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

function readRegister(dense: StringDraft, register: number): number {
  const bit = register * REGISTER_BITS;
  const at = HEADER_BYTES + (bit >> 3);
  return registerIn(dense.byteAt(at), dense.byteAt(at + 1), bit);
}

function registerIn(lowByte: number, highByte: number, bit: number): number {
  return ((lowByte | (highByte << 8)) >> (bit & 7)) & REGISTER_MASK;
}

function writeRegister(dense: StringDraft, register: number, value: number): void {
  const bit = register * REGISTER_BITS;
  const at = HEADER_BYTES + (bit >> 3);
  const flipped = (readRegister(dense, register) ^ value) << (bit & 7);
  dense.flip(at, flipped);
  if (flipped > 255) dense.flip(at + 1, flipped >> 8);
}
