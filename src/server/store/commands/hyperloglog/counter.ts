/**
 * A HyperLogLog as the string that Redis stores: `HYLL`, the encoding, three unused bytes, a cached count of 8 bytes (little-endian,
 * outdated if its highest bit is set), and the registers. Those are sparse or dense: see sparse.ts and dense.ts.
 */
import { murmurHash64 } from '../../../../base/bytes/murmur-hash.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import type { StringContent } from '../../keyspace/key-record.js';
import type { LongString } from '../../keyspace/long-string.js';
import { StringDraft } from '../../keyspace/string-draft.js';
import { refuse } from '../../refusal.js';
import { type Integer, narrow } from '../integers.js';
import { DENSE_BYTES, encodeDense, HEADER_BYTES, mergeDense, raiseInDense } from './dense.js';
import { estimate, estimateFrom, HISTOGRAM_SIZE, RANK_MAX } from './estimate.js';
import {
  type Bookmark,
  encodeRun,
  forEachRun,
  REGISTER_COUNT,
  raiseInRuns,
  SPARSE_VALUE_MAX,
} from './sparse.js';

const MAGIC = 'HYLL';
const ENCODING_AT = 4;
const DENSE = 0;
const SPARSE = 1;
const CACHE_AT = 8;
const OUTDATED = 0x80;
const INDEX_BITS = 14;
const HASH_SEED = 0xadc83b19n;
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
  private header: BinaryString;
  /** The runs of a sparse counter, or a whole dense one with room for its header. */
  private body: BinaryString | StringDraft;
  /** Whether the header in a dense body is outdated. */
  private isHeaderChanged = false;
  private readonly bookmark: Bookmark = { at: 0, first: 0 };

  constructor(value: StringContent = EMPTY) {
    const header = value.slice(0, HEADER_BYTES);
    const encoding = header.charCodeAt(ENCODING_AT);
    const fits = encoding === DENSE ? value.length === DENSE_BYTES : encoding === SPARSE;
    if (!fits || value.length < HEADER_BYTES || !header.startsWith(MAGIC)) refuse(NOT_A_COUNTER);
    this.header = header;
    this.body = encoding === DENSE ? new StringDraft(value) : value.slice(HEADER_BYTES);
  }

  get value(): StringContent {
    const { body, header } = this;
    if (typeof body === 'string') return header + body;
    if (this.isHeaderChanged) body.write(0, header);
    this.isHeaderChanged = false;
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
    if (!this.isCacheOutdated) return narrow(Buffer.from(this.header, 'latin1').readBigInt64LE(CACHE_AT));
    const { value } = this;
    if (typeof value === 'string') {
      if (latestCount?.text !== value) latestCount = { text: value, count: this.estimate() };
      return latestCount.count;
    }
    const count = knownCounts.get(value) ?? this.estimate();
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
      const raised = raiseInRuns(runs, register, value, SPARSE_BYTES_MAX - HEADER_BYTES, this.bookmark);
      this.body = raised ?? runs;
      if (raised !== null) return raised !== runs;
    }
    return raiseInDense(this.makeDense(), register, value);
  }

  /** Raises each of `registers` to that of this counter, and returns them. */
  mergeInto(registers: Uint8Array): Uint8Array {
    const { body } = this;
    if (typeof body === 'string') {
      forEachRun(body, (value, first, length) => {
        for (let at = first; value > 0 && at < first + length; at += 1)
          registers[at] = Math.max(registers[at] ?? 0, value);
      });
    } else mergeDense(body.toContent(), registers);
    return registers;
  }

  /** Returns the dense registers. */
  makeDense(): StringDraft {
    return typeof this.body === 'string' ? this.setDense(this.registers) : this.body;
  }

  /** Replaces all registers, and returns them in the dense encoding. */
  setDense(registers: Uint8Array): StringDraft {
    this.body = new StringDraft(encodeDense(registers));
    this.changeHeader(ENCODING_AT, DENSE);
    return this.body;
  }

  invalidateCache(): void {
    if (!this.isCacheOutdated)
      this.changeHeader(HEADER_BYTES - 1, this.header.charCodeAt(HEADER_BYTES - 1) | OUTDATED);
  }

  private get isCacheOutdated(): boolean {
    return this.header.charCodeAt(HEADER_BYTES - 1) >= OUTDATED;
  }

  private changeHeader(at: number, byte: number): void {
    this.header = this.header.slice(0, at) + String.fromCharCode(byte) + this.header.slice(at + 1);
    this.isHeaderChanged = true;
  }

  private estimate(): Integer {
    const { runs } = this;
    if (runs === null) return estimate(this.registers);
    const histogram = new Array<number>(HISTOGRAM_SIZE).fill(0);
    forEachRun(runs, (value, _first, length) => {
      histogram[value] = (histogram[value] as number) + length;
    });
    return estimateFrom(histogram);
  }
}
