/**
 * The records of a database that expire, soonest first: a binary heap in which each record knows its position.
 * Records that expire at the same time are ordered by key, so all replicas remove them in the same order.
 *
 * The heap grows in pages: copying millions of positions at once would take too long.
 */
import type { RecordMemory } from './record-memory.js';
import { type Address, NO_RECORD } from './slabs.js';

const PAGE_BITS = 9;
const PAGE_SIZE = 2 ** PAGE_BITS;
const WITHIN_PAGE = PAGE_SIZE - 1;
/** Averages use a sample of at most this many records. */
const SAMPLES = 1000;

class Page {
  readonly times = new Float64Array(PAGE_SIZE);
  readonly records = new Uint32Array(PAGE_SIZE);
}

export class ExpiryHeap {
  private readonly pages: Page[] = [];
  private count = 0;

  constructor(private readonly memory: RecordMemory) {}

  get size(): number {
    return this.count;
  }

  /** When the next record expires, in milliseconds since the epoch; Infinity if none does. */
  get nextMs(): number {
    return this.count === 0 ? Number.POSITIVE_INFINITY : this.timeAt(0);
  }

  /** The first record, if it has expired at `nowMs`, or `NO_RECORD`. */
  firstDue(nowMs: number): Address {
    return this.nextMs <= nowMs ? this.recordAt(0) : NO_RECORD;
  }

  /** Average remaining time to live at `nowMs`, in whole milliseconds, estimated from a sample; 0 if empty. */
  averageLeftMs(nowMs: number): number {
    const step = Math.max(1, Math.floor(this.count / SAMPLES));
    let total = 0;
    let sampled = 0;
    for (let at = 0; at < this.count; at += step) {
      const leftMs = this.timeAt(at) - nowMs;
      if (leftMs <= 0) continue;
      total += leftMs;
      sampled += 1;
    }
    return sampled === 0 ? 0 : Math.floor(total / sampled);
  }

  /** The number of records that have expired at `nowMs`. Visits only these and their children. */
  countDue(nowMs: number): number {
    if (this.nextMs > nowMs) return 0;
    let due = 0;
    const positions = [0];
    for (let position = positions.pop(); position !== undefined; position = positions.pop()) {
      if (position >= this.count || this.timeAt(position) > nowMs) continue;
      due += 1;
      positions.push(2 * position + 1, 2 * position + 2);
    }
    return due;
  }

  /**
   * Some of the records that have expired at `nowMs`, at most `countMax`. Each of them may be among these, however
   * many there are. `random` returns numbers in [0, 1).
   */
  someDue(nowMs: number, countMax: number, random: () => number): readonly Address[] {
    const due: Address[] = [];
    if (this.nextMs > nowMs) return due;
    const positions = [0];
    for (let position = positions.pop(); position !== undefined; position = positions.pop()) {
      if (position >= this.count || this.timeAt(position) > nowMs) continue;
      due.push(this.recordAt(position));
      if (due.length === countMax) break;
      const first = random() < 0.5 ? 1 : 2;
      positions.push(2 * position + first, 2 * position + 3 - first);
    }
    return due;
  }

  /** Adds a record that expires. */
  add(address: Address): void {
    if (this.count === this.pages.length * PAGE_SIZE) this.pages.push(new Page());
    this.count += 1;
    this.settle(address, this.count - 1);
  }

  /** Call it before the record is released. */
  remove(address: Address): void {
    const position = this.memory.heapPosition(address);
    this.count -= 1;
    const last = this.recordAt(this.count);
    if (last !== address) this.settle(last, position);
    if (this.count + 2 * PAGE_SIZE <= this.pages.length * PAGE_SIZE) this.pages.pop();
  }

  /** The record at this position has a new address or a new time. */
  update(address: Address): void {
    this.settle(address, this.memory.heapPosition(address));
  }

  /** Puts a record where it belongs, starting at a position that is free. */
  private settle(address: Address, from: number): void {
    const timeMs = this.memory.expiresAtMs(address) as number;
    this.moveDown(address, timeMs, this.moveUp(address, timeMs, from));
  }

  private moveUp(address: Address, timeMs: number, from: number): number {
    let position = from;
    while (position > 0) {
      const above = (position - 1) >>> 1;
      if (!this.isBefore(address, timeMs, above)) break;
      this.place(this.recordAt(above), this.timeAt(above), position);
      position = above;
    }
    return position;
  }

  private moveDown(address: Address, timeMs: number, from: number): void {
    let position = from;
    for (let child = this.earlierChild(position); child < this.count; child = this.earlierChild(position)) {
      if (this.isBefore(address, timeMs, child)) break;
      this.place(this.recordAt(child), this.timeAt(child), position);
      position = child;
    }
    this.place(address, timeMs, position);
  }

  /** Not below `count` if there is no child. */
  private earlierChild(position: number): number {
    const left = 2 * position + 1;
    const right = left + 1;
    return right < this.count && this.isBefore(this.recordAt(right), this.timeAt(right), left) ? right : left;
  }

  private isBefore(address: Address, timeMs: number, position: number): boolean {
    const otherMs = this.timeAt(position);
    return (
      timeMs < otherMs ||
      (timeMs === otherMs && this.memory.compareKeys(address, this.recordAt(position)) < 0)
    );
  }

  private place(address: Address, timeMs: number, position: number): void {
    const page = this.pages[position >>> PAGE_BITS] as Page;
    page.times[position & WITHIN_PAGE] = timeMs;
    page.records[position & WITHIN_PAGE] = address;
    this.memory.setHeapPosition(address, position);
  }

  private timeAt(position: number): number {
    return (this.pages[position >>> PAGE_BITS] as Page).times[position & WITHIN_PAGE] as number;
  }

  private recordAt(position: number): Address {
    return (this.pages[position >>> PAGE_BITS] as Page).records[position & WITHIN_PAGE] as Address;
  }
}
