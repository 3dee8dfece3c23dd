/**
 * The records of a table at one moment, read in the order of their hashes while the table changes. Records
 * that are replaced or removed before they are read are copied, and newer ones are skipped, so freezing copies
 * nothing.
 */
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { HashIndex } from './hash-index.js';
import { HASH_LIMIT } from './key-hash.js';
import { RecordMemory } from './record-memory.js';
import { type Address, NO_RECORD } from './slabs.js';

/** The record at `address` of `memory`; valid only during the call. */
export type RecordVisitor = (memory: RecordMemory, address: Address) => void;

export class FrozenTable {
  /** Hashes below this have been read. */
  position = 0;
  /** Copies of records that the table no longer has, linked to each other. */
  private readonly kept = new RecordMemory();
  private lastKept: Address = NO_RECORD;
  private given = 0;

  constructor(
    /** The latest version that a record of that moment can have. */
    private readonly version: number,
    /** The number of records. */
    readonly size: number,
    private readonly memory: RecordMemory,
    private readonly index: HashIndex,
    private readonly ended: () => void,
  ) {}

  /** Whether a record of the table has yet to be read. */
  needs(address: Address): boolean {
    return this.memory.hash(address) >= this.position && this.memory.version(address) <= this.version;
  }

  /** Call it before a record is replaced or removed. */
  keep(address: Address): void {
    const { kept, memory } = this;
    if (!this.needs(address)) return;
    const copy = kept.copy(memory, address);
    kept.setNext(copy, this.lastKept);
    this.lastKept = copy;
  }

  /**
   * Visits the next records, about `bytesMax` bytes in total, and only slightly more than that. Returns false
   * if there is nothing left.
   */
  read(bytesMax: number, visit: RecordVisitor): boolean {
    if (this.position === HASH_LIMIT && this.lastKept === NO_RECORD) {
      invariant(this.given === this.size, () => `${this.given} records of ${this.size} were frozen`);
      this.end();
      return false;
    }
    const left = this.readKept(bytesMax, visit);
    if (left > 0) this.readTable(left, visit);
    return true;
  }

  /** Call it when reading ends early. */
  end(): void {
    this.lastKept = NO_RECORD;
    this.ended();
  }

  private readKept(bytesMax: number, visit: RecordVisitor): number {
    const { kept } = this;
    let left = bytesMax;
    while (left > 0 && this.lastKept !== NO_RECORD) {
      const address = this.lastKept;
      this.lastKept = kept.next(address);
      this.given += 1;
      visit(kept, address);
      left -= kept.recordBytes(address);
      kept.release(address);
    }
    return left;
  }

  private readTable(bytesMax: number, visit: RecordVisitor): void {
    const { memory } = this;
    let left = bytesMax;
    let lastHash = -1;
    for (const address of this.index.inOrder(this.position)) {
      const hash = memory.hash(address);
      // The position cannot split keys that have the same hash.
      if (left <= 0 && hash !== lastHash) {
        this.position = hash;
        return;
      }
      lastHash = hash;
      left -= memory.recordBytes(address);
      if (memory.version(address) > this.version) continue;
      this.given += 1;
      visit(memory, address);
    }
    this.position = HASH_LIMIT;
  }
}
