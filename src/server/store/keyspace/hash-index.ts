/**
 * Finds records by the hash of their key. The buckets are in the order of the hashes, regardless of their
 * number, so a position in that order is a cursor that survives growing, shrinking, restarts and moving to
 * another replica: all keys before it have been visited, all others have not.
 *
 * The index grows and shrinks step by step: each change moves the records of a few buckets. They also move in
 * the order of the hashes, so records with small hashes are in the new buckets and all others in the old ones.
 * The progress is not visible from outside.
 */
import { HASH_BITS, HASH_LIMIT } from './key-hash.js';
import type { RecordMemory } from './record-memory.js';
import { type Address, NO_RECORD } from './slabs.js';

const BITS_MIN = 4;
/** The index is halved when it has less than one record for this many buckets. */
const SPARSE_FACTOR = 8;
/**
 * This many buckets are emptied with each change while the index grows or shrinks. That finishes before the
 * next resize: after halving, it must lose one record for each 16 of its old buckets before it is halved again.
 */
const MOVED_PER_CHANGE = 16;

/** The first record of each bucket; the others are linked. */
class Buckets {
  readonly first: Uint32Array;

  constructor(readonly bits: number) {
    this.first = new Uint32Array(2 ** bits);
  }

  get size(): number {
    return this.first.length;
  }

  /** The bucket for a hash. */
  of(hash: number): number {
    return hash >>> (HASH_BITS - this.bits);
  }
}

export class HashIndex {
  private buckets = new Buckets(BITS_MIN);
  /** The buckets still to be moved; null if the index is not being resized. */
  private older: Buckets | null = null;
  /** The number of old buckets emptied so far. */
  private moved = 0;
  private count = 0;

  constructor(private readonly memory: RecordMemory) {}

  get size(): number {
    return this.count;
  }

  /** The first record that may have a hash; `next` of the memory leads to the others. */
  first(hash: number): Address {
    const buckets = this.bucketsFor(hash);
    return buckets.first[buckets.of(hash)] as Address;
  }

  add(address: Address): void {
    this.link(this.bucketsFor(this.memory.hash(address)), address);
    this.count += 1;
    this.adjustSize();
  }

  remove(address: Address): void {
    this.relink(address, this.memory.next(address));
    this.count -= 1;
    this.adjustSize();
  }

  /** Puts `next` in the place of `address`. Both must have the same hash. */
  replace(address: Address, next: Address): void {
    this.memory.setNext(next, this.memory.next(address));
    this.relink(address, next);
  }

  /**
   * The records whose hash is at least `fromHash`, ordered by hash, then by key. The order is the same on every
   * replica, regardless of the index's history. The index must not change during the iteration.
   */
  *inOrder(fromHash: number): Generator<Address, void, undefined> {
    const { buckets, older } = this;
    const border = older === null ? HASH_LIMIT : this.moved * 2 ** (HASH_BITS - older.bits);
    yield* this.orderedIn(buckets, fromHash, border);
    if (older !== null) yield* this.orderedIn(older, Math.max(fromHash, border), HASH_LIMIT);
  }

  /** The records whose hash is at least `fromHash` and less than `toHash`; the buckets beyond have none. */
  private *orderedIn(
    { bits, first }: Buckets,
    fromHash: number,
    toHash: number,
  ): Generator<Address, void, undefined> {
    if (fromHash >= toHash) return;
    const shift = HASH_BITS - bits;
    const last = (toHash - 1) >>> shift;
    for (let bucket = fromHash >>> shift; bucket <= last; bucket += 1) {
      const address = first[bucket] as Address;
      if (address === NO_RECORD) continue;
      if (this.memory.next(address) !== NO_RECORD) yield* this.sortedBucket(address, fromHash);
      else if (this.memory.hash(address) >= fromHash) yield address;
    }
  }

  private sortedBucket(first: Address, fromHash: number): readonly Address[] {
    const { memory } = this;
    const addresses: Address[] = [];
    for (let address = first; address !== NO_RECORD; address = memory.next(address)) {
      if (memory.hash(address) >= fromHash) addresses.push(address);
    }
    return addresses.sort((a, b) => memory.compareKeys(a, b));
  }

  private bucketsFor(hash: number): Buckets {
    const { older } = this;
    return older !== null && older.of(hash) >= this.moved ? older : this.buckets;
  }

  private link({ bits, first }: Buckets, address: Address): void {
    const bucket = this.memory.hash(address) >>> (HASH_BITS - bits);
    this.memory.setNext(address, first[bucket] as Address);
    first[bucket] = address;
  }

  /** Makes whatever leads to `address` lead to `next` instead. */
  private relink(address: Address, next: Address): void {
    const hash = this.memory.hash(address);
    const buckets = this.bucketsFor(hash);
    const bucket = buckets.of(hash);
    let each = buckets.first[bucket] as Address;
    if (each === address) {
      buckets.first[bucket] = next;
      return;
    }
    while (this.memory.next(each) !== address) each = this.memory.next(each);
    this.memory.setNext(each, next);
  }

  /** Continues a resize, or starts one if needed. */
  private adjustSize(): void {
    if (this.older !== null) this.moveSome(this.older);
    else if (this.count > this.buckets.size) this.resize(this.buckets.bits + 1);
    else if (this.count * SPARSE_FACTOR < this.buckets.size && this.buckets.bits > BITS_MIN) {
      this.resize(this.buckets.bits - 1);
    }
  }

  private resize(bits: number): void {
    this.older = this.buckets;
    this.buckets = new Buckets(bits);
    this.moved = 0;
  }

  private moveSome(older: Buckets): void {
    const end = Math.min(this.moved + MOVED_PER_CHANGE, older.size);
    for (; this.moved < end; this.moved += 1) {
      let address = older.first[this.moved] as Address;
      while (address !== NO_RECORD) {
        const next = this.memory.next(address);
        this.link(this.buckets, address);
        address = next;
      }
    }
    if (this.moved === older.size) this.older = null;
  }
}
