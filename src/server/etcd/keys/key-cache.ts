/**
 * What this gateway has last seen of some keys. It answers no command: it is a guess that saves a round trip, because etcd
 * carries out a write only if the guess is right. For a large collection, it also saves fetching the parts that it has.
 */

import { isCollection, isDue } from '../../store/keyspace/key-record.js';
import type { HeldKey } from './held-key.js';
import type { NameRange } from './key-names.js';
import { isForeign } from './lease-ids.js';
import { PartedRecord } from './parted-record.js';

const BYTES_MAX = 32 * 1024 * 1024;
/** For the packed form of all large collections in the cache, and therefore also for a single one. */
export const PARTED_BYTES_MAX = 512 * 1024 * 1024;
/** The approximate memory of an entry besides its name and value. */
const ENTRY_BYTES = 200;
/** Keys that are gone are dropped after this many puts, or after a quarter as many as the cache has keys. */
const SWEEP_PUTS_MIN = 2000;

export class KeyCache {
  private readonly whole = new RecentKeys(BYTES_MAX);
  /** Apart from the others, so that many small keys never displace a collection that takes long to load. */
  private readonly parted = new RecentKeys(PARTED_BYTES_MAX);
  private putsUntilSweep = SWEEP_PUTS_MIN;

  constructor(private readonly host: { wallMs(): number }) {}

  find(name: string): HeldKey | undefined {
    return this.whole.find(name) ?? this.parted.find(name);
  }

  put(name: string, held: HeldKey): void {
    const { lease, record } = held;
    this.remove(name);
    this.putsUntilSweep -= 1;
    if (this.putsUntilSweep === 0) this.sweep();
    // Another program may extend its lease at any moment.
    if (isForeign(lease)) return;
    const entryBytes = ENTRY_BYTES + name.length;
    if (!(record instanceof PartedRecord)) {
      // A collection is kept both packed and unpacked.
      const copies = record !== null && isCollection(record.encoding) ? 2 : 1;
      this.whole.add(name, held, entryBytes + copies * (record?.valueLength ?? 0));
    } else if (record.known !== null)
      this.parted.add(name, held, entryBytes + record.stored.length + record.known.head.packedBytes);
  }

  remove(name: string): void {
    this.whole.remove(name);
    this.parted.remove(name);
  }

  /** The key has probably changed. A large collection stays, because loading can continue from it. */
  doubt(name: string): void {
    this.whole.remove(name);
  }

  removeAll(ranges: readonly NameRange[]): void {
    for (const name of [...this.whole.names, ...this.parted.names]) {
      if (ranges.some(({ key, rangeEnd }) => name >= key && name < rangeEnd)) this.remove(name);
    }
  }

  /** Sessions and jobs seldom use a name again, so deleted and expired keys would fill the cache. */
  private sweep(): void {
    const { whole } = this;
    const nowMs = this.host.wallMs();
    for (const name of whole.names) {
      const record = whole.find(name)?.record;
      if (!record || isDue(record.expiresAtMs, nowMs)) whole.remove(name);
    }
    this.putsUntilSweep = Math.max(SWEEP_PUTS_MIN, Math.ceil(whole.size / 4));
  }
}

class RecentKeys {
  /** The oldest first. */
  private readonly keys = new Map<string, { readonly held: HeldKey; readonly bytes: number }>();
  private bytes = 0;

  constructor(private readonly bytesMax: number) {}

  get size(): number {
    return this.keys.size;
  }

  get names(): Iterable<string> {
    return this.keys.keys();
  }

  find(name: string): HeldKey | undefined {
    return this.keys.get(name)?.held;
  }

  add(name: string, held: HeldKey, bytes: number): void {
    this.bytes += bytes;
    if (this.bytes > this.bytesMax) this.makeRoom();
    this.keys.set(name, { held, bytes });
  }

  remove(name: string): void {
    this.bytes -= this.keys.get(name)?.bytes ?? 0;
    this.keys.delete(name);
  }

  private makeRoom(): void {
    for (const oldest of this.names) {
      this.remove(oldest);
      if (this.bytes <= this.bytesMax) return;
    }
  }
}
