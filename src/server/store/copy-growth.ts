/**
 * How much commands such as COPY and ZUNIONSTORE may add while they are in the log but not applied. Without a bound, each would make the
 * next write wait for its commit.
 *
 * Their results have only elements of the keys that they name, and each at most as often as one of those keys. An element of such a key is
 * in the store already, or comes from the arguments of an entry that is not applied, or from an earlier such result. So no result is larger
 * than all those keys and arguments together. Any other command that may move data between keys ends this argument, and the bound with it.
 */
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { choosesKeys, coversDatabases, keysOf } from '../../base/resp/catalog/command-keys.js';
import { EntryKind, type LogIndex } from '../../protocols/consensus/types.js';
import { openCommand } from './codec/command-codec.js';
import type { SingleCommand } from './command.js';
import { EFFECTS_MARK } from './commands/internal-commands.js';
import type { LeaderLog } from './commands/scripts/speculation.js';
import { estimateGrowth, singlesOf } from './growth.js';
import { DATABASE_COUNT } from './keyspace/keyspace.js';
import type { Store } from './store.js';

/** A digit takes 2 bytes in a set, and 26 in a sorted set, whose pages also have spare room. */
const MEMORY_PER_SOURCE_BYTE = 20;
/** Beyond these, waiting until the entries are applied is cheaper than decoding them. */
const READ_ENTRIES_MAX = 512;
const READ_BYTES_MAX = 256 * 1024;

/** It serves one term of a leader, whose log only grows. */
export class CopyGrowth {
  /** The memory of all elements that the entries up to `readIndex` may copy, if they are not applied. */
  private sourceBytes = 0;
  private readIndex: LogIndex = 0;

  constructor(
    private readonly log: LeaderLog,
    private readonly store: Pick<Store, 'bytesOf' | 'lastApplied'>,
  ) {}

  /** Like `estimateGrowth`, for the last entry of the log. */
  estimate(payload: Uint8Array): number {
    const bytes = estimateGrowth(payload);
    if (Number.isFinite(bytes)) return bytes;
    this.readLog();
    return estimateGrowth(payload, MEMORY_PER_SOURCE_BYTE * this.sourceBytes);
  }

  private readLog(): void {
    const { lastLogIndex } = this.log;
    const { lastApplied } = this.store;
    if (lastApplied >= this.readIndex) this.sourceBytes = 0;
    const first = Math.max(this.readIndex, lastApplied) + 1;
    this.readIndex = lastLogIndex;
    this.sourceBytes += this.sourceBytesIn(first, lastLogIndex);
  }

  private sourceBytesIn(first: LogIndex, last: LogIndex): number {
    if (last - first >= READ_ENTRIES_MAX) return Number.POSITIVE_INFINITY;
    const entries = this.log.entries(first, last);
    if (entries.reduce((sum, { dataBytes }) => sum + dataBytes, 0) > READ_BYTES_MAX)
      return Number.POSITIVE_INFINITY;
    let bytes = 0;
    for (const { data, kind } of entries) {
      if (kind !== EntryKind.Command) continue;
      bytes += estimateGrowth(data, 0);
      for (const command of singlesOf(openCommand(data).command)) bytes += this.storedSourceBytes(command);
    }
    return bytes;
  }

  private storedSourceBytes({ arguments: words, database }: SingleCommand): number {
    const [name = ''] = words;
    if (name === EFFECTS_MARK) return 0;
    const description = describedCommand(name);
    if (description === undefined || database >= DATABASE_COUNT) return Number.POSITIVE_INFINITY;
    if (description.kind !== 'write') return 0;
    if (description.growth?.(words) === Number.POSITIVE_INFINITY)
      return keysOf(description, words).reduce((sum, key) => sum + this.store.bytesOf(database, key), 0);
    return choosesKeys(description) || coversDatabases(description) ? Number.POSITIVE_INFINITY : 0;
  }
}
