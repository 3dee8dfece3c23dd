/** Appends that are waiting to be written; they are merged into one batch. */
import type { HardState, LogEntry } from '../../../protocols/consensus/types.js';
import type { LogPosition } from './log-checks.js';

export interface Append {
  readonly hardState: HardState | null;
  readonly reset: LogPosition | null;
  readonly entries: readonly LogEntry[];
  readonly runsBytes: number;
  readonly done: () => void;
}

/** Several appends, merged into one batch. */
export interface MergedAppends {
  readonly hardState: HardState | null;
  readonly reset: LogPosition | null;
  readonly entries: readonly LogEntry[];
  readonly runsBytes: number;
  readonly appends: readonly Append[];
}

export class AppendQueue {
  private waiting: Append[] = [];

  get isEmpty(): boolean {
    return this.waiting.length === 0;
  }

  push(append: Append): void {
    this.waiting.push(append);
  }

  clear(): void {
    this.waiting = [];
  }

  /** Takes at least one append, and more up to `bytesMax`. A reset always starts a new batch. */
  take(bytesMax: number): MergedAppends {
    let count = 0;
    let runsBytes = 0;
    for (const append of this.waiting) {
      const bytes = runsBytes + append.runsBytes;
      if (count > 0 && (bytes > bytesMax || append.reset !== null)) break;
      runsBytes = bytes;
      count += 1;
    }
    return merge(this.waiting.splice(0, count), runsBytes);
  }
}

/**
 * `runsBytes` may exceed the size of the runs, because runs are joined, and entries replaced within the batch are left out.
 */
function merge(appends: readonly Append[], runsBytes: number): MergedAppends {
  const [only] = appends;
  if (only !== undefined && appends.length === 1) {
    const { hardState, reset, entries } = only;
    return { hardState, reset, entries, runsBytes, appends };
  }
  let hardState: HardState | null = null;
  const entries: LogEntry[] = [];
  for (const append of appends) {
    hardState = append.hardState ?? hardState;
    replaceFrom(entries, append.entries);
  }
  return { hardState, reset: appends[0]?.reset ?? null, entries, runsBytes, appends };
}

function replaceFrom(entries: LogEntry[], next: readonly LogEntry[]): void {
  const first = entries[0];
  const nextFirst = next[0];
  if (first !== undefined && nextFirst !== undefined) {
    entries.length = Math.min(entries.length, Math.max(nextFirst.index - first.index, 0));
  }
  for (const entry of next) entries.push(entry);
}
