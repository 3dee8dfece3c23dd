/**
 * Finds the keys at a revision: a snapshot, and the entries from there on. Snapshots and committed entries are the same on all
 * nodes, so it takes each from whichever node has it. The past therefore reaches as far as on the best node, and survives damage on one.
 *
 * A log does not say which of its entries are committed, so a node has reported its commit index and its term. A log whose last entry is of
 * that term or a later one matches the log of a leader that had all those committed entries (Log Matching and Leader Completeness,
 * dissertation, figure 3.2). Only such a log is used, and only up to the commit index.
 */
import { formatNumber, megabytes } from '../../base/text/count.js';
import type { Moment, Point } from '../../contracts/past/past.js';
import type { PastRefusal, PastSource } from '../../contracts/past/service.js';
import type { LogEntry } from '../../protocols/consensus/types.js';
import { EntryTimes } from './entry-times.js';
import type { PastHost } from './host.js';
import { Machine } from './machine.js';
import {
  damageOf,
  type LogTail,
  listSnapshots,
  loadSnapshot,
  readClockNotes,
  readLogAfter,
  type SnapshotFile,
} from './node-files.js';

const ENTRIES_BETWEEN_PAUSES = 2048;
/** A node may report a commit just before it writes the entry. */
const BEHIND_RETRY_MS = 50;
const BEHIND_RETRIES_MAX = 40;
/** Where the past begins until a node drops its first entries. */
const EMPTY: SnapshotFile = { revision: 0, path: '' };

export class RefusedError extends Error {
  constructor(readonly refusal: PastRefusal) {
    super(refusal.kind);
  }
}

export class Timeline {
  private source: PastSource = { folders: [], commitIndex: 0, term: 0 };
  private log: LogTail | null = null;
  /** The machines of the last answer, from which later ones may start. */
  private kept: readonly Machine[] = [];
  /** The first damage that the search for the present answer has met. */
  private damage: string | null = null;

  constructor(private readonly host: PastHost) {}

  get newest(): number {
    return this.source.commitIndex;
  }

  locate(source: PastSource): void {
    if (source.commitIndex !== this.newest) this.log = null;
    this.source = source;
  }

  /** A time means the last entry that is not later. Throws `RefusedError`. */
  async revisionOf(point: Point = { revision: this.newest }): Promise<number> {
    this.damage = null;
    const revision = 'revision' in point ? point.revision : await this.revisionAt(point.timeMs);
    if (revision > this.newest) throw new RefusedError({ kind: 'too new', newest: this.newest });
    if (revision < this.floor) throw await this.tooOld();
    return revision;
  }

  /** Gives revisions that were just replayed the times of the machine's clock, by which a user can name them. */
  async byMachineClock<Found extends Moment>(found: readonly Found[]): Promise<readonly Found[]> {
    const { log } = this;
    const times = await this.entryTimes();
    return found.map((one) => ({ ...one, timeMs: (log && times.at(log, one.revision)) ?? one.timeMs }));
  }

  /** Cheaper than reaching the revision, because it does not look into the snapshot. Throws `RefusedError`. */
  async requireReach(revision: number): Promise<void> {
    const start = (await this.snapshots()).findLast((snapshot) => snapshot.revision <= revision) ?? EMPTY;
    if ((await this.logAfter(start.revision)) === null) throw await this.tooOld();
  }

  /** The earlier revision from which `revision` is reached soonest; itself if the log does not go back to any. */
  async startFor(revision: number): Promise<number> {
    const starts = [...this.kept, ...(await this.snapshots())].map((start) => start.revision);
    const start = Math.max(this.floor, ...starts.filter((one) => one < revision));
    return (await this.logAfter(start)) === null ? revision : start;
  }

  /** The machine at the oldest revision that is within reach. It is after the present if the nodes have dropped that meanwhile. */
  async oldest(): Promise<Machine> {
    const machine = await this.findOldest();
    if (machine !== null) return machine;
    const reason = this.damage ?? 'no node has written all committed entries to its log';
    throw new RefusedError({ kind: 'damaged', reason, oldest: null });
  }

  /** One machine for each of the ascending revisions. They stay valid until the next call. Throws `RefusedError`. */
  async machinesAt<const Revisions extends readonly number[]>(
    ...revisions: Revisions
  ): Promise<{ readonly [Place in keyof Revisions]: Machine }> {
    const spare = new Set(this.kept);
    const machines: Machine[] = [];
    this.kept = [];
    for (const revision of revisions) {
      const previous = machines.at(-1);
      const machine =
        previous?.revision === revision ? previous : await this.reach(revision, spare, previous);
      if (machine === null) throw await this.tooOld();
      machines.push(machine);
    }
    this.kept = machines;
    return machines as { readonly [Place in keyof Revisions]: Machine };
  }

  /** Brings a machine to `revision`. `apply` must pass each entry on to it. Throws `RefusedError`. */
  async replay(
    machine: Machine,
    revision: number,
    apply = (entry: LogEntry): void => machine.apply(entry),
  ): Promise<void> {
    const from = machine.revision;
    if (from === revision) return;
    const log = await this.logAfter(from);
    if (log === null) throw await this.tooOld();
    for (let index = from + 1; index <= revision; index += 1) {
      apply(log.entries.get(index - log.firstIndex) as LogEntry);
      if (index % ENTRIES_BETWEEN_PAUSES !== 0) continue;
      this.host.onProgress(
        `Replayed ${formatNumber(index - from)} of ${formatNumber(revision - from)} entries`,
      );
      await this.host.nextTurn();
    }
  }

  private get floor(): number {
    return Math.min(this.source.beginning?.revision ?? 0, this.newest);
  }

  /** Starts from the nearest machine or snapshot. A `spare` machine is used up, and `previous` is copied. */
  private async reach(revision: number, spare: Set<Machine>, previous?: Machine): Promise<Machine | null> {
    const starts = [...spare, ...(previous ? [previous] : []), ...(await this.snapshots())]
      .filter((start) => start.revision <= revision)
      .sort((one, other) => other.revision - one.revision);
    for (const start of starts) {
      if (start.revision < revision && (await this.logAfter(start.revision)) === null) return null;
      const machine =
        start instanceof Machine ? (spare.delete(start) ? start : start.copy()) : await this.load(start);
      if (machine === null) continue;
      await this.replay(machine, revision);
      return machine;
    }
    return null;
  }

  private async findOldest(): Promise<Machine | null> {
    const snapshots = await this.snapshots();
    const atFloor = this.floor === 0 ? null : await this.reach(this.floor, new Set());
    if (atFloor !== null && (await this.logAfter(this.floor)) !== null) return atFloor;
    for (const snapshot of snapshots.filter(({ revision }) => revision >= this.floor)) {
      const machine = (await this.logAfter(snapshot.revision)) && (await this.load(snapshot));
      if (machine !== null) return machine;
    }
    return null;
  }

  /** The newest revision that has a time. That of an election has none. Throws `RefusedError`. */
  async lastWrite(): Promise<number> {
    return this.lastBy(Number.MAX_VALUE, await this.entryTimes());
  }

  /** Refuses a time whose revision a step of the clock has left in doubt. */
  private async revisionAt(timeMs: number): Promise<number> {
    const times = await this.entryTimes();
    const found = await this.lastBy(timeMs, times);
    for (const { revision } of await this.snapshots()) {
      const log = await this.logAfter(revision);
      if (log === null) continue;
      const doubt = times.doubtAbout(log, found, this.newest, timeMs, this.host.wallMs());
      if (doubt === null) break;
      throw new RefusedError({ kind: 'ambiguous', ...doubt });
    }
    return found;
  }

  private async entryTimes(): Promise<EntryTimes> {
    const notes = this.source.folders.map((folder) => readClockNotes(this.host.disk, folder));
    return new EntryTimes((await Promise.all(notes)).flat());
  }

  /** Times need not rise, because a clock may have been set back. So the search goes back from the present. */
  private async lastBy(timeMs: number, times: EntryTimes): Promise<number> {
    let index = this.newest;
    const search = (log: LogTail | null, end: number): boolean => {
      for (; log !== null && index > end; index -= 1) {
        if ((times.at(log, index) ?? Number.POSITIVE_INFINITY) <= timeMs) return true;
      }
      return false;
    };
    // Most points are recent, and the newest part of the log is read much sooner than all of it.
    const recent = await this.startFor(index);
    if (search(await this.logAfter(recent), recent)) return index;
    const oldest = await this.oldest();
    this.kept = [oldest];
    if (search(await this.logAfter(oldest.revision), oldest.revision)) return index;
    // The time before a restore or a recovery is out of reach, although the keys were no different then.
    const oldestMs = (this.log && times.at(this.log, oldest.revision)) ?? oldest.timeMs;
    if (oldestMs <= timeMs && (oldest.timeMs > 0 || this.floor === 0))
      return Math.min(oldest.revision, this.newest);
    throw this.refusalBy(oldest);
  }

  private async tooOld(): Promise<RefusedError> {
    return this.refusalBy(await this.oldest());
  }

  private refusalBy({ revision, timeMs }: Moment): RefusedError {
    const oldest = { revision, timeMs };
    const { beginning } = this.source;
    if (beginning !== undefined && revision === this.floor)
      return new RefusedError({ kind: 'too old', oldest, after: beginning.after });
    return new RefusedError(
      this.damage === null ? { kind: 'too old', oldest } : { kind: 'damaged', reason: this.damage, oldest },
    );
  }

  /** Oldest first. Some may have been taken since the present was chosen. */
  private async snapshots(): Promise<readonly SnapshotFile[]> {
    const files = await Promise.all(
      this.source.folders.map((folder) => listSnapshots(this.host.disk, folder)),
    );
    return [EMPTY, ...files.flat()].sort((one, other) => one.revision - other.revision);
  }

  private async load(snapshot: SnapshotFile): Promise<Machine | null> {
    if (snapshot === EMPTY) return new Machine();
    const onProgress = (share: number): void =>
      this.host.onProgress(`Loaded ${Math.floor(100 * share)} % of a snapshot`);
    const restored = await loadSnapshot(this.host.disk, snapshot, onProgress).catch((error: unknown) =>
      this.noteDamage(error, snapshot.path),
    );
    return restored && new Machine(restored);
  }

  /** A log with the committed entries after `index`; null if no node has them all. */
  private async logAfter(index: number): Promise<LogTail | null> {
    if (this.log !== null && this.log.firstIndex <= index + 1) return this.log;
    const { commitIndex, folders, term } = this.source;
    let bytes = 0;
    const onRead = (more: number): void => {
      bytes += more;
      this.host.onProgress(`Read ${megabytes(bytes)} of the log`);
    };
    for (let retries = 0; retries <= BEHIND_RETRIES_MAX; retries += 1) {
      let isBehind = false;
      for (const [place, folder] of folders.entries()) {
        const log = await readLogAfter(this.host.disk, folder, index, onRead).catch((error: unknown) =>
          this.noteDamage(error, folder),
        );
        if (log !== null && log.end.index >= commitIndex && log.end.term >= term) {
          this.log = log;
          return log;
        }
        isBehind ||= log !== null && place === 0;
      }
      if (!isBehind) break;
      await this.host.sleep(BEHIND_RETRY_MS);
    }
    return null;
  }

  private noteDamage(error: unknown, path: string): null {
    this.damage ??= damageOf(this.host.disk, error, path);
    return null;
  }
}
