/** Writes that this node proposed as leader, by log index, until their outcome is known. */

import type { Excuses } from '../../../../../base/progress/timeouts.js';
import type { Reply } from '../../../../../base/resp/reply.js';
import type { Applying } from '../../../../../contracts/report/applying.js';
import { invariant } from '../../../../../protocols/consensus/invariant.js';
import type { LogIndex, Term } from '../../../../../protocols/consensus/types.js';
import { hiddenBySnapshot, notCommittedInTime, writeBehindLog } from '../../../contract/error-replies.js';
import { hasTimedOut, type TimeoutHost } from '../../../contract/timeouts.js';
import { Queue } from '../../../shared/queue.js';
import { NOT_DONE, type Waiters, type WriteBatch } from './write-batch.js';

/** The writes of a batch that are not answered yet. They have consecutive numbers and indexes. */
interface PendingRange {
  index: LogIndex;
  first: number;
  count: number;
  readonly term: Term;
  readonly waiters: Waiters;
}

export class PendingWrites {
  /** The number of writes. */
  size = 0;
  /**
   * From the most recent term in which this node led, in log order, which is also the order of the answers.
   */
  private readonly latest = new Queue<PendingRange>();
  private latestTerm: Term = 0;
  /** Single writes from earlier terms in which it led, oldest first. Those of different terms may have the same index. */
  private former: PendingRange[] = [];

  constructor(private readonly timeoutMs: number) {}

  /** The term of the oldest write. */
  get oldestTerm(): Term {
    return (this.former[0] ?? this.latest.first)?.term ?? Number.POSITIVE_INFINITY;
  }

  /** The batch has the entries from `index` on. */
  add(index: LogIndex, term: Term, { count, first, waiters }: WriteBatch): void {
    if (term !== this.latestTerm) this.beginTerm(term);
    this.latest.push({ index, first, count, term, waiters });
    this.size += count;
  }

  /** The entry at `index` was applied and the machine returned `reply`. */
  applied(index: LogIndex, term: Term, reply: Reply): void {
    // The log has a prefix of the writes of a term, and `termBegan` removes the rest.
    const former = this.former[0]?.index === index ? this.former.shift() : undefined;
    if (former !== undefined) this.answerFirst(former, former.term === term ? reply : NOT_DONE);
    const { first } = this.latest;
    if (first?.index === index) this.answerFirst(first, first.term === term ? reply : NOT_DONE);
    if ((this.latest.first?.index ?? Infinity) <= index) invariant(false, `entry ${index} skips a write`);
  }

  /**
   * The first entry of the leader of `term` was applied at `index`. Terms never decrease along a log, so
   * writes proposed in earlier terms at this index or later can never be committed.
   */
  termBegan(index: LogIndex, term: Term): void {
    this.answerWhere(
      (pending) => pending.index >= index && pending.term < term,
      () => NOT_DONE,
    );
  }

  /** A snapshot replaced everything up to `index`. */
  covered(index: LogIndex): void {
    this.answerWhere((pending) => pending.index <= index, hiddenBySnapshot);
  }

  /** Answers writes that have timed out; their entries may still be committed later. `progress`: how far the node has applied its log. */
  expire(host: TimeoutHost, excuses?: Excuses, progress?: Applying): void {
    for (let first = this.former[0]; first !== undefined; first = this.former[0]) {
      if (!hasTimedOut(host, first.waiters.startedMs, this.timeoutMs, excuses)) return;
      this.former.shift();
      this.answerFirst(first, notCommittedInTime(host.nowMs() - first.waiters.startedMs));
    }
    for (let first = this.latest.first; first !== undefined; first = this.latest.first) {
      if (!hasTimedOut(host, first.waiters.startedMs, this.timeoutMs, excuses)) return;
      const waitedMs = host.nowMs() - first.waiters.startedMs;
      const isCommitted = progress !== undefined && first.index <= progress.committed;
      this.answerFirst(
        first,
        isCommitted ? writeBehindLog(progress, waitedMs) : notCommittedInTime(waitedMs),
      );
    }
  }

  private answerFirst(pending: PendingRange, reply: Reply): void {
    pending.index += 1;
    pending.first += 1;
    pending.count -= 1;
    this.size -= 1;
    if (pending.count === 0 && pending === this.latest.first) this.latest.shift();
    pending.waiters.answer(pending.first - 1, reply);
  }

  private beginTerm(term: Term): void {
    invariant(term > this.latestTerm, 'a write is proposed in an earlier term');
    this.former = this.former.concat(this.takeLatest());
    this.latestTerm = term;
  }

  /** One by one, because another leader or a snapshot may cut a batch anywhere. */
  private takeLatest(): readonly PendingRange[] {
    return this.latest.takeAll().flatMap(({ count, first, index, ...shared }) =>
      Array.from({ length: count }, (_, at) => ({
        index: index + at,
        first: first + at,
        count: 1,
        ...shared,
      })),
    );
  }

  private answerWhere(isMeant: (pending: PendingRange) => boolean, reply: () => Reply): void {
    const meant = this.former.filter(isMeant);
    this.former = this.former.filter((pending) => !isMeant(pending));
    for (const pending of this.takeLatest()) {
      if (isMeant(pending)) meant.push(pending);
      else this.latest.push(pending);
    }
    for (const pending of meant) this.answerFirst(pending, reply());
  }
}
