/**
 * A first-in, first-out queue for high volumes. Slots are cleared when their value leaves, and reused. A
 * `Map` or a shrinking array leaves old tables behind: once one of them reaches the old generation,
 * everything it references, and all later tables, survive every collection of the young generation.
 */

const CAPACITY_MIN = 4;
/** An empty queue with a larger capacity than this shrinks. */
const CAPACITY_KEPT_MAX = 4096;

export class Queue<Value> {
  /** The length is a power of two, so a mask gives the position. */
  private slots = emptySlots<Value>(CAPACITY_MIN);
  private head = 0;
  private count = 0;

  get size(): number {
    return this.count;
  }

  /** The oldest value. */
  get first(): Value | undefined {
    return this.slots[this.head];
  }

  push(value: Value): void {
    if (this.count === this.slots.length) this.grow();
    this.slots[(this.head + this.count) & (this.slots.length - 1)] = value;
    this.count += 1;
  }

  /** The oldest value has position 0. */
  at(position: number): Value | undefined {
    return position < this.count ? this.slots[(this.head + position) & (this.slots.length - 1)] : undefined;
  }

  /** Takes time for each value behind the position. */
  insert(position: number, value: Value): void {
    this.push(value);
    const mask = this.slots.length - 1;
    for (let at = this.count - 1; at > position; at -= 1)
      this.slots[(this.head + at) & mask] = this.at(at - 1);
    this.slots[(this.head + position) & mask] = value;
  }

  /** Removes and returns the oldest value. */
  shift(): Value | undefined {
    const value = this.slots[this.head];
    if (this.count === 0) return value;
    this.slots[this.head] = undefined;
    this.head = (this.head + 1) & (this.slots.length - 1);
    this.count -= 1;
    if (this.count === 0 && this.slots.length > CAPACITY_KEPT_MAX) this.clear();
    return value;
  }

  /** Removes and returns all values, in order. */
  takeAll(): Value[] {
    const taken: Value[] = [];
    for (let value = this.shift(); value !== undefined; value = this.shift()) taken.push(value);
    return taken;
  }

  clear(): void {
    this.slots = emptySlots(CAPACITY_MIN);
    this.head = 0;
    this.count = 0;
  }

  private grow(): void {
    const grown = emptySlots<Value>(2 * this.slots.length);
    for (let at = 0; at < this.count; at += 1) {
      const from = (this.head + at) & (this.slots.length - 1);
      grown[at] = this.slots[from];
      this.slots[from] = undefined;
    }
    this.slots = grown;
    this.head = 0;
  }
}

function emptySlots<Value>(capacity: number): (Value | undefined)[] {
  return new Array<Value | undefined>(capacity).fill(undefined);
}
