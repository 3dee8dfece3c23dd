/**
 * Serves the waiters of a node in rounds, one at a time. A round reads what the changed keys have, and then runs the commands of as
 * many waiters as will get something, in their order. Waiting itself writes nothing, so a failover leaves no outcome unknown.
 *
 * A waiter whose command found nothing, or certainly did nothing, keeps its place. Any other reply goes to its client.
 */

import { SLOW_MACHINE } from '../../../../base/progress/timeouts.js';
import { type BinaryString, ErrorReply, isError, type Reply } from '../../../../base/resp/reply.js';
import type { ChangeFeed, ChangeListener } from '../../../store/changes/change.js';
import type { ReadCommand } from '../../../store/command.js';
import { SUPPLY_READ, type Supply, supplyOf, supplyRead } from '../../../store/commands/supply.js';
import { Encoding } from '../../../store/keyspace/key-record.js';
import type { Engine } from '../../contract/engine.js';
import { changesUnseen } from '../../contract/error-replies.js';
import type { Host } from '../../contract/host.js';
import { hasTimedOut } from '../../contract/timeouts.js';
import { askEach } from '../../shared/ask-all.js';
import { isNothing } from './wait.js';
import type { Line, Waiter, WaitingLines } from './waiting-lines.js';

/** A node that is cut off gets no changes, and would not notice. So it asks a majority this often while clients wait. */
const CONTACT_MS = 2000;
const RETRY_MS = 100;
/** How far a reader follows an element that waiters move from list to list. */
const MOVES_MAX = 4;
const ANY_READ = { kind: 'single', database: 0, arguments: [SUPPLY_READ, ''] } as const;

export interface KeyListener extends ChangeListener {
  /** The feed of a shard reports only which keys have changed. */
  touched(keys: readonly (readonly [database: number, key: BinaryString])[]): void;
}

export interface BlockingEngine extends Pick<Engine, 'hasOwnLog' | 'read' | 'write'> {
  readonly changes:
    | (Pick<ChangeFeed, 'isLive' | 'isPolled'> & { subscribe(listener: KeyListener): () => void })
    | null;
}

export type BlockingHost = Pick<Host, 'after' | 'defer' | 'nowMs' | 'timeouts'>;

interface RoundParts {
  readonly engine: BlockingEngine;
  readonly host: BlockingHost;
  readonly lines: WaitingLines;
  readonly patienceMs: number;
  isPaused(name: string): boolean;
  finish(waiter: Waiter, reply: Reply): void;
}

interface Reader {
  readonly done: (error: ErrorReply | null) => void;
  moves: number;
}

interface Round {
  readonly startedMs: number;
  /** Waiters that are not blocked yet. Later ones wait for the next round, whose reads begin after they have arrived. */
  readonly arrivals: readonly Waiter[];
  readonly readers: readonly Reader[];
  readonly supplies: Map<Line, Supply>;
  /** Whether its reads are linearizable. */
  readonly isConfirmed: boolean;
  /** Why something could not be done now. */
  failure: ErrorReply | null;
  hasMoved: boolean;
}

/** Whether a waiter wants nothing any more. One whose time is up still has to see its keys empty. */
export function isOver({ ending, isBlocked }: Waiter): boolean {
  return ending !== undefined && (isBlocked || ending instanceof ErrorReply);
}

export class Rounds {
  private readonly arrivals = new Set<Waiter>();
  private readonly readers: Reader[] = [];
  /** A round is scheduled or running. */
  private isBusy = false;
  /** The node's own keys may lack the effects of the latest attempts. */
  private isBehind = false;
  private needsContact = false;
  private cancelContact: (() => void) | null = null;
  private failingSinceMs: number | null = null;

  constructor(private readonly parts: RoundParts) {}

  admit(waiter: Waiter): void {
    this.arrivals.add(waiter);
    this.wake();
  }

  forget(waiter: Waiter): void {
    this.arrivals.delete(waiter);
    if (this.parts.lines.waiters.size > 0) return;
    this.cancelContact?.();
    this.cancelContact = null;
    this.failingSinceMs = null;
  }

  afterServing(done: Reader['done']): void {
    this.readers.push({ done, moves: 0 });
    this.wake();
  }

  /** Starts a round soon, if there is a reason for one. */
  wake(): void {
    const isDue = this.parts.lines.due.size > 0 || this.readers.length > 0 || this.needsContact;
    if (this.isBusy || !isDue) return;
    this.isBusy = true;
    this.parts.host.defer(() => this.begin());
  }

  private begin(): void {
    const { engine, host, lines } = this.parts;
    const arrivals = [...this.arrivals];
    const readers = this.readers.splice(0);
    // Under Raft the feed comes from the node's own keys, so they show at once what it has reported.
    const isOwnEnough = engine.hasOwnLog && !this.isBehind && !this.needsContact;
    const isConfirmed = !isOwnEnough || arrivals.length > 0 || readers.length > 0;
    const startedMs = host.nowMs();
    const round: Round = {
      startedMs,
      arrivals,
      readers,
      isConfirmed,
      supplies: new Map(),
      failure: null,
      hasMoved: false,
    };
    const due = new Set([...lines.due, ...arrivals.flatMap((waiter) => waiter.lines)]);
    lines.due.clear();
    this.isBehind = false;
    this.needsContact = false;
    const reads: readonly (Line | null)[] = due.size === 0 && isConfirmed ? [null] : [...due];
    askEach<Line | null, void>(
      reads,
      (line, done) => this.read(round, line, done),
      () => this.serve(round),
    );
  }

  /** Without a line, it only shows that a majority answers. */
  private read(round: Round, line: Line | null, done: () => void): void {
    const command = line === null ? ANY_READ : readOf(line);
    this.parts.engine.read(command, round.isConfirmed ? 'linearizable' : 'stale', (reply) => {
      if (reply instanceof ErrorReply) this.readFailed(round, line, reply);
      else if (line !== null) round.supplies.set(line, supplyOf(reply));
      done();
    });
  }

  private readFailed(round: Round, line: Line | null, error: ErrorReply): void {
    const { finish, lines } = this.parts;
    if (line === null || mayPass(error)) round.failure = error;
    else for (const waiter of line.waiters) finish(waiter, error);
    if (line !== null) lines.markKey(line.database, line.key);
  }

  private serve(round: Round): void {
    const { finish, isPaused, lines } = this.parts;
    const allotment = new Allotment(round.supplies);
    const arrivals = round.arrivals.filter((waiter) =>
      waiter.lines.every((line) => round.supplies.has(line)),
    );
    const waiters = [...new Set([...allotment.candidates(), ...arrivals])];
    const chosen: Waiter[] = [];
    for (const waiter of waiters.sort((one, other) => one.arrival - other.arrival)) {
      if (!lines.waiters.has(waiter)) continue;
      const verdict = allotment.judge(waiter);
      if (verdict instanceof ErrorReply) finish(waiter, verdict);
      else if (verdict === 'empty') this.block(waiter);
      else if (verdict === 'attempt' && !isPaused(waiter.wait.command.arguments[0] ?? ''))
        chosen.push(waiter);
    }
    askEach<Waiter, void>(
      chosen,
      (waiter, done) => this.attempt(round, waiter, done),
      () => this.end(round),
    );
  }

  private block(waiter: Waiter): void {
    if (!this.arrivals.delete(waiter)) return;
    waiter.isBlocked = true;
    if (waiter.ending === undefined) waiter.client.blocked?.();
    else this.parts.finish(waiter, waiter.ending);
  }

  private attempt(round: Round, waiter: Waiter, done: () => void): void {
    const { engine, finish, lines } = this.parts;
    const { command, count, destination, keys } = waiter.wait;
    const answer = (reply: Reply): void => {
      waiter.isAttempting = false;
      const hasFailed = reply instanceof ErrorReply && mayPass(reply);
      if (!hasFailed && !isNothing(reply)) finish(waiter, reply);
      else if (isOver(waiter)) finish(waiter, waiter.ending ?? null);
      else if (hasFailed) round.failure = reply;
      else this.block(waiter);
      if (count > 0 || hasFailed) for (const key of keys) lines.markKey(command.database, key);
      if (destination !== null) lines.markKey(command.database, destination);
      done();
    };
    waiter.isAttempting = true;
    round.hasMoved ||= destination !== null;
    this.isBehind ||= count > 0;
    if (count === 0) engine.read(command, 'linearizable', answer);
    else engine.write(command, answer, () => !isOver(waiter));
  }

  private end(round: Round): void {
    const { engine, host, lines } = this.parts;
    const { failure } = round;
    const seesChanges = engine.changes?.isLive || engine.changes?.isPolled;
    if (round.isConfirmed) this.noteContact(round, failure ?? (seesChanges ? null : changesUnseen()));
    if (lines.waiters.size > 0 && (round.isConfirmed || this.cancelContact === null)) this.expectContact();
    for (const reader of round.readers) {
      reader.moves += 1;
      if (failure === null && round.hasMoved && reader.moves < MOVES_MAX) this.readers.push(reader);
      else reader.done(failure);
    }
    const next = (): void => {
      this.isBusy = false;
      this.wake();
    };
    if (failure === null) next();
    else {
      // A command that has never seen its keys cannot answer that they were empty.
      for (const waiter of round.arrivals)
        if (!waiter.isBlocked && waiter.ending !== undefined) this.parts.finish(waiter, failure);
      this.needsContact = lines.waiters.size > 0;
      host.after(RETRY_MS, next);
    }
  }

  /** Ends all waiters once the node has failed for too long. */
  private noteContact({ startedMs }: Round, failure: ErrorReply | null): void {
    const { finish, host, lines, patienceMs } = this.parts;
    this.failingSinceMs =
      failure === null || lines.waiters.size === 0 ? null : (this.failingSinceMs ?? startedMs);
    if (failure === null || !hasTimedOut(host, this.failingSinceMs ?? startedMs, patienceMs, SLOW_MACHINE))
      return;
    for (const waiter of lines.waiters) finish(waiter, failure);
  }

  private expectContact(): void {
    this.cancelContact?.();
    this.cancelContact = this.parts.host.after(CONTACT_MS, () => {
      this.needsContact = true;
      this.wake();
    });
  }
}

function readOf({ database, groups, key }: Line): ReadCommand {
  return supplyRead(database, key, [...groups.keys()]);
}

/** Whether nothing was done, and the same command may succeed later. */
function mayPass(error: ErrorReply): boolean {
  return isError(error, 'CLUSTERDOWN') || isError(error, 'TRYAGAIN');
}

/** `empty`: its keys have nothing for it. `behind`: earlier waiters will take what there is. An error ends it. */
type Verdict = 'attempt' | 'empty' | 'behind' | ErrorReply;

/** Shares what some keys have among their waiters, first come first served. */
class Allotment {
  /** How many elements the attempts so far will take, by consumer group. */
  private readonly promised = new Map<Line, Map<BinaryString | null, number>>();

  /** A line that is not among `supplies` has not changed since it last had nothing. */
  constructor(private readonly supplies: ReadonlyMap<Line, Supply>) {}

  /** The blocked waiters that may get something. Of a long line with one element, that is only the first. */
  *candidates(): Iterable<Waiter> {
    for (const [line, supply] of this.supplies) {
      const isForAll = line.groups.size > 0 || supply.encoding === Encoding.Stream;
      let left = isForAll ? Number.POSITIVE_INFINITY : supply.size;
      for (const waiter of line.waiters) {
        if (left === 0) break;
        if (!waiter.isBlocked || (!isForAll && waiter.wait.encoding !== supply.encoding)) continue;
        left -= 1;
        yield waiter;
      }
    }
  }

  /** Call it in order of arrival. */
  judge({ isBlocked, lines, wait }: Waiter): Verdict {
    if (!isBlocked) wait.start?.(lines.flatMap((line) => this.supplies.get(line) ?? []));
    let verdict: Verdict = 'empty';
    for (const [position, line] of lines.entries()) {
      const supply = this.supplies.get(line);
      if (supply === undefined) continue;
      if (!isBlocked && wait.answersAtOnce(supply)) return 'attempt';
      const interruption = isBlocked ? wait.interruption(supply, position) : null;
      if (interruption !== null) return interruption;
      const available = wait.available(supply, position);
      if (available === 0) continue;
      if (wait.count === 0) return 'attempt';
      const promised = this.promised.get(line) ?? new Map<BinaryString | null, number>();
      const taken = promised.get(wait.group) ?? 0;
      verdict = 'behind';
      if (taken >= available) continue;
      this.promised.set(line, promised.set(wait.group, taken + wait.count));
      return 'attempt';
    }
    return verdict;
  }
}
