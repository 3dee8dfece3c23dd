/** A store outside any node, which is brought to a revision by applying committed entries. */
import type { BinaryString } from '../../base/resp/reply.js';
import { EntryKind, type LogEntry } from '../../protocols/consensus/types.js';
import type { ChangeListener } from '../store/changes/change.js';
import { type RestoredMachine, SnapshotLoader } from '../store/codec/snapshot-loader.js';
import { isDue } from '../store/keyspace/key-record.js';
import { Keyspace } from '../store/keyspace/keyspace.js';
import { Store } from '../store/store.js';

/** No watcher reads the store's history of changes. */
const HISTORY_BYTES = 128 * 1024;

export class Machine {
  readonly store = new Store(HISTORY_BYTES);
  readonly keyspace: Keyspace;
  private listener: ChangeListener | null = null;
  private unsubscribe: (() => void) | null = null;

  /** Without a snapshot, it is empty and at revision 0. */
  constructor(restored: RestoredMachine = { keyspace: new Keyspace(), lastApplied: 0, timeMs: 0 }) {
    this.keyspace = restored.keyspace;
    this.store.replace(restored);
  }

  get revision(): number {
    return this.store.lastApplied;
  }

  get timeMs(): number {
    return this.store.timeMs;
  }

  /** An entry is applied much faster without a listener. */
  apply({ bytes, dataBytes, end, index, kind }: LogEntry, listener: ChangeListener | null = null): void {
    if (listener !== this.listener) {
      this.unsubscribe?.();
      this.unsubscribe = listener && this.store.changes.subscribe(listener);
      this.listener = listener;
    }
    if (kind === EntryKind.Command) this.store.apply(index, bytes, end - dataBytes, end);
    else this.store.advance(index);
  }

  copy(): Machine {
    const loader = new SnapshotLoader();
    for (const slice of this.store.snapshot('borrowed')) loader.add(slice);
    return new Machine(loader.finish());
  }

  /** The keys of a database that exist at `nowMs`, in no order. Apply no entry meanwhile. */
  *keysIn(database: number, nowMs: number): Iterable<BinaryString> {
    const { keys } = this.keyspace.database(database);
    if (keys.size === 0) return;
    for (const address of keys.inOrder(0)) {
      if (!isDue(keys.memory.expiresAtMs(address), nowMs)) yield keys.memory.keyText(address);
    }
  }
}
