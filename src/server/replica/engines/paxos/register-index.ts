/** Lists and counts the keys of an acceptor, for commands that scan a database. */

import type { Reply } from '../../../../base/resp/reply.js';
import { PAGE_BYTES_MAX, PAGE_KEYS_MAX } from '../../../store/commands/scan.js';
import { HASH_LIMIT } from '../../../store/keyspace/key-hash.js';
import { DATABASE_COUNT } from '../../../store/keyspace/keyspace.js';
import type { DatabaseFigures } from '../../contract/notice.js';
import { type KeyPage, type ListedKey, type ListKeys, TOMBSTONE } from '../../contract/replica-message.js';
import type { RegisterDatabase, RegisterTable } from './register-table.js';

export class RegisterIndex {
  constructor(private readonly registers: RegisterTable) {}

  /** Number of keys in all databases that exist at `nowMs`. */
  countAt(nowMs: number): number {
    return this.registers.databases
      .filter(({ number }) => number < DATABASE_COUNT)
      .reduce((sum, database) => sum + countKeys(database, nowMs), 0);
  }

  /** Number of keys in one database that exist at `nowMs`. */
  countIn(database: number, nowMs: number): number {
    const found = this.registers.database(database);
    return found === null ? 0 : countKeys(found, nowMs);
  }

  /** The reply to `KEYSPACE_READ`: keys, how many of them expire, and their average time to live. */
  figures(database: number, nowMs: number): Reply {
    const found = this.registers.database(database);
    if (found === null) return [0, 0, 0];
    const { expiry } = found.table;
    return [countKeys(found, nowMs), expiry.size - expiry.countDue(nowMs), expiry.averageLeftMs(nowMs)];
  }

  /** The figures of each database with keys. An expired key counts until it is deleted, as in Redis, so this is cheap enough for every turn. */
  allFigures(nowMs: number): readonly DatabaseFigures[] {
    const all: DatabaseFigures[] = [];
    for (const { number: database, table, withoutKey } of this.registers.databases) {
      const keys = table.size - withoutKey;
      if (database >= DATABASE_COUNT || keys === 0) continue;
      const { expiry } = table;
      all.push({ database, keys, expires: expiry.size, averageLeftMs: expiry.averageLeftMs(nowMs) });
    }
    return all;
  }

  /** A page of one database, starting at a hash. */
  page({ countMax, database, fromHash }: Omit<ListKeys, 'type' | 'request' | 'version'>): KeyPage {
    const keys: ListedKey[] = [];
    const table = this.registers.database(database)?.table;
    if (table === undefined) return { keys, nextHash: HASH_LIMIT };
    const limit = Math.min(countMax, PAGE_KEYS_MAX);
    let bytes = 0;
    let lastHash = -1;
    const { memory } = table;
    for (const address of table.inOrder(fromHash)) {
      const hash = memory.hash(address);
      // A page never ends between keys with the same hash, because the next one starts at a hash.
      if ((keys.length >= limit || bytes >= PAGE_BYTES_MAX) && hash !== lastHash) {
        return { keys, nextHash: hash };
      }
      lastHash = hash;
      const { accepted, isTombstone } = this.registers.ballotsAt(memory, address);
      if (accepted === null) continue;
      const key = memory.keyText(address);
      const expiresAtMs = isTombstone ? TOMBSTONE : (memory.expiresAtMs(address) ?? Number.POSITIVE_INFINITY);
      keys.push({ key, ballot: accepted, expiresAtMs });
      bytes += key.length;
    }
    return { keys, nextHash: HASH_LIMIT };
  }
}

function countKeys({ table, withoutKey }: RegisterDatabase, nowMs: number): number {
  return table.size - withoutKey - table.expiry.countDue(nowMs);
}
