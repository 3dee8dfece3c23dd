/** What to keep of the entries while a log is read from its segments. */
import { EntryList } from '../../../protocols/consensus/entry-list.js';
import type { LogEntry, Term } from '../../../protocols/consensus/types.js';

export interface KeptEntries {
  readonly count: number;
  /** Term of the entry at this place, counted from 0; null if there is no such entry. */
  termAt(place: number): Term | null;
  /** Drops the entries from `count` on. */
  cut(count: number): void;
  add(entries: readonly LogEntry[]): void;
}

/** Keeps whole entries, for a node that starts. */
export class WholeEntries implements KeptEntries {
  readonly entries = new EntryList();

  get count(): number {
    return this.entries.length;
  }

  termAt(place: number): Term | null {
    return this.entries.get(place)?.term ?? null;
  }

  cut(count: number): void {
    if (count < this.count) this.entries.truncate(count);
  }

  add(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.entries.push(entry);
  }
}

/** Keeps only the terms, as runs: enough to check a log of any length in little memory. */
export class EntryTerms implements KeptEntries {
  count = 0;
  /** Sorted by first place. */
  private readonly runs: { readonly start: number; readonly term: Term }[] = [];

  termAt(place: number): Term | null {
    if (place >= this.count) return null;
    return this.runs.findLast(({ start }) => start <= place)?.term ?? null;
  }

  cut(count: number): void {
    this.count = count;
    while ((this.runs.at(-1)?.start ?? -1) >= count) this.runs.pop();
  }

  add(entries: readonly LogEntry[]): void {
    for (const { term } of entries) {
      if (this.runs.at(-1)?.term !== term) this.runs.push({ start: this.count, term });
      this.count += 1;
    }
  }
}
