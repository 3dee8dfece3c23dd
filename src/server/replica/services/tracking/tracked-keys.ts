/** Which clients of a node have read which keys. As in Redis, a name stands for the keys of all databases. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Tracker } from './tracker.js';

export const DEFAULT_KEYS_MAX = 250_000;
/** Whatever the setting, since the table is on the heap. A key counts once for each client that has read it. */
const ITEMS_MAX = 1_000_000;
const NAME_BYTES_MAX = 64 * 1024 * 1024;
/** Finding the oldest key of a `Map` takes long after many deletions, so a full table gives up this share at once. */
const EVICTED_SHARE = 1 / 256;

export class TrackedKeys {
  /** The oldest key first. Most keys have one reader, for which a set would be a waste. */
  private readonly readers = new Map<BinaryString, Tracker | Set<Tracker>>();
  private limit = DEFAULT_KEYS_MAX;
  itemCount = 0;
  private nameBytes = 0;

  get keyCount(): number {
    return this.readers.size;
  }

  /** 0 leaves only the fixed limits. */
  get keysMax(): number {
    return this.limit;
  }

  set keysMax(value: number) {
    this.limit = value;
    this.evict();
  }

  readersOf(key: BinaryString): Iterable<Tracker> {
    const readers = this.readers.get(key);
    return readers === undefined ? [] : readers instanceof Set ? readers : [readers];
  }

  add(tracker: Tracker, key: BinaryString): void {
    if (tracker.keys.has(key)) return;
    // A part of a string may keep the whole request in memory.
    const name = Buffer.from(key, 'latin1').toString('latin1');
    tracker.keys.add(name);
    const readers = this.readers.get(name);
    if (readers instanceof Set) readers.add(tracker);
    else this.readers.set(name, readers === undefined ? tracker : new Set([readers, tracker]));
    this.itemCount += 1;
    this.nameBytes += name.length;
    this.evict();
  }

  /** Returns false if the client did not have the key. */
  remove(tracker: Tracker, key: BinaryString): boolean {
    if (!tracker.keys.delete(key)) return false;
    const readers = this.readers.get(key);
    if (readers instanceof Set && readers.size > 1) readers.delete(tracker);
    else this.readers.delete(key);
    this.itemCount -= 1;
    this.nameBytes -= key.length;
    return true;
  }

  removeAll(tracker: Tracker): void {
    if (tracker.keys.size === this.itemCount) this.clear([tracker]);
    else for (const key of tracker.keys) this.remove(tracker, key);
  }

  /** Much faster than `removeAll` for each. `trackers`: all that have keys. */
  clear(trackers: Iterable<Tracker>): void {
    for (const { keys } of trackers) keys.clear();
    this.readers.clear();
    this.itemCount = 0;
    this.nameBytes = 0;
  }

  /** Nothing would tell the readers of an evicted key about its next change, so they drop it now. */
  private evict(): void {
    if (!this.exceeds(0)) return;
    for (const key of this.readers.keys()) {
      if (!this.exceeds(EVICTED_SHARE)) return;
      for (const tracker of this.readersOf(key)) {
        this.remove(tracker, key);
        tracker.invalidate(key);
      }
    }
  }

  /** Whether less than this share of some limit is free. */
  private exceeds(share: number): boolean {
    const isAbove = (count: number, max: number): boolean => count > max - Math.floor(max * share);
    return (
      isAbove(this.readers.size, this.limit || ITEMS_MAX) ||
      isAbove(this.itemCount, ITEMS_MAX) ||
      isAbove(this.nameBytes, NAME_BYTES_MAX)
    );
  }
}
