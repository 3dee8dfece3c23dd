/**
 * Sends writes to etcd. All that are due in one turn share a call, so a gateway under load makes few large calls. Writes of
 * the same key keep their order: a key is in one call at a time. So do those of a connection (`pipeline.ts`).
 *
 * A write that depends on a key which this gateway has not seen reads it first. So does one that would change nothing: its
 * answer must not rest on a guess. Writes of keys that other gateways contest wait for a turn (`turns/turn-taker.ts`).
 */

import { ErrorReply, OK } from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { tooManyWaiting, WITHDRAWN } from '../../replica/contract/error-replies.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut, timeLeftMs } from '../../replica/contract/timeouts.js';
import type { ChangeWatch } from '../change-watch.js';
import { type CallFailure, isTooLong } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { keepsFailing, outcomeUnknown } from '../error-replies.js';
import type { ClockGuard } from '../gateways/clock-guard.js';
import type { LeaderWatchdog } from '../members/leader-watchdog.js';
import type { Outages } from '../members/outages.js';
import type { Neighbours } from '../parts/prefix-mark.js';
import type { RangePages } from '../reads/range-pages.js';
import type { GuardedCalls } from '../receipts/guarded-calls.js';
import { TurnTaker } from '../turns/turn-taker.js';
import { BatchCall } from './batch-call.js';
import { deleteRanges } from './delete-ranges.js';
import type { LeaseCollector } from './lease-collector.js';
import { QuotaAlarm } from './quota-alarm.js';
import type { Write } from './write.js';
import { WriteBatch } from './write-batch.js';
import { WriteConflicts } from './write-conflicts.js';
import { isCheckable, type LeftQueue, type PreparationParts, WritePreparation } from './write-preparation.js';
import type { Outcome } from './write-unit.js';

/** Further writes wait, and share the next call. */
const CALLS_MAX = 8;
/** Even if the writes have waited long before, because a call that is given up has an unknown outcome. */
const CALL_MS_MIN = 1000;
const WAITING_MAX = 100_000;
/** The barrier gets through after each loss. So if a write is lost this often, the cause is in its own calls. */
const EXPLAINING_LOSSES_MIN = 4;
const RETRY_MS = 20;
/** A write that changes nothing is read again after so many lost races, so that a busy key cannot starve the writes beside it. */
const COMPARED_CONFLICTS_MAX = 3;
/** Progress with large collections extends the timeout of a write by at most this. */
const EXTENSION_MS_MAX = 60_000;

export interface WriteParts extends PreparationParts {
  readonly client: EtcdClient;
  readonly guarded: GuardedCalls;
  readonly pages: RangePages;
  readonly changes: ChangeWatch;
  readonly collector: LeaseCollector;
  readonly guard: Pick<ClockGuard, 'mustWait' | 'refusal'>;
  readonly host: Pick<Host, 'after' | 'log' | 'nowMs' | 'random' | 'randomBytes'>;
  readonly leader: Pick<LeaderWatchdog, 'isLost'>;
  readonly neighbours: Neighbours;
  readonly outages: Pick<Outages, 'explainWait' | 'refusal'>;
  readonly timeoutMs: number;
  /** Called when there may be something to send. */
  readonly wake: () => void;
}

export class WriteQueue {
  readonly statistics = { calls: 0, commands: 0, conflicts: 0 };
  readonly turns: TurnTaker;
  private waiting: Write[] = [];
  /** Keys in a call, and keys of writes that wait for an answer before they can be sent. */
  private readonly busy = new Set<string>();
  /** Calls in progress. */
  private calls = 0;
  /** Writes that are neither waiting nor in a call. */
  private preparing = 0;
  /** Nothing is sent during a pause, or while a range is deleted. */
  private cancelPause: (() => void) | null = null;
  private isDeleting = false;

  private readonly preparation: WritePreparation;
  private readonly alarm: QuotaAlarm;
  private readonly conflicts: WriteConflicts;

  constructor(private readonly parts: WriteParts) {
    this.alarm = new QuotaAlarm(parts.client);
    this.turns = new TurnTaker(parts, this.busy);
    const queue: LeftQueue = {
      hold: (write) => this.hold(write),
      resume: (writes) => this.resume(writes),
      countedFrom: (write) => this.countedFrom(write),
      pause: () => this.pause(),
      wake: parts.wake,
    };
    this.preparation = new WritePreparation(parts, queue);
    this.conflicts = new WriteConflicts(parts.host, queue, this.turns);
  }

  add(write: Write): void {
    const { guard, outages } = this.parts;
    const refusal =
      this.waiting.length >= WAITING_MAX ? (outages.refusal ?? tooManyWaiting()) : guard.refusal;
    if (refusal !== null) {
      write.answer(refusal);
      return;
    }
    this.statistics.commands += 1;
    write.time = this.preparation.times.now();
    if (this.turns.hasClaim) this.preparation.forecast(write);
    this.waiting.push(write);
    this.parts.wake();
  }

  /** Sends what can be sent. Call it once everything that has arrived is handled, and from time to time. */
  startDue(): void {
    this.endOverdue();
    const refusal = this.parts.neighbours.refusal ?? this.parts.guarded.refusal;
    if (refusal !== null) this.refuse(this.waiting.splice(0), refusal, false);
    this.turns.update();
    // Until the waiting writes have been looked at, it is not known whether they need a turn.
    if (this.waiting.length > 0 && !this.mayStart) return;
    while (this.waiting.length > 0 && this.mayStart) {
      const blocked = new Set<string>();
      const batch = this.compose(blocked);
      if (batch.isEmpty) break;
      this.send(batch, blocked);
    }
    this.turns.settle();
  }

  private get mayStart(): boolean {
    if (this.parts.leader.isLost || !this.parts.guarded.stopLostCalls()) return false;
    return !this.isDeleting && this.cancelPause === null && this.calls < CALLS_MAX;
  }

  /** Runs the writes whose keys are free. The others stay, in their order, and their keys are added to `blocked`. */
  private compose(blocked: Set<string>): WriteBatch {
    const batch = new WriteBatch(this.parts.client.operationsMax, this.parts.names);
    const isTaken = (name: string): boolean => this.busy.has(name) || blocked.has(name);
    const isBlocked = (write: Write): boolean => write.names.some(isTaken) || !this.turns.admits(write);
    const { waiting } = this;
    const left: Write[] = [];
    this.waiting = left;
    for (const [position, write] of waiting.entries()) {
      const previous = write.place?.previous ?? null;
      if (batch.isFull || (write.deletes !== null && previous === null)) {
        this.waiting = [...left, ...waiting.slice(position)];
        // The writes of other connections need not come first, and one may be waiting for a write behind this one.
        const isNext = batch.isEmpty && left.every(({ place }) => place !== undefined);
        if (isNext && this.parts.large.mark.isSettled) this.deleteRange(write);
        break;
      }
      // A write that waits for its own connection blocks no key, so it holds up no other connection.
      if (previous !== null && !batch.has(previous)) this.lookAhead(write, batch);
      else if (write.deletes === null && !write.place?.isReading) {
        if (write.proof !== 'resting' && !isBlocked(write) && this.place(write, batch, isBlocked)) continue;
        for (const name of write.names) blocked.add(name);
      }
      left.push(write);
    }
    return batch;
  }

  /** Otherwise each write of a pipeline would wait in turn for its own keys, leases and claim. A script costs too much to run it on a guess. */
  private lookAhead(write: Write, batch: WriteBatch): void {
    const { place } = write;
    if (place === undefined || place.isScript || write.deletes !== null || this.cancelPause !== null) return;
    if (place.pipeline.takesLookAhead(place)) this.preparation.lookAhead(write, place, batch, this.busy);
    this.turns.expect(write);
  }

  /** Returns false if the write has to wait. */
  private place(write: Write, batch: WriteBatch, isBlocked: (write: Write) => boolean): boolean {
    const { cache, guard, large } = this.parts;
    const refusal = write.isWanted?.() === false ? WITHDRAWN : guard.refusal;
    if (refusal !== null) {
      write.answer(refusal);
      return true;
    }
    if (guard.mustWait() || !large.mark.isSettled) {
      large.mark.checkIfDue();
      this.pause();
      return false;
    }
    const trial = this.preparation.try(write, (name) => cache.find(name) ?? write.known.get(name), batch);
    write.names = this.preparation.namesOf(write, trial);
    if (write.names.length === 0) {
      write.answer(trial.reply);
      return true;
    }
    if (this.parts.fieldClocks.awaitsRecord(trial)) return false;
    const isDisputed = this.preparation.restsOnClock(trial);
    const leases = isDisputed ? [] : this.preparation.missingLeases(trial);
    // etcd can create the leases while the write waits for its turn.
    for (const timeMs of leases) this.preparation.grant(write, trial, timeMs, () => undefined);
    if (isBlocked(write)) return false;
    // A write that follows others in this batch keeps its place.
    const isNext = (): boolean =>
      !write.place?.previous && write.names.every((name) => batch.find(name) === undefined);
    if (leases.length > 0) {
      if (!isNext()) return false;
      this.preparation.createLeases(write, trial, leases);
      return true;
    }
    if (write.isAlone) {
      if (!batch.isEmpty) return false;
      batch.isFull = true;
    }
    const isKnown = isCheckable(write, trial, batch);
    const isCompared = keepsOthersWaiting(write) && batch.canCompare(write.names.length);
    if (isKnown && !isDisputed && (trial.changes.size > 0 || isCompared || batch.decides(write.names))) {
      const wanted = large.planner.plan(trial, write.drafts);
      if (wanted instanceof ErrorReply) write.answer(wanted);
      else if (wanted.size === 0) {
        // The first write of a batch decides, so that the barrier is never written between two of them.
        if (batch.isEmpty && !this.parts.guarded.prepare()) return false;
        return batch.add(write, trial, (name) => this.preparation.leaseFor(trial, name));
      } else if (!isNext() || !this.conflicts.mayDraft(write)) return false;
      // A draft costs too much to rest on a guess.
      else if (write.known.size === 0) this.preparation.readKeys(write);
      else void this.preparation.writeDrafts(write, wanted);
      return true;
    }
    if (!isNext()) return false;
    this.preparation.readKeys(write);
    return true;
  }

  /** Deletes all keys in a range, once every write before it is done. Later ones wait for it. */
  private deleteRange(write: Write): void {
    const { cache, collector, guarded } = this.parts;
    const { deletes } = write;
    if (deletes === null || this.calls > 0 || this.preparing > 0 || !guarded.prepare()) return;
    this.waiting.splice(this.waiting.indexOf(write), 1);
    this.isDeleting = true;
    const end = (): void => {
      cache.removeAll(deletes);
      this.isDeleting = false;
      this.parts.wake();
    };
    const wasFull = this.alarm.isRaised;
    deleteRanges(
      this.parts,
      deletes,
      () => {
        end();
        collector.noteDeleted(deletes);
        this.parts.large.collector.sweepSoon();
        write.answer(OK);
      },
      (failure) => {
        end();
        this.handle([write], failure, wasFull);
      },
    );
  }

  /** Holds back other writes of the same keys until the returned function is called. */
  private hold({ names }: Pick<Write, 'names'>): () => void {
    const held = names.filter((name) => !this.busy.has(name));
    for (const name of held) this.busy.add(name);
    this.preparing += 1;
    return () => {
      for (const name of held) this.busy.delete(name);
      this.preparing -= 1;
      this.parts.wake();
    };
  }

  /** These go first, since later writes of their keys may already wait. */
  private resume(writes: readonly Write[]): void {
    this.waiting = [...writes, ...this.waiting];
    this.parts.wake();
  }

  /** The timer alone ends it, because it may fire a little before the clock has reached its time. */
  private pause(): void {
    this.cancelPause?.();
    this.cancelPause = this.parts.host.after(RETRY_MS, () => {
      this.cancelPause = null;
      this.parts.wake();
    });
  }

  private send(batch: WriteBatch, blocked: ReadonlySet<string>): void {
    const { guarded, host, timeoutMs } = this.parts;
    const { writes } = batch;
    const sentMs = host.nowMs();
    const sinceMs = Math.min(...writes.map((write) => this.countedFrom(write)));
    this.calls += 1;
    this.statistics.calls += 1;
    invariant(!this.isDeleting, 'a write overtakes a flush');
    const piggyback = this.turns.piggyback(batch.mayEndTurn, (name) => batch.isFull || blocked.has(name));
    const call = new BatchCall(batch, piggyback);
    for (const name of batch.names) {
      invariant(!this.busy.has(name), 'a key is in two calls at once');
      this.busy.add(name);
    }
    const end = (): void => {
      this.calls -= 1;
      for (const name of batch.names) this.busy.delete(name);
      this.parts.wake();
    };
    const wasFull = this.alarm.isRaised;
    const settled = this.parts.collector.sending(batch.leased());
    guarded.send({
      transaction: call.transaction,
      timeoutMs: Math.max(CALL_MS_MIN, timeLeftMs(host, sinceMs, timeoutMs)),
      isIndivisible: writes.length === 1,
      isLarge: batch.isLarge,
      done: (answer) => {
        end();
        for (const outcome of call.answered(answer)) this.finish(outcome, host.nowMs() - sentMs);
        settled();
      },
      failed: (reported) => {
        end();
        const failure = call.failed(reported, this.parts.large.mark.exists);
        for (const name of batch.names) this.parts.cache.doubt(name);
        if (failure.type !== 'unknown') settled();
        // The operations for turns may be all that etcd objects to. The next calls go without them.
        const mayBePiggyback =
          call.hasPiggyback &&
          failure.type === 'refused' &&
          (failure.isAboutOne || (failure.isFull && wasFull));
        if (mayBePiggyback || (isTooLong(failure) && this.shorten(batch))) this.resume(writes);
        else this.handle(writes, failure, wasFull);
      },
    });
  }

  /** Makes the next transaction for these writes shorter. Returns false if that is impossible. */
  private shorten(batch: WriteBatch): boolean {
    // A batch above its own limit is a single write.
    if (batch.operations > 1 && batch.operations <= batch.operationsMax)
      this.parts.client.shortenBelow(batch.operations);
    else if (batch.hasOptionalParts) for (const write of batch.writes) write.keepsTails = true;
    else return false;
    return true;
  }

  private finish({ isDone, states, writes }: Outcome, callMs: number): void {
    for (const [name, held] of states) {
      if (isDone) this.turns.feed.noteWritten(name, held);
      else this.parts.cache.put(name, held);
      this.parts.collector.note(name, held.lease);
      if (held.lease !== 0n) this.parts.clock.deadlines.extend(held.lease);
    }
    if (isDone) {
      if (states.some(([, { record }]) => record !== null)) this.alarm.isRaised = false;
      for (const { reply, write } of writes) write.answer(reply);
      return;
    }
    this.statistics.conflicts += writes.length;
    this.conflicts.runAgain(
      writes.map(({ write }) => write),
      new Map(states),
      callMs,
    );
  }

  /** `wasFull`: whether etcd had raised the alarm of its quota when the call was sent. */
  private handle(writes: readonly Write[], failure: CallFailure, wasFull: boolean): void {
    if (failure.type === 'notDone') {
      if (failure.reason === 'lease') this.parts.leases.forget();
      // etcd may come back from a snapshot.
      for (const write of [...writes, ...this.waiting]) if (write.known.size > 0) write.known = new Map();
      const { lossText: text } = failure;
      if (text !== undefined)
        for (const write of writes) write.losses = { count: (write.losses?.count ?? 0) + 1, text };
      this.pause();
      this.resume(writes);
    } else if (failure.type === 'refused' && (!failure.isFull || wasFull)) {
      this.refuse(
        writes,
        failure.reply,
        failure.isAboutOne || (failure.isFull && writes.some(storesNothing)),
      );
    } else {
      if (failure.type === 'refused') this.alarm.check();
      const reason = failure.type === 'refused' ? 'its database has just reached the quota' : failure.text;
      const nowMs = this.parts.host.nowMs();
      for (const { answer, startedMs } of writes) answer(outcomeUnknown(reason, nowMs - startedMs));
    }
  }

  /** If only one of several writes is the reason, each is sent by itself. */
  private refuse(writes: readonly Write[], reply: ErrorReply, isAboutOne: boolean): void {
    if (isAboutOne && writes.length > 1) {
      for (const write of writes) write.isAlone = true;
      this.resume(writes);
    } else for (const { answer } of writes) answer(reply);
  }

  private countedFrom({ place, startedMs: arrivedMs }: Write): number {
    const startedMs = Math.max(arrivedMs, place?.pipeline.progressMs ?? arrivedMs);
    const { guarded, large } = this.parts;
    return Math.min(Math.max(startedMs, large.progressMs, guarded.progressMs), startedMs + EXTENSION_MS_MAX);
  }

  /** Nothing was done for a write that still waits. */
  private endOverdue(): void {
    const { host, outages, timeoutMs } = this.parts;
    const oldest = this.waiting[0];
    const isOverdue = (write: Write): boolean => hasTimedOut(host, this.countedFrom(write), timeoutMs);
    if (this.isDeleting || oldest === undefined || !isOverdue(oldest)) return;
    const overdue = new Set(this.waiting.filter(isOverdue));
    this.waiting = this.waiting.filter((write) => !overdue.has(write));
    for (const { answer, losses, startedMs } of overdue) {
      const isOwnFault = losses !== undefined && losses.count >= EXPLAINING_LOSSES_MIN;
      answer(isOwnFault ? keepsFailing(losses.count, losses.text) : outages.explainWait(startedMs));
    }
  }
}

/** In a turn or a pipeline, a write that changes nothing is compared along with the others, because a read would keep them all waiting. */
function keepsOthersWaiting({ conflicts, isAlone, place, turn }: Write): boolean {
  if (turn !== 0) return true;
  return Boolean(place?.previous ?? place?.next) && !isAlone && conflicts < COMPARED_CONFLICTS_MAX;
}

/** A full etcd takes such a write if it comes by itself. */
function storesNothing({ trial }: Write): boolean {
  return [...(trial?.changes.values() ?? [])].every((record) => record === null);
}
