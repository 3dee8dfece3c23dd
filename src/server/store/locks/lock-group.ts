/**
 * Locks are spread by name over a fixed number of keys in the internal database, each a register under Paxos. A group keeps
 * its highest token for good, so a free lock needs no record, and limits need no count across registers.
 *
 * A group maps names to locks, and the empty name to that token. This is a stored format.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../collections/collection.js';
import type { Execution } from '../commands/execution.js';
import { hashText } from '../keyspace/key-hash.js';
import { Encoding } from '../keyspace/key-record.js';
import { INTERNAL_DATABASE } from '../keyspace/keyspace.js';
import { decodeLock, encodeLock, type Lock } from './lock.js';

export const GROUP_LOCKS_MAX = 256;
const GROUP_BYTES_MAX = 256 * 1024;
const HIGHEST = '';

export const GROUP_KEYS: readonly BinaryString[] = Array.from({ length: 32 }, (_, at) => `locks/${at}`);

export function groupKeyOf(name: BinaryString): BinaryString {
  return GROUP_KEYS[hashText(name) % GROUP_KEYS.length] ?? '';
}

/** One group, during one command. */
export class LockGroup {
  private readonly entries: ReadonlyCollection;

  constructor(
    private readonly execution: Execution,
    private readonly key: BinaryString,
  ) {
    this.entries = execution.find(key, INTERNAL_DATABASE)?.read() ?? new Collection();
  }

  /** No lock of the group has had a higher token. */
  get highestToken(): number {
    return Number(this.entries.get(HIGHEST) ?? 0);
  }

  textOf(name: BinaryString): BinaryString | null {
    return this.entries.get(name);
  }

  lock(name: BinaryString): Lock {
    return decodeLock(this.textOf(name));
  }

  /** Pairs of a name and a text. */
  texts(): [BinaryString, BinaryString][] {
    const texts: [BinaryString, BinaryString][] = [];
    for (let rank = 1; rank < this.entries.size; rank += 1)
      texts.push([this.entries.keyAt(rank), this.entries.valueAt(rank)]);
    return texts;
  }

  hasRoom(isForNewLock: boolean): boolean {
    const { packedBytes, size } = this.entries;
    return packedBytes < GROUP_BYTES_MAX && (!isForNewLock || size <= GROUP_LOCKS_MAX);
  }

  /** The last use of this object, as is `raise`. */
  save(name: BinaryString, lock: Lock): void {
    this.change(lock.token, (entries) => {
      if (lock.leases.length === 0) entries.delete(name);
      else entries.set(name, encodeLock(lock));
    });
    this.execution.keys.lockChanged?.(name, lock);
  }

  raise(token: number): void {
    if (token > this.highestToken) this.change(token, () => undefined);
  }

  private change(token: number, edit: (entries: Collection) => void): void {
    const { execution, highestToken, key } = this;
    const entries = execution.find(key, INTERNAL_DATABASE)?.edit() ?? new Collection();
    if (token > highestToken) entries.set(HIGHEST, String(token));
    edit(entries);
    execution.put(key, entries, null, Encoding.Hash, INTERNAL_DATABASE);
  }
}
