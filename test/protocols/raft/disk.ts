/** The disk of a test node. Completed writes survive a crash; pending ones may be lost. */
import type { Persist } from '../../../src/protocols/consensus/effects.js';
import type {
  Configuration,
  HardState,
  LogEntry,
  SnapshotMetadata,
} from '../../../src/protocols/consensus/types.js';
import type { RecoveredState } from '../../../src/protocols/raft/options.js';

export interface StoredSnapshot {
  readonly metadata: SnapshotMetadata;
  readonly bytes: Uint8Array;
}

export class Disk {
  hardState: HardState = { currentTerm: 0, votedFor: null };
  snapshot: StoredSnapshot | null = null;
  readonly entries = new Map<number, LogEntry>();
  /** Writes that are pending. */
  waiting: Persist[] = [];
  /** The data loss that the node is started with. */
  lost: RecoveredState['lost'] = null;
  private lastIndex = 0;

  /** Completes the oldest pending write and returns its sequence number. */
  writeOne(): number | null {
    const persist = this.waiting.shift();
    if (persist === undefined) return null;
    this.write(persist);
    return persist.sequence;
  }

  /** Simulates a power failure. The first `written` pending writes complete, but the node is not notified. */
  crash(written: number): void {
    for (const persist of this.waiting.slice(0, written)) this.write(persist);
    this.waiting = [];
  }

  /** Deletes everything, as if the disk had been replaced. */
  wipe(): void {
    this.hardState = { currentTerm: 0, votedFor: null };
    this.snapshot = null;
    this.entries.clear();
    this.waiting = [];
    this.lastIndex = 0;
  }

  /** Loses the last `count` entries and, optionally, restores an older hard state. */
  loseTail(count: number, lost: 'torn' | 'tail' = 'tail', hardState = this.hardState): void {
    for (let place = 0; place < count; place += 1) this.entries.delete(this.lastIndex - place);
    this.lastIndex -= count;
    this.hardState = hardState;
    this.lost = lost;
  }

  /** Whether the disk has the entry, or a snapshot that includes it. */
  has(index: number, term: number): boolean {
    if (this.snapshot !== null && this.snapshot.metadata.index >= index) return true;
    return this.entries.get(index)?.term === term;
  }

  recover(bootstrap: Configuration): RecoveredState {
    const base = this.snapshot?.metadata.index ?? 0;
    const entries: LogEntry[] = [];
    const first = this.entries.has(base) ? base : base + 1;
    for (let index = first; ; index += 1) {
      const entry = this.entries.get(index);
      if (entry === undefined) break;
      entries.push(entry);
    }
    const { hardState, lost } = this;
    return { hardState, snapshot: this.snapshot?.metadata ?? null, entries, lost, bootstrap };
  }

  read(from: number, to: number): LogEntry[] {
    return Array.from({ length: to - from + 1 }, (_, at) => {
      const entry = this.entries.get(from + at);
      if (entry === undefined) throw new Error(`entry ${from + at} is not on disk`);
      return entry;
    });
  }

  private write(persist: Persist): void {
    if (persist.hardState !== null) this.hardState = persist.hardState;
    const first = persist.entries[0];
    if (first === undefined) return;
    for (let index = first.index; index <= this.lastIndex; index += 1) this.entries.delete(index);
    for (const entry of persist.entries) this.entries.set(entry.index, entry);
    this.lastIndex = persist.entries.at(-1)?.index ?? this.lastIndex;
  }
}
