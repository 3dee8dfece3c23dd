/**
 * Applies committed entries in slices. A node that restarts with a long log commits all of it at once, and a single
 * entry may change very many keys. Applied in one go, they would delay heartbeats until the other nodes elect a new
 * leader.
 */
import type { LogEntry } from '../../../protocols/consensus/types.js';
import { isQuickWrite } from '../../store/long-commands.js';
import type { Host } from '../host.js';

/** How long a node applies entries in one turn. */
export const APPLY_MS = 10;
/** Reading the clock is not free, so up to this many quick entries share one reading. */
const QUICK_ENTRIES_MAX = 16;

export class Applier {
  /** How long all slices have taken. */
  busyMs = 0;
  private entries: readonly LogEntry[] = [];
  private position = 0;
  /** When to stop in this turn; null if nothing was applied in it. */
  private deadlineMs: number | null = null;

  constructor(
    private readonly host: Pick<Host, 'nowMs'>,
    /** `apply` returns false if it must be called again to continue with the same entry. */
    private readonly machine: { apply(entry: LogEntry): boolean },
    /** How long it may apply entries in this turn. */
    private readonly budgetMs: () => number = () => APPLY_MS,
  ) {}

  get isDone(): boolean {
    return this.position === this.entries.length;
  }

  add(entries: readonly LogEntry[]): void {
    this.entries = this.isDone ? entries : [...this.entries.slice(this.position), ...entries];
    this.position = 0;
  }

  /** A turn begins: there is time to apply entries. */
  beginTurn(): void {
    this.deadlineMs = null;
  }

  /** Applies pending entries for as long as this turn may take, and returns them. */
  applySlice(): readonly LogEntry[] {
    const from = this.position;
    const startedMs = this.host.nowMs();
    const deadlineMs = this.deadlineMs ?? startedMs + this.budgetMs();
    this.deadlineMs = deadlineMs;
    if (startedMs >= deadlineMs) return [];
    for (let entry = this.entries[from]; entry !== undefined; entry = this.entries[this.position]) {
      const isApplied = this.machine.apply(entry);
      if (isApplied) this.position += 1;
      // The size of an entry does not tell how long it takes: a few bytes can ask for the digest of a huge value.
      const wasQuick = isApplied && isQuickWrite(entry.bytes, entry.end - entry.dataBytes, entry.end);
      if ((!wasQuick || this.position % QUICK_ENTRIES_MAX === 0) && this.host.nowMs() >= deadlineMs) break;
    }
    this.busyMs += this.host.nowMs() - startedMs;
    return from === 0 && this.isDone ? this.entries : this.entries.slice(from, this.position);
  }

  /** Drops pending entries, because a snapshot that includes them has replaced the machine. */
  clear(): void {
    this.entries = [];
    this.position = 0;
  }
}
