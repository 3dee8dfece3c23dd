/** Collects the parts that all groups append in a turn, and writes them as one entry, with one sync. */
import { ITEM_LENGTH_BYTES, writeItemLength } from '../../../base/bytes/runs.js';
import { EntryKind, LogEntry, type LogIndex } from '../../../protocols/consensus/types.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import type { Place } from './group-places.js';
import { encodeParts, type Part, partBytes } from './parts.js';

/** The shared log is not replicated, so all its entries have this term. */
export const SHARED_TERM = 1;
/** A larger entry gets no further part, so that its groups do not wait for each other's bytes. */
const ENTRY_BYTES_MAX = 1024 * 1024;

export class PartWriter {
  /** Of all parts since the log was opened. */
  appendedBytes = 0;
  private parts: Part[] = [];
  private waiting: (() => void)[] = [];
  private bytes = 0;

  /** `afterTurn` runs an action once the groups have done the work of this turn, or soon if there is none. */
  constructor(
    readonly wal: WriteAheadLog,
    /** The last entry that was passed to `wal`. */
    public lastIndex: LogIndex,
    private readonly afterTurn: (action: () => void) => void,
  ) {}

  /** Returns where the part will be. Calls `done` once it is durable. */
  add(part: Part, done: () => void): Omit<Place, 'firstIndex'> {
    if (this.bytes >= ENTRY_BYTES_MAX) this.flush();
    if (this.parts.length === 0) this.afterTurn(this.flush);
    const place = { sharedIndex: this.lastIndex + 1, offset: this.bytes };
    this.parts.push(part);
    this.waiting.push(done);
    this.bytes += partBytes(part);
    return place;
  }

  /** Resolves once these parts and all earlier ones are durable; never if the disk fails. */
  write(parts: readonly Part[]): Promise<void> {
    for (const part of parts) this.add(part, () => {});
    return new Promise((resolve) => this.whenDurable(resolve));
  }

  whenDurable(done: () => void): void {
    if (this.parts.length === 0) this.wal.append({ sequence: 0, hardState: null, entries: [] }, done);
    else this.waiting.push(done);
    this.flush();
  }

  readonly flush = (): void => {
    const { bytes, parts, waiting } = this;
    if (parts.length === 0) return;
    this.parts = [];
    this.waiting = [];
    this.bytes = 0;
    this.lastIndex += 1;
    this.appendedBytes += bytes;
    // The entry is framed from the start, so that the log need not copy it for that.
    const framed = encodeParts(parts, bytes, ITEM_LENGTH_BYTES);
    writeItemLength(framed, 0, bytes);
    const entry = new LogEntry(this.lastIndex, SHARED_TERM, EntryKind.Groups, framed, bytes);
    this.wal.append({ sequence: 0, hardState: null, entries: [entry] }, () => {
      for (const done of waiting) done();
    });
  };
}
