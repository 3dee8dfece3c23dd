/** All databases and the expiry of their keys. Every change to a key is made here. */

import { DATABASE_COUNT } from '../../../base/resp/limits.js';
import { InvariantError } from '../../../protocols/consensus/invariant.js';
import type { Recorder } from '../changes/change.js';
import { Database } from './database.js';
import { KeyTable } from './key-table.js';
import { NO_RECORD } from './slabs.js';
import { StoredRecord } from './stored-record.js';

export { DATABASE_COUNT };
/** One more database, for replicated state that is not a client's key, such as scripts. Only internal commands change it. */
export const INTERNAL_DATABASE = 16;

export class Keyspace {
  /** Null unless this is the keyspace of a `Store`. */
  recorder: Recorder | null = null;
  /** With the internal one. */
  readonly databases: readonly Database[] = Array.from(
    { length: INTERNAL_DATABASE + 1 },
    () => new Database(),
  );
  /** A lower bound of `nextExpiryMs`. */
  private noExpiryBeforeMs = Number.NEGATIVE_INFINITY;

  /** When the next key or field expires, in milliseconds since the epoch; Infinity if none does. */
  get nextExpiryMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { keys } of this.databases) if (keys.isUsed) nextMs = Math.min(nextMs, keys.nextExpiryMs);
    return nextMs;
  }

  /** The memory that all keys and values take. */
  get dataBytes(): number {
    let bytes = 0;
    for (const { keys } of this.databases) if (keys.isUsed) bytes += keys.dataBytes;
    return bytes;
  }

  /** Whether a key or a field is due at `nowMs`. Every entry asks, so it looks at the databases only if one may be. */
  hasExpired(nowMs: number): boolean {
    if (this.noExpiryBeforeMs <= nowMs) this.noExpiryBeforeMs = this.nextExpiryMs;
    return this.noExpiryBeforeMs <= nowMs;
  }

  /** Call it when a key or a field gets an expiry time. */
  noteExpiry(expiresAtMs: number): void {
    this.noExpiryBeforeMs = Math.min(this.noExpiryBeforeMs, expiresAtMs);
  }

  /** `number` must be at most `INTERNAL_DATABASE`. */
  database(number: number): Database {
    const database = this.databases[number];
    if (database === undefined) throw new InvariantError(`database ${number} does not exist`);
    return database;
  }

  /**
   * Removes keys that have expired at `nowMs`, soonest first and at most `countMax`. Returns how many it
   * removed.
   */
  expire(nowMs: number, countMax: number): number {
    let count = 0;
    for (const database of this.databases) {
      const { expiry } = database.keys;
      for (let due = expiry.firstDue(nowMs); due !== NO_RECORD; due = expiry.firstDue(nowMs)) {
        if (count === countMax) return count;
        const { keys } = database;
        this.recorder?.expired(
          this.databases.indexOf(database),
          keys.memory.keyText(due),
          new StoredRecord(keys, due),
        );
        database.removeExpired(due);
        count += 1;
      }
    }
    return count;
  }

  /** Removes all keys of one database. */
  flush(database: Database, version: number): void {
    if (database.keys.size > 0)
      this.recorder?.add({ kind: 'flush', database: this.databases.indexOf(database) });
    database.markAllDeleted(database.keys, version);
    database.keys = new KeyTable();
  }

  /**
   * Swaps the keys of two databases. Watches stay with their database, so every key in both counts as
   * changed.
   */
  swap(first: Database, second: Database, version: number): void {
    const { databases } = this;
    this.recorder?.add({
      kind: 'swap',
      database: databases.indexOf(first),
      other: databases.indexOf(second),
    });
    const { keys } = first;
    for (const database of [first, second]) {
      database.markAllDeleted(keys, version);
      database.markAllDeleted(second.keys, version);
      database.swappedAtVersion = version;
    }
    first.keys = second.keys;
    second.keys = keys;
  }

  /** The number of keys of `database` that exist at `nowMs`. */
  countAt({ keys }: Database, nowMs: number): number {
    return keys.size - keys.expiry.countDue(nowMs);
  }
}
