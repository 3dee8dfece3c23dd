/**
 * Memory outside the JavaScript heap, in large pieces. The garbage collector sees one object for each slab,
 * however many records it holds. Space is only added at the end; the space of released records comes back when
 * the other records of their slab have moved elsewhere.
 */
import { invariant } from '../../../protocols/consensus/invariant.js';

/** The number of a slab and a unit within it. Positive and below 2^31. */
export type Address = number;
export const NO_RECORD: Address = 0;

/** Addresses count units, so that numbers of 8 bytes are aligned. */
export const UNIT_BYTES = 8;
const SLAB_BITS = 18;
const SLAB_ADDRESSES = 2 ** SLAB_BITS;
export const WITHIN_SLAB = SLAB_ADDRESSES - 1;
/**
 * With what the allocator adds, a slab takes exactly one huge page of 2 MiB on Linux. On virtual machines, the first use
 * of memory is up to twenty times as fast as with small pages. The first slabs are smaller, because most databases are,
 * and a simulation has thousands.
 */
const SLAB_UNITS = (2 ** 21 - 4096) / UNIT_BYTES;
const SLAB_UNITS_MIN = 256;
const SLABS_MAX = 2 ** (31 - SLAB_BITS);
/** Released space up to this share of the rest is left alone: winning it back earlier means moving more. */
const WASTED_SHARE_MAX = 0.25;

class Slab {
  readonly bytes: Buffer;
  readonly words: Uint32Array;
  readonly numbers: Float64Array;
  /** Units up to the end of the last record. */
  used = 0;
  /** Units of records that are not released. */
  live = 0;

  constructor(
    readonly base: Address,
    readonly units: number,
  ) {
    this.bytes = Buffer.allocUnsafeSlow(units * UNIT_BYTES);
    this.words = new Uint32Array(this.bytes.buffer);
    this.numbers = new Float64Array(this.bytes.buffer);
  }
}

export class Slabs {
  /** By number. There is no number 0, so no record has the address 0. */
  private readonly slabs: (Slab | null)[] = [null];
  private readonly freeNumbers: number[] = [];
  /** Receives new records. */
  private open: Slab | null = null;
  /** The slab that is being emptied, and where the next record to move starts. */
  private emptied: Slab | null = null;
  private emptiedUnits = 0;
  private used = 0;
  protected live = 0;

  /** The memory of all slabs, in bytes. */
  get capacityBytes(): number {
    return this.slabs.reduce((bytes, slab) => bytes + (slab?.bytes.length ?? 0), 0);
  }

  /** Whether records should move, so that the space of released ones can be used again. */
  get isWasteful(): boolean {
    return this.used - this.live > SLAB_UNITS + this.live * WASTED_SHARE_MAX;
  }

  /** The slab of a record. Its position there is `address & WITHIN_SLAB`, in units. */
  protected slabAt(address: Address): Slab {
    return this.slabs[address >>> SLAB_BITS] as Slab;
  }

  protected reserve(units: number): Address {
    const slab = this.slabFor(units);
    const address = slab.base + slab.used;
    slab.used += units;
    slab.live += units;
    this.used += units;
    this.live += units;
    return address;
  }

  protected giveBack(address: Address, units: number): void {
    const slab = this.slabAt(address);
    slab.live -= units;
    this.live -= units;
    if (slab.live === 0 && slab !== this.open) this.drop(slab);
  }

  /**
   * The next record, released or not, of the slab that is being emptied: the one with the most released space.
   * `NO_RECORD` if no slab has any. `unitsAt` returns the size of a record.
   */
  protected nextToEmpty(unitsAt: (address: Address) => number): Address {
    const slab = this.emptied ?? this.mostWasted();
    if (slab === null) return NO_RECORD;
    if (this.emptied === null) this.emptiedUnits = 0;
    this.emptied = slab;
    const address = slab.base + this.emptiedUnits;
    this.emptiedUnits += unitsAt(address);
    if (this.emptiedUnits >= slab.used) this.emptied = null;
    return address;
  }

  private mostWasted(): Slab | null {
    let found: Slab | null = null;
    let most = 0;
    for (const slab of this.slabs) {
      if (slab === null || slab === this.open || slab.used - slab.live <= most) continue;
      most = slab.used - slab.live;
      found = slab;
    }
    return found;
  }

  private slabFor(units: number): Slab {
    const { open } = this;
    if (open !== null && open.used + units <= open.units) return open;
    const usual = Math.min(Math.max(SLAB_UNITS_MIN, this.used), SLAB_UNITS);
    this.open = this.addSlab(Math.max(usual, units));
    if (open !== null && open.live === 0) this.drop(open);
    return this.open;
  }

  private addSlab(units: number): Slab {
    const number = this.freeNumbers.pop() ?? this.slabs.length;
    invariant(number < SLABS_MAX, 'a database has more data than a node can address');
    const slab = new Slab(number * SLAB_ADDRESSES, units);
    this.slabs[number] = slab;
    return slab;
  }

  private drop(slab: Slab): void {
    const number = slab.base / SLAB_ADDRESSES;
    this.used -= slab.used;
    this.slabs[number] = null;
    this.freeNumbers.push(number);
    if (slab === this.emptied) this.emptied = null;
  }
}
