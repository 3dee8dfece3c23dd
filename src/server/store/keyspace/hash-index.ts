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
/** So many buckets are put in order at once. */
const ORDERED_BUCKETS = 32;
const UNORDERED_BUCKETS = 2048;
/** Up to this many records of a bucket are sorted by insertion. */
const SHORT_BUCKET_MAX = 8;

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

  /** The smallest hash of a bucket. */
  firstHash(bucket: number): number {
    return bucket * (1 << (HASH_BITS - this.bits));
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
    for (let hash = fromHash; hash < HASH_LIMIT;) {
      const buckets = this.bucketsFor(hash);
      const toHash = Math.min(buckets.firstHash(buckets.of(hash) + ORDERED_BUCKETS), this.endOf(buckets));
      const addresses = this.orderedIn(buckets, hash, toHash);
      for (let at = 0; at < addresses.length; at += 1) yield addresses[at] as Address;
      hash = toHash;
    }
  }

  /** Several times faster than `inOrder`, but in an order that differs between replicas. Each array has some of the records. */
  *unordered(): Generator<readonly Address[], void, undefined> {
    // The old buckets that were moved still point to their former records.
    for (const first of [this.buckets.first, this.older?.first.subarray(this.moved) ?? new Uint32Array(0)]) {
      for (let from = 0; from < first.length; from += UNORDERED_BUCKETS) {
        const addresses: Address[] = [];
        for (const head of first.subarray(from, from + UNORDERED_BUCKETS))
          if (head !== NO_RECORD) addresses.push(head);
        // As in `orderedIn`, the processor fetches many records at once, since no step of this loop waits for the one before.
        for (let at = 0; at < addresses.length; at += 1) {
          const next = this.memory.next(addresses[at] as Address);
          if (next !== NO_RECORD) addresses.push(next);
        }
        yield addresses;
      }
    }
  }

  /** The hash from which on these buckets have no records. */
  private endOf(buckets: Buckets): number {
    const { older } = this;
    return older === null || buckets === older ? HASH_LIMIT : older.firstHash(this.moved);
  }

  /** The records from `fromHash` up to `toHash`, where a bucket ends or the rest of it is empty. */
  private orderedIn(buckets: Buckets, fromHash: number, toHash: number): readonly Address[] {
    const { memory } = this;
    const { first } = buckets;
    const heads: Address[] = [];
    const seconds: Address[] = [];
    for (let bucket = buckets.of(fromHash), last = buckets.of(toHash - 1); bucket <= last; bucket += 1) {
      if (first[bucket] !== NO_RECORD) heads.push(first[bucket] as Address);
    }
    // Records are rarely in the processor's caches. In a loop of its own, it fetches those of many buckets at once.
    for (const head of heads) seconds.push(memory.next(head));
    const ordered: Address[] = [];
    for (let at = 0; at < heads.length; at += 1) {
      const head = heads[at] as Address;
      if (seconds[at] !== NO_RECORD) this.addBucket(ordered, head, fromHash);
      else if (memory.hash(head) >= fromHash) ordered.push(head);
    }
    return ordered;
  }

  /** Appends the records of a bucket in order. Keys may be chosen to collide, so a long one needs a real sort. */
  private addBucket(ordered: Address[], head: Address, fromHash: number): void {
    const { memory } = this;
    const start = ordered.length;
    for (let address = head; address !== NO_RECORD; address = memory.next(address)) {
      if (memory.hash(address) < fromHash) continue;
      let at = ordered.length;
      const isShort = at - start < SHORT_BUCKET_MAX;
      for (; isShort && at > start && this.compare(ordered[at - 1] as Address, address) > 0; at -= 1)
        ordered[at] = ordered[at - 1] as Address;
      ordered[at] = address;
    }
    if (ordered.length - start <= SHORT_BUCKET_MAX) return;
    for (const address of ordered.splice(start).sort(this.compare)) ordered.push(address);
  }

  private readonly compare = (one: Address, other: Address): number => this.memory.compareKeys(one, other);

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
