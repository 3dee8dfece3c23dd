/**
 * What a Raft group must keep through an _outage_: a power failure without syncs, or `recover`. Both may lose committed entries. So the
 * entries that are not promised leave the record of committed ones, and the other invariants then demand the rest.
 */
import { EntryKind, type LogIndex, type Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { LostStretch } from '../engine-checker.js';
import type { Committed } from './invariant.js';
import { keyOf, type Observation } from './observation.js';

export class GroupOutages {
  readonly lost: LostStretch[] = [];
  /** By `keyOf`. Every node syncs an entry that is no command, with all before it, before it acknowledges it. */
  private readonly entries = new Map<number, { readonly createdMs: number; readonly isSynced: boolean }>();
  private readonly committedMs = new Map<LogIndex, number>();
  /** The entries that were committed before a power failure, and that no node has committed since. */
  private readonly inDoubt = new Map<LogIndex, { readonly term: Term; readonly failedMs: number }>();

  constructor(
    private readonly committed: Map<LogIndex, Committed>,
    private readonly nowMs: () => number,
  ) {}

  stepped({ appended }: Observation): void {
    for (const { index, kind, term } of appended)
      if (!this.entries.has(keyOf(index, term)))
        this.entries.set(keyOf(index, term), {
          createdMs: this.nowMs(),
          isSynced: kind !== EntryKind.Command,
        });
  }

  /** Call it when an entry enters the record. After a power failure, the first one that differs shows what was lost. */
  noteCommitted(index: LogIndex, term: Term, core: RaftCore): void {
    const before = this.inDoubt.get(index);
    if (this.inDoubt.delete(index) && before?.term === term) return;
    if (before !== undefined) {
      this.lost.push({
        keptUntilMs: this.committedMs.get(index) ?? 0,
        lostFromMs: this.entries.get(keyOf(index - 1, core.termAt(index - 1) ?? 0))?.createdMs ?? 0,
        failedMs: before.failedMs,
      });
      this.inDoubt.clear();
    }
    this.committedMs.set(index, this.nowMs());
  }

  /** `syncedMs`: the nodes have had the time to sync all that was committed by then. */
  lostPower(syncedMs: number): void {
    const promised = this.newest(
      (index, { term }) =>
        this.entries.get(keyOf(index, term))?.isSynced === true ||
        (this.committedMs.get(index) ?? 0) <= syncedMs,
    );
    for (const [index, { term }] of this.committed)
      if (index > promised) this.inDoubt.set(index, { term, failedMs: this.nowMs() });
    this.forgetAfter(promised);
  }

  /**
   * Returns whether all committed entries are promised. One that was committed only together with an entry of a later term is not,
   * unless that is there too: a log without either may be more up to date (Raft, Figure 8).
   */
  recovering(intact: readonly RaftCore[]): boolean {
    const promised = this.newest(
      (index, { committedIn, term }) =>
        committedIn === term &&
        intact.some(
          (core) => index <= core.durableIndex && (index < core.firstLogIndex || core.termAt(index) === term),
        ),
    );
    const isWhole = promised === this.newest(() => true) && this.inDoubt.size === 0;
    this.inDoubt.clear();
    this.forgetAfter(promised);
    return isWhole;
  }

  private newest(isWanted: (index: LogIndex, entry: Committed) => boolean): LogIndex {
    let newest = 0;
    for (const [index, entry] of this.committed) if (index > newest && isWanted(index, entry)) newest = index;
    return newest;
  }

  private forgetAfter(promised: LogIndex): void {
    for (const index of this.committed.keys()) if (index > promised) this.committed.delete(index);
  }
}
