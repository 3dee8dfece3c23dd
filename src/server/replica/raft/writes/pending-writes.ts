/** Writes that this node proposed as leader, by log index, until their outcome is known. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { Applying } from '../../../../contracts/report/applying.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { LogIndex, Term } from '../../../../protocols/consensus/types.js';
import type { Answer } from '../../engine.js';
import { hiddenBySnapshot, notCommittedInTime, overwritten, writeBehindLog } from '../../error-replies.js';
import { Queue } from '../../queue.js';

interface PendingWrite {
  readonly index: LogIndex;
  readonly term: Term;
  readonly answer: Answer;
  readonly startedMs: number;
}

export class PendingWrites {
  /**
   * From the most recent term in which this node led, in log order, which is also the order of the answers.
   */
  private readonly latest = new Queue<PendingWrite>();
  private latestTerm: Term = 0;
  /** From earlier terms in which it led, oldest first; each has a different index. */
  private readonly former = new Map<LogIndex, PendingWrite>();

  constructor(private readonly timeoutMs: number) {}

  add(index: LogIndex, term: Term, nowMs: number, answer: Answer): void {
    if (term !== this.latestTerm) this.beginTerm(term);
    // This node may have proposed another write at this index while it led before. That one is lost only once
    // another entry is committed there, so it moves to `former` and is answered as unknown.
    const former = this.takeFormer(index);
    if (former !== undefined) former.answer(notCommittedInTime(nowMs - former.startedMs));
    this.latest.push({ index, term, answer, startedMs: nowMs });
  }

  /** The entry at `index` was applied and the machine returned `reply`. */
  applied(index: LogIndex, term: Term, reply: Reply): void {
    const pending = this.latest.first?.index === index ? this.latest.shift() : this.takeFormer(index);
    if (pending !== undefined) pending.answer(pending.term === term ? reply : overwritten());
    invariant((this.latest.first?.index ?? Infinity) > index, () => `entry ${index} skips a write`);
  }

  /**
   * The first entry of the leader of `term` was applied at `index`. Terms never decrease along a log, so
   * writes proposed in earlier terms at this index or later can never be committed.
   */
  termBegan(index: LogIndex, term: Term): void {
    this.answerWhere((pending) => pending.index >= index && pending.term < term, overwritten);
  }

  /** A snapshot replaced everything up to `index`. */
  covered(index: LogIndex): void {
    this.answerWhere((pending) => pending.index <= index, hiddenBySnapshot);
  }

  /** Answers writes that have timed out; their entries may still be committed later. `progress`: how far the node has applied its log. */
  expire(nowMs: number, progress?: Applying): void {
    for (const pending of this.former.values()) {
      if (nowMs - pending.startedMs < this.timeoutMs) return;
      this.former.delete(pending.index);
      pending.answer(notCommittedInTime(nowMs - pending.startedMs));
    }
    for (let first = this.latest.first; first !== undefined; first = this.latest.first) {
      if (nowMs - first.startedMs < this.timeoutMs) return;
      this.latest.shift();
      const waitedMs = nowMs - first.startedMs;
      const isCommitted = progress !== undefined && first.index <= progress.committed;
      first.answer(isCommitted ? writeBehindLog(progress, waitedMs) : notCommittedInTime(waitedMs));
    }
  }

  get size(): number {
    return this.former.size + this.latest.size;
  }

  private beginTerm(term: Term): void {
    invariant(term > this.latestTerm, 'a write is proposed in an earlier term');
    for (const pending of this.latest.takeAll()) this.former.set(pending.index, pending);
    this.latestTerm = term;
  }

  private takeFormer(index: LogIndex): PendingWrite | undefined {
    if (this.former.size === 0) return undefined;
    const pending = this.former.get(index);
    this.former.delete(index);
    return pending;
  }

  private answerWhere(isMeant: (pending: PendingWrite) => boolean, reply: () => Reply): void {
    const meant = [...this.former.values()].filter(isMeant);
    for (const { index } of meant) this.former.delete(index);
    for (const pending of this.latest.takeAll()) {
      if (isMeant(pending)) meant.push(pending);
      else this.latest.push(pending);
    }
    for (const pending of meant) pending.answer(reply());
  }
}
