/** The log in memory while it is read from its segments. */
import type { HardState, LogEntry, LogIndex, Term } from '../../../protocols/consensus/types.js';
import type { Batch } from './batch.js';
import type { KeptEntries } from './kept-entries.js';
import { entriesViolation, hardStateViolation, type LogPosition } from './log-checks.js';
import type { SegmentHeader } from './segment-header.js';

export class LogImage {
  hardState: HardState;
  end: LogPosition;
  /** Sequence of the next batch. */
  batchSequence: number;
  /** The last entry before those kept; null if unknown. */
  private before: LogPosition | null;

  /**
   * Starts from the state recorded in the oldest segment's header. `entries` starts empty and is filled with
   * the consecutive entries up to `end`, without those of deleted segments.
   */
  constructor(
    header: SegmentHeader,
    private readonly entries: KeptEntries,
  ) {
    this.hardState = header.hardState;
    this.end = header.previous;
    this.before = header.previous;
    this.batchSequence = header.firstBatchSequence;
  }

  /** The first kept entry, or the next one if no entry is kept. */
  get firstIndex(): LogIndex {
    return this.end.index - this.entries.count + 1;
  }

  /** Term of a kept entry or of the last one before; null for any other. */
  termAt(index: LogIndex): Term | null {
    if (index === this.before?.index) return this.before.term;
    return this.entries.termAt(index - this.firstIndex);
  }

  /** Applies a batch, or returns why it cannot be part of this log. */
  apply(batch: Batch): string | null {
    if (batch.sequence !== this.batchSequence) {
      return `expected batch ${this.batchSequence}, found batch ${batch.sequence}`;
    }
    this.batchSequence += 1;
    if (batch.reset !== null) {
      this.entries.cut(0);
      this.end = batch.reset;
      this.before = batch.reset;
    }
    const previous = this.hardState;
    this.hardState = batch.hardState ?? previous;
    return hardStateViolation(previous, this.hardState) ?? this.applyEntries(batch.entries);
  }

  private applyEntries(entries: readonly LogEntry[]): string | null {
    const first = entries[0];
    const last = entries.at(-1);
    if (first === undefined || last === undefined) return null;
    const violation = entriesViolation(this.end, entries, this.termAt(first.index - 1));
    if (violation !== null) return violation;
    if (first.index < this.firstIndex) this.before = null;
    this.entries.cut(Math.max(first.index - this.firstIndex, 0));
    this.entries.add(entries);
    this.end = { index: last.index, term: last.term };
    return null;
  }
}
