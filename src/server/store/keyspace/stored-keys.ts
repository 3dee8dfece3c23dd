/** The keys in a node's own memory. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { sweepFields } from '../commands/hashes/field-times.js';
import type { LockListener } from '../locks/lock.js';
import type { Publication } from '../publication.js';
import { KeyBytes } from './key-bytes.js';
import type { Encoding, KeyRecord } from './key-record.js';
import type { Databases, Keys, ListedKey } from './keys.js';
import { DATABASE_COUNT, type Keyspace } from './keyspace.js';
import type { SingleRecord } from './single-record.js';

export class StoredKeys implements Keys, Databases {
  readonly databases: Databases = this;
  /** The log index, which becomes the version of changed records. */
  index = 0;

  constructor(
    readonly keyspace: Keyspace,
    readonly publish: (publication: Publication) => void = () => undefined,
    readonly lockChanged: LockListener = () => undefined,
  ) {}

  find(database: number, key: BinaryString): KeyRecord | null {
    return this.keyspace.database(database).recordAt(key, Number.NEGATIVE_INFINITY);
  }

  put(database: number, key: BinaryString, record: SingleRecord | null): void {
    if (database < DATABASE_COUNT)
      this.keyspace.recorder?.replacing(database, key, this.find(database, key), record);
    const target = this.keyspace.database(database);
    if (record === null) target.delete(KeyBytes.of(key), this.index);
    else {
      const { content, encoding, expiresAtMs } = record;
      if (expiresAtMs !== null) this.keyspace.noteExpiry(expiresAtMs);
      target.keys.put(KeyBytes.of(key), { value: content, encoding, expiresAtMs, version: this.index });
      if (target.keys.fields !== null) this.keyspace.noteExpiry(target.keys.fields.nextMs);
    }
  }

  /** Removes keys that are due, and then fields, at most `countMax` in all. Returns how many it removed. */
  expire(nowMs: number, countMax: number): number {
    let removed = this.keyspace.expire(nowMs, countMax);
    for (let database = 0; database < DATABASE_COUNT; database += 1) {
      const { fields } = this.keyspace.database(database).keys;
      while (fields !== null && fields.nextMs <= nowMs && removed < countMax) {
        const key = fields.first;
        const { count, swept } = sweepFields(
          this.find(database, key) as KeyRecord,
          nowMs,
          countMax - removed,
        );
        invariant(count > 0, 'a hash that is scheduled has a due field');
        this.put(database, key, swept);
        removed += count;
      }
    }
    return removed;
  }

  version(database: number, key: BinaryString, nowMs: number): number {
    return this.keyspace.database(database).watch(key, nowMs);
  }

  count(database: number, nowMs: number): number {
    return this.keyspace.countAt(this.keyspace.database(database), nowMs);
  }

  *inOrder(database: number, fromHash: number): Iterable<ListedKey> {
    const { keys } = this.keyspace.database(database);
    const { memory } = keys;
    for (const address of keys.inOrder(fromHash)) {
      yield {
        key: memory.keyText(address),
        hash: memory.hash(address),
        encoding: memory.encoding(address) as Encoding,
        expiresAtMs: memory.expiresAtMs(address),
      };
    }
  }

  flush(database: number): void {
    this.keyspace.flush(this.keyspace.database(database), this.index);
  }

  swap(first: number, second: number): void {
    this.keyspace.swap(this.keyspace.database(first), this.keyspace.database(second), this.index);
  }
}
