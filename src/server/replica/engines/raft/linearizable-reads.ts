/**
 * Reads that must see every write answered before they started (dissertation, section 6.4). All reads of one
 * turn share one confirmation by a majority. They see no key whose time was over when they started. The leader that confirms them
 * ensures that: here for its own reads, and in `follower-reads.ts` for those of others.
 */

import type { Excuses } from '../../../../base/progress/timeouts.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { LogIndex } from '../../../../protocols/consensus/types.js';
import type { ReadCommand } from '../../../store/command.js';
import type { Answer } from '../../contract/engine.js';
import { readBehindLog, readUnconfirmed } from '../../contract/error-replies.js';
import type { Host } from '../../contract/host.js';
import { hasTimedOut } from '../../contract/timeouts.js';
import type { ClockEntries } from './clock-entries.js';

export interface Read {
  readonly command: ReadCommand;
  readonly answer: Answer;
  /** The read's name in the trace; null if there were no subscribers when it arrived. */
  readonly origin: string | null;
}

interface ReadBatch {
  /** It is higher for a later batch. */
  readonly number: number;
  reads: readonly Read[];
  readonly startedMs: number;
  /** When confirmation was last requested; lost requests are repeated. */
  askedMs: number;
  /** Of all its requests: on a slow network, answers arrive after the next request. */
  readonly contexts: number[];
  /** The machine must have applied this index before the reads are answered. */
  index: LogIndex;
  /** The time by which keys must have expired. Null unless this node has asked as the leader. */
  timeMs: number | null;
}

/** What the reads need from the engine. */
export interface ReadPorts extends Pick<ClockEntries, 'beginRead' | 'expireBy'> {
  /** Requests a confirmation. `ready` or `refused` is called with `context` later, or never. */
  requestRead(context: number, reads: readonly Read[]): void;
  appliedIndex(): LogIndex;
  answer(reads: readonly Read[]): void;
}

export class LinearizableReads {
  private gathering: Read[] = [];
  private readonly unconfirmed = new Set<ReadBatch>();
  /** By context. */
  private readonly asked = new Map<number, ReadBatch>();
  private confirmed: ReadBatch[] = [];
  private lastContext = 0;

  constructor(
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly ports: ReadPorts,
    private readonly timeoutMs: number,
    private readonly askAgainMs: number,
  ) {}

  add(command: ReadCommand, answer: Answer, origin: string | null = null): void {
    this.gathering.push({ command, answer, origin });
  }

  /** Requests a confirmation for the reads of this turn. */
  requestConfirmation(): void {
    if (this.gathering.length === 0) return;
    const nowMs = this.host.nowMs();
    const batch: ReadBatch = {
      number: this.lastContext,
      reads: this.gathering,
      startedMs: nowMs,
      askedMs: nowMs,
      contexts: [],
      index: 0,
      timeMs: null,
    };
    this.gathering = [];
    this.unconfirmed.add(batch);
    this.ask(batch);
  }

  /**
   * The confirmation also serves the earlier batches, whose own may be lost or refused. If they were answered later, a read could show newer
   * keys than the next one of its connection. For the same reason, a batch needs at least the index of those before it.
   */
  ready(context: number, index: LogIndex): void {
    const asking = this.asked.get(context);
    if (asking === undefined) return;
    const { number, timeMs } = asking;
    const indexMin = Math.max(index, this.confirmed.at(-1)?.index ?? 0);
    for (const batch of [...this.unconfirmed]) {
      if (batch.number > number) continue;
      this.forget(batch);
      batch.index = Math.max(batch.index, indexMin);
      batch.timeMs ??= timeMs;
      if (batch.index <= this.ports.appliedIndex()) this.answerOnceExpired(batch);
      else this.confirmed.push(batch);
    }
  }

  /** No node could confirm the read. It is repeated at the next tick, until it times out. */
  refused(context: number): void {
    const batch = this.asked.get(context);
    if (batch === undefined) return;
    this.asked.delete(context);
    batch.askedMs = Number.NEGATIVE_INFINITY;
  }

  /** The machine has applied entries up to `index`. */
  applied(index: LogIndex): void {
    if (this.confirmed.length === 0) return;
    const ripe = this.confirmed.filter((batch) => batch.index <= index);
    if (ripe.length === 0) return;
    this.confirmed = this.confirmed.filter((batch) => batch.index > index);
    for (const batch of ripe) this.answerOnceExpired(batch);
  }

  /** Removes and returns all reads that are not answered. */
  takeAll(): readonly Read[] {
    const reads = [...this.confirmed, ...this.unconfirmed]
      .flatMap((batch) => batch.reads)
      .concat(this.gathering);
    this.gathering = [];
    this.confirmed = [];
    this.unconfirmed.clear();
    this.asked.clear();
    return reads;
  }

  /** Whether every read that was added has been answered. */
  get isEmpty(): boolean {
    return this.gathering.length === 0 && this.isIdle;
  }

  get isIdle(): boolean {
    return this.unconfirmed.size + this.confirmed.length === 0;
  }

  /** Answers reads that have timed out, and repeats refused or lost requests. */
  tick(excuses?: Excuses): void {
    if (this.isIdle) return;
    const nowMs = this.host.nowMs();
    // The entry that was to expire keys may have been refused, or lost with the leadership.
    this.applied(this.ports.appliedIndex());
    for (const batch of this.unconfirmed) {
      if (this.gaveUp(batch, excuses)) this.forget(batch);
      else if (nowMs - batch.askedMs >= this.askAgainMs) {
        batch.askedMs = nowMs;
        this.ask(batch);
      }
    }
    this.confirmed = this.confirmed.filter((batch) => !this.gaveUp(batch, excuses));
  }

  /** Contexts are never reused, so a late confirmation cannot serve a newer read. */
  private ask(batch: ReadBatch): void {
    batch.timeMs ??= this.ports.beginRead();
    this.lastContext += 1;
    this.asked.set(this.lastContext, batch);
    batch.contexts.push(this.lastContext);
    this.ports.requestRead(this.lastContext, batch.reads);
  }

  private forget(batch: ReadBatch): void {
    this.unconfirmed.delete(batch);
    for (const context of batch.contexts) this.asked.delete(context);
  }

  private answerOnceExpired(batch: ReadBatch): void {
    const expiry = batch.timeMs === null ? 'done' : this.ports.expireBy(batch.timeMs);
    if (expiry === 'done') this.answerAll(batch);
    else if (expiry === 'pending') this.confirmed.push(batch);
    else {
      // The next leader's clock decides.
      batch.timeMs = null;
      batch.askedMs = Number.NEGATIVE_INFINITY;
      this.unconfirmed.add(batch);
    }
  }

  private answerAll(batch: ReadBatch): void {
    invariant(!this.unconfirmed.has(batch), 'a read is answered without a confirmation');
    invariant(batch.index <= this.ports.appliedIndex(), 'a read is answered before its index is applied');
    const { reads } = batch;
    // Outdated tables of `unconfirmed` and `asked` still refer to the batch, and would keep its requests until a full garbage collection.
    batch.reads = [];
    this.ports.answer(reads);
  }

  private gaveUp(batch: ReadBatch, excuses: Excuses | undefined): boolean {
    if (!hasTimedOut(this.host, batch.startedMs, this.timeoutMs, excuses)) return false;
    const waitedMs = this.host.nowMs() - batch.startedMs;
    const error =
      this.unconfirmed.has(batch) || batch.index <= this.ports.appliedIndex()
        ? readUnconfirmed(waitedMs)
        : readBehindLog({ applied: this.ports.appliedIndex(), committed: batch.index }, waitedMs);
    for (const read of batch.reads) read.answer(error);
    return true;
  }
}
