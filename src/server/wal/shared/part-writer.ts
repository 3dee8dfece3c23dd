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

/** The entries of a shared log that wait for the disk, although it is synced in the background. */
export class SharedBarriers {
  private readonly entries = new WeakSet<LogEntry>();

  constructor(private readonly isBarrier: (entry: LogEntry) => boolean) {}

  readonly has = (entry: LogEntry): boolean => this.entries.has(entry);

  /** `isAwaited`: someone relies on it to be durable, whatever its parts are. */
  judge(entry: LogEntry, parts: readonly Part[], isAwaited: boolean): void {
    if (isAwaited || parts.some((part) => this.mustSync(part))) this.entries.add(entry);
  }

  /** A part without entries creates, drops or resets a group, or asks for nothing but durability. */
  private mustSync({ entries, hardState }: Part): boolean {
    return hardState !== null || entries.length === 0 || entries.some(this.isBarrier);
  }
}

export class PartWriter {
  /** Of all parts since the log was opened. */
  appendedBytes = 0;
  private parts: Part[] = [];
  private waiting: (() => void)[] = [];
  private bytes = 0;
  private isAwaited = false;

  /** `afterTurn` runs an action once the groups have done the work of this turn, or soon if there is none. */
  constructor(
    readonly wal: WriteAheadLog,
    /** The last entry that was passed to `wal`. */
    public lastIndex: LogIndex,
    private readonly afterTurn: (action: () => void) => void,
    /** Left out: every entry is synced. */
    private readonly barriers?: SharedBarriers,
  ) {}

  /** Returns where the part will be. Calls `done` once it is durable, or only written if it needs no sync. */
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
    else {
      this.waiting.push(done);
      this.isAwaited = true;
    }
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
    this.barriers?.judge(entry, parts, this.isAwaited);
    this.isAwaited = false;
    this.wal.append({ sequence: 0, hardState: null, entries: [entry] }, () => {
      for (const done of waiting) done();
    });
  };
}
