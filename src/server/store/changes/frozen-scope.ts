/** The keys of a watcher at one moment, read in slices while entries are applied. */
import type { WatchScope } from '../../../base/resp/changes.js';
import type { FrozenTable } from '../keyspace/frozen-table.js';
import { isCollection, isDue } from '../keyspace/key-record.js';
import type { Keyspace } from '../keyspace/keyspace.js';
import { stringIn, type WatchedChange } from './change.js';

/** Read in about a millisecond. */
const SLICE_BYTES = 128 * 1024;

export class FrozenScope {
  private readonly table: FrozenTable | null = null;
  private found: WatchedChange[] = [];

  constructor(
    keyspace: Keyspace,
    private readonly scope: WatchScope,
    readonly revision: number,
    private readonly timeMs: number,
  ) {
    const { database, isPrefix, text: key } = scope;
    if (isPrefix) this.table = keyspace.database(database).keys.freeze(revision);
    else {
      const record = keyspace.database(database).recordAt(key, timeMs);
      if (record !== null) this.found.push({ type: 'put', database, key, value: stringIn(record) });
    }
  }

  /** The next keys, which may be none; null after the last ones. */
  read(): readonly WatchedChange[] | null {
    const { found, scope, timeMs } = this;
    this.found = [];
    const hasRead = this.table?.read(SLICE_BYTES, (memory, address) => {
      const key = memory.keyText(address);
      if (!key.startsWith(scope.text) || isDue(memory.expiresAtMs(address), timeMs)) return;
      const isString = !isCollection(memory.encoding(address));
      const value = isString ? memory.valueText(address, 0, memory.valueLength(address)) : null;
      found.push({ type: 'put', database: scope.database, key, value });
    });
    return hasRead === true || found.length > 0 ? found : null;
  }

  /** Until this is called or everything is read, replaced records stay in memory. */
  end(): void {
    this.table?.end();
  }
}
