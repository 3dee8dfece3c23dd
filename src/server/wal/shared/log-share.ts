/** One group's part of the shared log. */
import type { Persist } from '../../../protocols/consensus/effects.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { GroupId, LogEntry, LogIndex } from '../../../protocols/consensus/types.js';
import type { GroupLog } from '../group-log.js';
import { assertAfterSnapshot, type LogPosition, type LogState, stateAfter } from '../log/log-checks.js';
import type { GroupPlaces, Place } from './group-places.js';
import type { PartWriter } from './part-writer.js';
import { decodePart, emptyPart, type Part } from './parts.js';

export class LogShare implements GroupLog {
  /** The entries up to here are given up. */
  releasedIndex: LogIndex = 0;
  private unfinishedParts = 0;
  private isClosed = false;
  /**
   * A leader reads entry by entry for a follower that lags behind, and one part may have thousands of them. Decoding the part for
   * each would block the node for seconds.
   */
  private lastRead: { readonly place: Place; readonly entries: readonly LogEntry[] } | null = null;

  constructor(
    private readonly group: GroupId,
    private readonly writer: PartWriter,
    /** Once all appends are durable. */
    public state: LogState,
    readonly places: GroupPlaces,
  ) {}

  append({ entries, hardState }: Persist, done: () => void): void {
    this.add({ group: this.group, action: 'append', hardState, reset: null, entries }, done);
  }

  reset({ index, term }: LogPosition, done: () => void): void {
    this.lastRead = null;
    this.add({ ...emptyPart(this.group, 'reset'), reset: { index, term } }, done);
    this.releasedIndex = index;
  }

  truncatePrefix(index: LogIndex): void {
    invariant(this.isClosed || index <= this.state.end.index, 'the log is truncated beyond its end');
    this.releasedIndex = Math.max(this.releasedIndex, index);
    this.places.release(index);
    this.lastRead = null;
  }

  /** The segments belong to all groups, so their owner begins a new one. */
  beginSegment(done: () => void): void {
    this.writer.whenDurable(done);
  }

  get bytes(): number {
    return this.writer.wal.bytes;
  }

  read(from: LogIndex, to: LogIndex): readonly LogEntry[] {
    const entries: LogEntry[] = [];
    for (let next = from; next <= to; next = from + entries.length) {
      const place = this.places.find(next);
      const stored = place === null ? [] : this.entriesAt(place);
      const firstIndex = stored[0]?.index;
      if (place === null || firstIndex === undefined)
        throw new Error(`Entry ${next} of group ${this.group} is not in the log.`);
      const end = Math.min(to, place.lastIndex) + 1;
      for (const entry of stored.slice(next - firstIndex, end - firstIndex)) entries.push(entry);
    }
    return entries;
  }

  /** All entries of a part, also those that later parts have replaced. */
  private entriesAt(place: Place): readonly LogEntry[] {
    const { offset, sharedIndex } = place;
    if (this.lastRead?.place.sharedIndex !== sharedIndex || this.lastRead.place.offset !== offset) {
      const [shared] = this.writer.wal.read(sharedIndex, sharedIndex);
      this.lastRead = { place, entries: shared === undefined ? [] : decodePart(shared.data, offset).entries };
    }
    return this.lastRead.entries;
  }

  get isShortOfRoom(): boolean {
    return this.writer.wal.isShortOfRoom;
  }

  checkDisk(): void {
    this.writer.wal.checkDisk();
  }

  /**
   * Later appends are dropped. Those before it are durable once the shared log is closed, but the group is not told: its files may
   * be gone by then.
   */
  close(): Promise<void> {
    this.isClosed = true;
    return Promise.resolve();
  }

  /**
   * Appends again the entries that the group still needs, if they begin at or before `sharedIndex`. A group without a majority can
   * take no snapshot of them, and would keep all later segments alive.
   */
  carryPast(sharedIndex: LogIndex): void {
    const { oldest } = this.places;
    if (oldest === null || oldest.sharedIndex > sharedIndex || this.unfinishedParts > 0 || this.isClosed)
      return;
    const entries = this.read(Math.max(oldest.firstIndex, this.releasedIndex + 1), this.state.end.index);
    // The old places stay in use until the new one can be read, and only if nothing has replaced entries by then.
    const { state } = this;
    const part = { ...emptyPart(this.group, 'append'), entries };
    const place = this.writer.add(part, () => {
      if (this.state !== state || this.places.oldest === null) return;
      this.places.clear();
      this.places.add({ ...place, firstIndex: entries[0]?.index ?? 0 }, state.end.index);
    });
  }

  private add(part: Part, done: () => void): void {
    if (this.isClosed) return;
    assertAfterSnapshot(this.releasedIndex, part.reset, part.entries);
    this.state = stateAfter(this.state, part);
    this.unfinishedParts += 1;
    const { offset, sharedIndex } = this.writer.add(part, () => {
      this.unfinishedParts -= 1;
      if (!this.isClosed) done();
    });
    if (part.reset !== null) this.places.clear();
    const first = part.entries[0];
    if (first !== undefined)
      this.places.add({ firstIndex: first.index, sharedIndex, offset }, this.state.end.index);
  }
}
