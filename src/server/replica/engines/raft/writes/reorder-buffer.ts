/**
 * Gives the leader the forwarded writes of each node once, in the order in which that node sent them, although links may lose and
 * reorder messages. A batch that arrives early waits here, and its sender is asked for the missing ones.
 *
 * Each message names the first write that its sender still waits for. Earlier ones are dropped from then on, so a write that its
 * sender has given up never follows a later one.
 *
 * Answers may be lost too. So they are kept until their sender no longer waits for them, and repeated when it sends a reminder.
 *
 * The numbers need not outlast a term or a process: writes are bound to a term, and no node leads the same term twice.
 */

import type { NodeId, Term } from '../../../../../protocols/consensus/types.js';
import type {
  ForwardGap,
  ForwardOrder,
  ForwardReminder,
  ForwardReply,
} from '../../../contract/replica-message.js';
import { type TimeoutHost, timeLeftMs } from '../../../contract/timeouts.js';
import type { WriteBatch } from './write-batch.js';

/** Further early batches count as lost. */
const EARLY_BYTES_MAX = 64 * 1024 * 1024;

/** What one process sends in one term. */
interface Sequence {
  readonly sender: NodeId;
  /** The number of the write that is due. */
  next: number;
  /** Sorted by their numbers. */
  early: WriteBatch[];
  /** For how many ticks the same write has been missing. */
  stalledTicks: number;
  /** The answers that the sender may not have received, oldest first. */
  answers: ForwardReply[];
  /** When the newest batch arrived. */
  heardMs: number;
}

interface ReorderDependencies {
  readonly requestMs: number;
  deliver(batch: WriteBatch): void;
  send(to: NodeId, message: ForwardGap | ForwardReply): void;
}

export class ReorderBuffer {
  private readonly sequences = new Map<string, Sequence>();
  private term: Term = 0;
  private earlyBytes = 0;

  constructor(private readonly dependencies: ReorderDependencies) {}

  /** This node must lead `term`. */
  add(sender: NodeId, term: Term, order: ForwardOrder, batch: WriteBatch): void {
    const sequence = this.advance(sender, term, order);
    sequence.heardMs = batch.waiters.startedMs;
    if (batch.first <= sequence.next || this.earlyBytes < EARLY_BYTES_MAX) {
      const { early } = sequence;
      early.splice(early.findLastIndex(({ first }) => first <= batch.first) + 1, 0, batch);
      this.earlyBytes += batch.end - batch.start;
    }
    this.deliverDue(sequence);
  }

  /** Call this for each answer to writes that `add` was given in the present term. */
  answered(sender: NodeId, { incarnation }: ForwardOrder, answer: ForwardReply): void {
    this.sequences.get(`${sender} ${incarnation}`)?.answers.push(answer);
  }

  /** This node must lead the term of the reminder. */
  remind(sender: NodeId, { order, requestId, term }: ForwardReminder): void {
    const sequence = this.advance(sender, term, order);
    this.deliverDue(sequence);
    for (const answer of sequence.answers) this.dependencies.send(sender, answer);
    this.reportGaps(sequence, requestId);
  }

  get isEmpty(): boolean {
    return this.earlyBytes === 0;
  }

  /** Asks for missing writes after 2, 4, 8, … ticks, because they may only be slow. */
  tick(host: TimeoutHost): void {
    const { requestMs } = this.dependencies;
    for (const sequence of this.sequences.values()) {
      const { answers, early, heardMs } = sequence;
      if (answers.length > 0 && timeLeftMs(host, heardMs, 2 * requestMs) < 0) sequence.answers = [];
      // The sender has given these up by now.
      while (early[0] !== undefined && timeLeftMs(host, early[0].waiters.startedMs, requestMs) < 0)
        this.takeFirst(sequence);
      sequence.stalledTicks = early.length === 0 ? 0 : sequence.stalledTicks + 1;
      const ticks = sequence.stalledTicks;
      if (ticks > 1 && Number.isInteger(Math.log2(ticks))) this.reportGaps(sequence);
    }
  }

  /** Call this once the node no longer leads the term. The waiting batches are delivered, so that they are refused. */
  release(): void {
    if (this.sequences.size === 0) return;
    const batches = [...this.sequences.values()].flatMap(({ early }) => early);
    this.sequences.clear();
    this.earlyBytes = 0;
    for (const batch of batches) this.dependencies.deliver(batch);
  }

  /** The sequence of a sender, without the writes that it no longer waits for. */
  private advance(sender: NodeId, term: Term, { firstOpen, incarnation }: ForwardOrder): Sequence {
    if (term !== this.term) this.release();
    this.term = term;
    const name = `${sender} ${incarnation}`;
    let sequence = this.sequences.get(name);
    if (sequence === undefined) {
      sequence = { sender, next: firstOpen, early: [], stalledTicks: 0, answers: [], heardMs: 0 };
      this.sequences.set(name, sequence);
    }
    sequence.next = Math.max(sequence.next, firstOpen);
    const { answers } = sequence;
    while (answers[0] !== undefined && answers[0].requestId + (answers[0].following?.length ?? 0) < firstOpen)
      answers.shift();
    return sequence;
  }

  private deliverDue(sequence: Sequence): void {
    while ((sequence.early[0]?.first ?? Infinity) <= sequence.next) {
      const batch = this.takeFirst(sequence);
      if (batch?.first !== sequence.next) continue;
      sequence.next += batch.count;
      sequence.stalledTicks = 0;
      this.dependencies.deliver(batch);
    }
  }

  private takeFirst({ early }: Sequence): WriteBatch | undefined {
    const batch = early.shift();
    if (batch !== undefined) this.earlyBytes -= batch.end - batch.start;
    return batch;
  }

  /** `end`: the sender has also sent all writes before this one. */
  private reportGaps({ early, next, sender }: Sequence, end = 0): void {
    let requestId = next;
    for (const { count, first } of [...early, { first: end, count: 0 }]) {
      if (first > requestId)
        this.dependencies.send(sender, { type: 'forwardGap', requestId, count: first - requestId });
      requestId = first + count;
    }
  }
}
