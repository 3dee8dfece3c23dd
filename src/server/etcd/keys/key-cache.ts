/**
 * What this gateway has last seen of some keys. It answers no command: it is a guess that saves a round trip, because etcd
 * carries out a write only if the guess is right.
 */

import { isCollection } from '../../store/keyspace/key-record.js';
import type { HeldKey } from './held-key.js';
import { isForeign } from './lease-ids.js';

const BYTES_MAX = 32 * 1024 * 1024;
/** The approximate memory of an entry besides its name and value. */
const ENTRY_BYTES = 200;

export class KeyCache {
  /** The oldest first. */
  private readonly keys = new Map<string, HeldKey>();
  private bytes = 0;

  find(name: string): HeldKey | undefined {
    return this.keys.get(name);
  }

  put(name: string, held: HeldKey): void {
    this.remove(name);
    // Another program may extend its lease at any moment.
    if (isForeign(held.lease)) return;
    this.keys.set(name, held);
    this.bytes += bytesOf(name, held);
    for (const [oldest] of this.keys) {
      if (this.bytes <= BYTES_MAX) break;
      this.remove(oldest);
    }
  }

  remove(name: string): void {
    const held = this.keys.get(name);
    if (held === undefined) return;
    this.keys.delete(name);
    this.bytes -= bytesOf(name, held);
  }

  clear(): void {
    this.keys.clear();
    this.bytes = 0;
  }
}

function bytesOf(name: string, { record }: HeldKey): number {
  // A collection is kept both packed and unpacked.
  const copies = record !== null && isCollection(record.encoding) ? 2 : 1;
  return ENTRY_BYTES + name.length + copies * (record?.valueLength ?? 0);
}
