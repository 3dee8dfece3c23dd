/** Answers the questions of a tool about the past. */

import { errorMessage } from '../../base/errors/user-error.js';
import { type BinaryString, ErrorReply } from '../../base/resp/reply.js';
import { bytesOf, ReplyWriter } from '../../base/resp/reply-writer.js';
import { upperCase } from '../../base/resp/upper-case.js';
import type {
  Comparison,
  ComparisonQuery,
  KeyDifference,
  KeyScope,
  Moment,
  Point,
  Revisions,
  RevisionsQuery,
} from '../../contracts/past/past.js';
import type { OtherWrites, PastService, PastSource, RewindPlan } from '../../contracts/past/service.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import type { FrozenKeys } from '../store/codec/frozen-keys.js';
import { singleCommand } from '../store/command.js';
import { commandTable } from '../store/commands/command-table.js';
import { KeyComparison, type Side } from './comparison.js';
import type { PastHost } from './host.js';
import type { Machine } from './machine.js';
import { describe, type Observation, Observer } from './observer.js';
import { Reversal } from './reversal.js';
import { Scope } from './scope.js';
import { RefusedError, type Timeline } from './timeline.js';
import { type Place, Timelines } from './timelines.js';

const NAMED_KEYS_MAX = 5;
const ONLY_READS = new ErrorReply('ERR the history answers only commands that read keys');

export class LocalPastService implements PastService {
  private readonly timelines: Timelines;
  private opened: Side | null = null;
  private copied: FrozenKeys | null = null;
  private comparison: KeyComparison | null = null;
  private reversal: Reversal | null = null;

  constructor(private readonly host: PastHost) {
    this.timelines = new Timelines(host);
  }

  async locate(source: PastSource): Promise<void> {
    this.timelines.locate(source);
  }

  async check(point: Point): Promise<void> {
    const { revision, timeline } = await this.timelines.find(point);
    await timeline.requireReach(revision);
  }

  /** Searches the newest part of the past first, because the limit is often reached there. */
  async revisions(query: RevisionsQuery): Promise<Revisions> {
    const { limit } = query;
    const [start, end] = await this.forget().span(query.since, query.until);
    const [first, last] = [start.revision, end.revision];
    // A list of changes must have no gap, so it comes from one timeline.
    const { timeline } = last <= start.timeline.newest ? start : end;
    const middle = Math.max(first, await timeline.startFor(last));
    const [machine] = await timeline.machinesAt(middle);
    let since = momentOf(machine, middle === first ? query.since : undefined);
    let { found, flush } = await this.observe(timeline, machine, last, query);
    const until = momentOf(machine, query.until);
    if (middle > first && found.length <= limit) {
      const [older] =
        query.since === undefined ? [await timeline.oldest()] : await timeline.machinesAt(first);
      if (older.revision < middle) {
        since = momentOf(older, query.since);
        const earlier = await this.observe(timeline, older, middle, query);
        found = [...earlier.found, ...found];
        flush ??= earlier.flush;
      }
    }
    const revisions = await timeline.byMachineClock(found.slice(-limit).map(describe));
    const [lastFlush] = flush === undefined ? [] : await timeline.byMachineClock([describe(flush)]);
    return { since, until, revisions, isComplete: found.length <= limit, ...(lastFlush && { lastFlush }) };
  }

  async otherWrites(sinceRevision: number, untilRevision: number, scope: KeyScope): Promise<OtherWrites> {
    const timeline = this.forget().timelines.present;
    const [machine] = await timeline.machinesAt(sinceRevision);
    const found = new Map<string, { readonly name: BinaryString; readonly keys: number }>();
    const { apply } = new Observer(machine, new Scope(scope), ({ cause, database, key, keys = 1 }) => {
      if (cause !== null) found.set(`${database} ${key}`, { name: key ?? '*', keys });
    });
    await timeline.replay(machine, untilRevision, apply);
    const writes = [...found.values()];
    return {
      count: writes.reduce((sum, { keys }) => sum + keys, 0),
      keys: writes.slice(0, NAMED_KEYS_MAX).map(({ name }) => name),
    };
  }

  async open(point: Point): Promise<Moment & { readonly keyCount: number }> {
    const { revision, timeline } = await this.forget().timelines.find(point);
    const [machine] = await timeline.machinesAt(revision);
    const moment = momentOf(machine, point);
    this.opened = { ...moment, machine };
    const { databases } = new Scope({});
    const counts = databases.map((at) =>
      machine.keyspace.countAt(machine.keyspace.database(at), moment.timeMs),
    );
    return { ...moment, keyCount: counts.reduce((sum, count) => sum + count) };
  }

  async read(database: number, [name = '', ...rest]: readonly BinaryString[]): Promise<Uint8Array> {
    invariant(this.opened !== null, 'no revision is open');
    const { machine, timeMs } = this.opened;
    const words = [upperCase(name), ...rest];
    const isRead = commandTable.get(upperCase(name))?.kind === 'read';
    const writer = new ReplyWriter();
    const command = singleCommand(words, database);
    writer.write(isRead ? machine.store.read(command, timeMs, this.host.random) : ONLY_READS, 3);
    const pieces: Buffer[] = [];
    for (let piece = writer.take(); piece.length > 0; piece = writer.take()) pieces.push(bytesOf(piece));
    return Buffer.concat(pieces);
  }

  async copy(): Promise<Uint8Array | null> {
    invariant(this.opened !== null, 'no revision is open');
    this.copied ??= this.opened.machine.store.keys();
    const piece = this.copied.read();
    if (piece instanceof ErrorReply) throw new Error(piece.detail);
    return piece?.bytes ?? null;
  }

  async compare(query: ComparisonQuery): Promise<Comparison> {
    const [before, after] = await machinesAt(...(await this.forget().span(query.since, query.until)));
    const since = momentOf(before, query.since);
    const until = momentOf(after, query.until);
    // Otherwise a key that has expired since the last write would seem to come back.
    const timeMs = before.timeMs === after.timeMs ? Math.max(since.timeMs, until.timeMs) : until.timeMs;
    this.comparison = new KeyComparison(
      { ...since, machine: before },
      { ...until, timeMs, machine: after },
      new Scope(query),
    );
    await this.comparison.run(this.host);
    return this.comparison.summary(query.separator);
  }

  async differences(keysMax: number, elementsMax: number): Promise<readonly KeyDifference[]> {
    invariant(this.comparison !== null, 'nothing was compared');
    return this.comparison.differences(keysMax, elementsMax);
  }

  pin(revision: number): Promise<string | null> {
    return this.timelines.pin(revision).then(() => null, errorMessage);
  }

  unpin(isOfAllKeys: boolean): Promise<void> {
    // A pin that stays only takes room, and the rewind has succeeded.
    return this.timelines.unpin(isOfAllKeys).catch(() => {});
  }

  async planRewind(): Promise<RewindPlan> {
    invariant(this.comparison !== null, 'nothing was compared');
    this.reversal = new Reversal(this.comparison, this.host.onProgress);
    return this.reversal.plan();
  }

  async nextPart(): Promise<BinaryString | null> {
    invariant(this.reversal !== null, 'no rewind was planned');
    return this.reversal.nextPart();
  }

  async addSpares(conflicts: readonly number[]): Promise<void> {
    invariant(this.reversal !== null, 'no rewind was planned');
    this.reversal.addSpares(conflicts);
  }

  /** The machines of the previous question are about to be used for another one. */
  private forget(): this {
    this.copied?.end();
    [this.opened, this.copied, this.comparison, this.reversal] = [null, null, null, null];
    return this;
  }

  private async span(since: Point | undefined, until: Point | undefined): Promise<readonly [Place, Place]> {
    const first = since && (await this.timelines.find(since));
    const last = await this.timelines.find(until);
    if (first !== undefined && first.revision > last.revision)
      throw new RefusedError({ kind: 'reversed', since: first.revision, until: last.revision });
    return [first ?? { ...last, revision: 0 }, last];
  }

  /** The last observations up to `revision`. There is one more than the limit if that has left any out. */
  private async observe(
    timeline: Timeline,
    machine: Machine,
    revision: number,
    query: RevisionsQuery,
  ): Promise<{ readonly found: readonly Observation[]; readonly flush: Observation | undefined }> {
    const kept = query.limit + 1;
    let found: Observation[] = [];
    let flush: Observation | undefined;
    const { apply } = new Observer(machine, new Scope(query), (observation) => {
      if (observation.change.kind === 'flush') flush = observation;
      if (found.push(observation) > 2 * kept) found = found.slice(-kept);
    });
    await timeline.replay(machine, revision, apply);
    return { found: found.slice(-kept), flush };
  }
}

async function machinesAt(first: Place, last: Place): Promise<readonly [Machine, Machine]> {
  if (first.timeline === last.timeline) return first.timeline.machinesAt(first.revision, last.revision);
  // The present comes first, because a node may drop its files at any time.
  const [after] = await last.timeline.machinesAt(last.revision);
  const [before] = await first.timeline.machinesAt(first.revision);
  return [before, after];
}

function momentOf({ revision, timeMs }: Machine, point: Point | undefined): Moment {
  return {
    revision,
    timeMs: point !== undefined && 'timeMs' in point ? Math.max(point.timeMs, timeMs) : timeMs,
  };
}
