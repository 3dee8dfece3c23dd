/**
 * The log: the index and term at which the discarded prefix ends, followed by the entries. Only the newest
 * entries are in memory; earlier ones are read back from the disk, which is rare. No operation takes time
 * proportional to the length of the log, because terms are stored as runs.
 */
import { EntryList } from '../../consensus/entry-list.js';
import { InvariantError, invariant } from '../../consensus/invariant.js';
import { EntryKind, type LogEntry, type LogIndex, type Term, type TermRun } from '../../consensus/types.js';

interface OpenTermRun extends TermRun {
  firstIndex: LogIndex;
}

/** Reads durable entries, both inclusive. */
export type ReadEntries = (from: LogIndex, to: LogIndex) => readonly LogEntry[];

export class RaftLog {
  /** The entries in memory. */
  private kept = new EntryList();
  /** The last entry before them. */
  private keptAfter: LogIndex;
  private runs: OpenTermRun[] = [];

  /** The entry at `baseIndex` and everything before it are in a snapshot. Both are 0 for a complete log. */
  constructor(
    private base: LogIndex,
    private termAtBase: Term,
    /** For entries that are no longer in memory. */
    private readonly readEntries: ReadEntries = () => [],
  ) {
    this.keptAfter = base;
  }

  get baseIndex(): LogIndex {
    return this.base;
  }

  get lastIndex(): LogIndex {
    return this.keptAfter + this.kept.length;
  }

  get lastTerm(): Term {
    const { runs } = this;
    return runs.length === 0 ? this.termAtBase : (runs[runs.length - 1] as OpenTermRun).term;
  }

  /** Null if the log does not have the entry: it is past the end, or a snapshot replaced it. */
  termAt(index: LogIndex): Term | null {
    if (index === this.base) return this.termAtBase;
    if (index < this.base || index > this.lastIndex) return null;
    for (let run = this.runs.length - 1; run >= 0; run -= 1) {
      const { firstIndex, term } = this.runs[run] as OpenTermRun;
      if (firstIndex <= index) return term;
    }
    return null;
  }

  at(index: LogIndex): LogEntry | null {
    if (index <= this.keptAfter && index > this.base) return this.readEntries(index, index)[0] ?? null;
    return this.kept.get(index - this.keptAfter - 1);
  }

  /** The newest `count` runs of entries with the same term, oldest first. */
  termRuns(count: number): readonly TermRun[] {
    return this.runs.slice(-count).map((run) => ({ ...run }));
  }

  /** Entries `from` to `to`, both inclusive, as far as the log has them. */
  slice(from: LogIndex, to: LogIndex): readonly LogEntry[] {
    const start = Math.max(from, this.base + 1);
    const end = Math.min(to, this.lastIndex);
    if (start > end) return [];
    if (start > this.keptAfter) return this.kept.slice(start - this.keptAfter - 1, end - this.keptAfter);
    const older = this.readEntries(start, Math.min(end, this.keptAfter));
    return end <= this.keptAfter ? older : [...older, ...this.kept.slice(0, end - this.keptAfter)];
  }

  append(entry: LogEntry): void {
    const { lastIndex } = this;
    // Not `invariant`, whose message would cost a closure for each entry.
    if (entry.index !== lastIndex + 1)
      throw new InvariantError(`entry ${entry.index} does not follow ${lastIndex}`);
    this.noteTerm(entry);
    this.kept.push(entry);
  }

  /**
   * Fills an empty log with `entries`, which must follow its base, without an object for each. Returns those that are
   * configurations.
   */
  adopt(entries: EntryList): readonly LogEntry[] {
    const configurations: LogEntry[] = [];
    for (const entry of entries.termStartsAndConfigurations()) {
      this.noteTerm(entry);
      if (entry.kind === EntryKind.Configuration) configurations.push(entry);
    }
    this.kept = entries.copy();
    return configurations;
  }

  /** Removes the entry at `index` and everything after it. Returns how many entries were removed. */
  truncateFrom(index: LogIndex): number {
    const { keptAfter } = this;
    invariant(
      index > keptAfter,
      () => `cannot truncate the log at ${index}: the entries up to ${keptAfter} are final`,
    );
    const removed = Math.max(0, this.lastIndex - index + 1);
    this.kept.truncate(this.kept.length - removed);
    while ((this.runs.at(-1)?.firstIndex ?? 0) >= index) this.runs.pop();
    return removed;
  }

  /** Drops the entries up to and including `index`, which must be in the log. */
  dropPrefix(index: LogIndex): void {
    if (index <= this.base) return;
    const term = this.termAt(index);
    invariant(term !== null, () => `cannot drop entries up to ${index}: the log ends at ${this.lastIndex}`);
    if (index > this.keptAfter) this.release(index - this.keptAfter);
    this.base = index;
    this.termAtBase = term;
    this.dropRuns();
  }

  /** Replaces the whole log with a snapshot that ends at (`index`, `term`). */
  reset(index: LogIndex, term: Term): void {
    this.kept = new EntryList();
    this.keptAfter = index;
    this.runs = [];
    this.base = index;
    this.termAtBase = term;
  }

  /**
   * Releases the memory of the oldest entries, so that the others have about `bytesMax` bytes of data. Entries after
   * `last` stay; the others must be durable, committed and applied.
   */
  releaseMemory(last: LogIndex, bytesMax: number): void {
    this.release(this.kept.countBeyond(bytesMax, last - this.keptAfter));
  }

  /**
   * The largest index up to `index` whose term is at most `term`. This is where two logs may still agree,
   * given that the other log has `term` at `index`. An index before this log is returned unchanged.
   */
  agreementAt(index: LogIndex, term: Term): LogIndex {
    let end = Math.min(index, this.lastIndex);
    for (let run = this.runs.length - 1; run >= 0 && end > this.base; run -= 1) {
      const { firstIndex, term: runTerm } = this.runs[run] as OpenTermRun;
      if (firstIndex > end) continue;
      if (runTerm <= term) return end;
      end = firstIndex - 1;
    }
    return end === this.base && this.termAtBase > term ? Math.max(0, end - 1) : end;
  }

  private noteTerm({ index, term }: LogEntry): void {
    const { lastTerm, runs } = this;
    if (term < lastTerm) throw new InvariantError(`term ${term} at ${index} is below ${lastTerm}`);
    if (runs.length === 0 || term !== lastTerm) runs.push({ term, firstIndex: index });
  }

  private release(count: number): void {
    if (count === 0) return;
    this.kept.dropFirst(count);
    this.keptAfter += count;
  }

  private dropRuns(): void {
    const first = this.base + 1;
    let gone = 0;
    while (gone + 1 < this.runs.length && (this.runs[gone + 1] as OpenTermRun).firstIndex <= first) gone += 1;
    if (gone > 0) this.runs.splice(0, gone);
    const run = this.runs[0];
    if (run === undefined) return;
    if (this.lastIndex === this.base) this.runs = [];
    else if (run.firstIndex < first) run.firstIndex = first;
  }
}
