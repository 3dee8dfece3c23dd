/** Cuts the log into AppendEntries messages for one turn. Followers at the same index share arrays. */
import type { LogEntry, LogIndex } from '../../consensus/types.js';
import type { RaftLog } from './log.js';

/** An upper estimate of the bytes that frame an entry in a message, in addition to its data. */
const ENTRY_OVERHEAD_BYTES = 32;

export interface EntryBatch {
  readonly from: LogIndex;
  readonly entries: readonly LogEntry[];
  readonly bytes: number;
}

export class EntryBatches {
  /** There are a few at most, and in most turns none, so a list is cheaper than a map. */
  private readonly cut: EntryBatch[] = [];

  constructor(
    private readonly log: RaftLog,
    private readonly bytesMax: number,
  ) {}

  /** The entries starting at `from`, up to the size limit of a message, but at least one if there is any. */
  at(from: LogIndex): EntryBatch {
    for (const known of this.cut) if (known.from === from) return known;
    const batch = this.cutAt(from);
    this.cut.push(batch);
    return batch;
  }

  private cutAt(from: LogIndex): EntryBatch {
    let end = from - 1;
    let bytes = 0;
    for (;;) {
      const entry = this.log.at(end + 1);
      if (entry === null) break;
      const size = entry.dataBytes + ENTRY_OVERHEAD_BYTES;
      if (end >= from && bytes + size > this.bytesMax) break;
      bytes += size;
      end += 1;
    }
    return { from, entries: this.log.slice(from, end), bytes };
  }
}
