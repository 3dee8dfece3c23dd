/** What the nodes really had when they applied each entry. It shares no code with the past, which computes the same from files. */
import type { Moment } from '../../../../contracts/past/past.js';
import type { Change, Commit } from '../../../../server/store/changes/change.js';
import { RewindCommand } from '../../../../server/store/rewind/names.js';
import type { Store } from '../../../../server/store/store.js';
import type { Machine } from '../machine.js';
import { OWN_PREFIX, type State, stateIn } from './key-states.js';

/** Far less than an election, so no entry passes a restarted cluster unseen. */
const LOOK_MS = 20;

/** An entry that has changed some key. Its time is the clock of the store. */
export interface ModelEntry extends Moment {
  readonly changes: readonly Change[];
  /** The own keys afterwards; null if it has left them alone. */
  readonly state: State | null;
  /** The id of the rewind that it has carried out. */
  readonly rewind: string | null;
}

export class KeyModel {
  /** By revision, with holes. */
  private readonly entries: (ModelEntry | undefined)[] = [];
  private readonly stores = new WeakSet<Store>();
  private applied = 0;

  /** It must begin before any own key is written. */
  constructor(private readonly machine: Machine) {
    this.look();
  }

  /** Resolves once the model has all entries up to a committed one. */
  async reach(revision: number): Promise<void> {
    while (this.note() < revision)
      await new Promise<void>((resolve) => this.machine.queue.after(LOOK_MS, resolve));
  }

  entryAt(revision: number): ModelEntry | undefined {
    return this.entries[revision];
  }

  /** Those after `since`, up to `until`. */
  between(since: number, until = this.entries.length): readonly ModelEntry[] {
    return this.entries.slice(since + 1, until + 1).filter((entry) => entry !== undefined);
  }

  stateAt(revision: number): State {
    for (let at = revision; at > 0; at -= 1) {
      const state = this.entries[at]?.state;
      if (state) return state;
    }
    return new Map();
  }

  private look(): void {
    this.note();
    this.machine.queue.after(LOOK_MS, () => this.look());
  }

  /** Listens to the stores of new processes. Returns the newest revision that any store was seen to have. */
  private note(): number {
    for (const { raft } of this.machine.nodes) {
      if (raft === null) continue;
      const { store } = raft.engine;
      this.applied = Math.max(this.applied, store.lastApplied);
      if (this.stores.has(store)) continue;
      this.stores.add(store);
      store.changes.subscribe({ changed: (commit) => this.add(store, commit), missed: () => {} });
    }
    return this.applied;
  }

  private add(store: Store, { changes, revision }: Commit): void {
    if (this.entries[revision] !== undefined) return;
    const isOwn = changes.some((change) => !('key' in change) || change.key.startsWith(OWN_PREFIX));
    const causes = changes.map((change) => ('cause' in change ? change.cause?.arguments : undefined));
    const rewind = causes.find((words) => words?.[0] === RewindCommand.Commit)?.[1] ?? null;
    this.entries[revision] = {
      revision,
      timeMs: store.timeMs,
      changes,
      state: isOwn ? stateIn(store) : null,
      rewind,
    };
  }
}
