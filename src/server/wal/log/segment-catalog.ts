/** Tracks which entries each segment holds, so a segment is deleted only when none of them are needed. */
import type { LogEntry, LogIndex } from '../../../protocols/consensus/types.js';

export interface SegmentPlace {
  readonly sequence: number;
  readonly path: string;
}

interface Holding extends SegmentPlace {
  /** The last entry in the segment that was not replaced later; 0 if there is no such entry. */
  lastIndex: LogIndex;
}

export class SegmentCatalog {
  /** Oldest first; the last one is the active segment. */
  private readonly holdings: Holding[] = [];

  begin(place: SegmentPlace): void {
    this.holdings.push({ ...place, lastIndex: 0 });
  }

  /** Whether a segment is not released. */
  keeps(sequence: number): boolean {
    return this.holdings.some((holding) => holding.sequence === sequence);
  }

  /** Records a batch in the newest segment. */
  hold(reset: boolean, entries: readonly LogEntry[]): void {
    const first = entries[0];
    const lastKept = reset ? 0 : first === undefined ? Number.POSITIVE_INFINITY : first.index - 1;
    for (const holding of this.holdings) holding.lastIndex = Math.min(holding.lastIndex, lastKept);
    const newest = this.holdings.at(-1);
    const last = entries.at(-1);
    if (newest !== undefined && last !== undefined) newest.lastIndex = last.index;
  }

  /** The segment that has an entry, and its last entry that was not replaced later. */
  holderOf(index: LogIndex): Readonly<Holding> | null {
    return this.holdings.find(({ lastIndex }) => lastIndex >= index) ?? null;
  }

  /**
   * Removes and returns the segments, oldest first, that hold nothing beyond `index`. Keeps the newest: its
   * header and batches hold the hard state.
   */
  release(index: LogIndex): SegmentPlace[] {
    const firstKept = this.holdings.findIndex((holding) => holding.lastIndex > index);
    const count = firstKept === -1 ? this.holdings.length - 1 : Math.min(firstKept, this.holdings.length - 1);
    return this.holdings.splice(0, Math.max(count, 0));
  }
}
