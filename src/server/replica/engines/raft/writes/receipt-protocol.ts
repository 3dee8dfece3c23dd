/**
 * Finds out from the receipts what happened to writes that their leader has not answered.
 *
 * A forwarded write names the term T in which its sender considered the receiver the leader, and a node
 * proposes it only while it leads T. So if it ever gets an entry, that entry has term T, no matter when the
 * message is read. Now let an entry of a later term be committed at index i. Terms never decrease along a
 * log, so a log with this entry has entries of T only before i; the log of every later leader has it (Leader
 * Completeness, dissertation section 3.6.3); and all logs agree on the entries before it (Log Matching,
 * section 3.5). An entry of T that is not among the first i entries can therefore never be committed. So a
 * write that is not found there was not done, will not be done, and may be sent to another leader.
 *
 * The entry of a forwarded write has an id, and the receipts show which writes are among those entries, and their
 * replies (`store/receipts/receipts.ts`). A node without a replica reads the receipts from one that has it.
 */

import { singleCommand } from '../../../../store/command.js';
import { replyOnRecord, type SenderRecord } from '../../../../store/receipts/receipt-table.js';
import { RECEIPTS_READ, recordIn } from '../../../../store/receipts/receipts.js';
import type { ForwardedWrites, OpenBatch, Outcomes, WriteProtocol } from './forwarded-writes.js';
import type { WriteBatch } from './write-batch.js';

const REMINDER_BACKOFF_MAX = 4;

export class ReceiptProtocol implements WriteProtocol {
  readonly wantsIds = true;
  readonly resendsOwnWrites = true;
  readonly voided: Set<number> = new Set();
  /** The oldest open write as of the last tick, and when the leader is reminded of it next. */
  private stalled = { request: 0, remindAtMs: 0, delayMs: 0 };
  /** Whether another node is being asked for the receipts. */
  private isAsking = false;

  constructor(
    private readonly forwarded: ForwardedWrites,
    private readonly settle: (outcomes: Outcomes) => void,
  ) {}

  /** The leader needs every number to close its gap. A younger batch may only have been overtaken, so its clients have not given up yet. */
  repetitionOf(batch: WriteBatch): WriteBatch {
    const { electionMs, host } = this.forwarded.group;
    if (host.nowMs() - batch.waiters.startedMs < electionMs) return batch;
    return batch.voiding(({ first, requester }) => {
      if (requester?.hasLeft) this.voided.add(first);
      return this.voided.has(first);
    });
  }

  /**
   * Sends a reminder if the oldest write has been open for an election timeout; later ones follow at growing intervals. Without it, a message
   * that was lost with no other behind it would be missed by nobody.
   */
  remindLeader(oldest: OpenBatch): void {
    const { group, leader, nextRequest: requestId, term } = this.forwarded;
    const { stalled } = this;
    const delayMs = group.electionMs;
    const nowMs = group.host.nowMs();
    if (stalled.request !== oldest.request)
      this.stalled = { request: oldest.request, remindAtMs: nowMs + delayMs, delayMs };
    else if (nowMs >= stalled.remindAtMs) {
      stalled.delayMs = Math.min(Math.max(2 * stalled.delayMs, delayMs), REMINDER_BACKOFF_MAX * delayMs);
      stalled.remindAtMs = nowMs + stalled.delayMs;
      group.send(leader, {
        type: 'forwardReminder',
        requestId,
        term,
        order: this.forwarded.orderOf(oldest, this),
      });
    }
  }

  connectionLost({ request }: OpenBatch): void {
    this.stalled = { request, remindAtMs: 0, delayMs: 0 };
  }

  outcomesFrom(record: SenderRecord): Outcomes {
    return ({ afterIndex, request }, _write, at) => replyOnRecord(record, request + at, afterIndex + 1);
  }

  settleWithoutLog(): void {
    if (this.isAsking) return;
    const { group, incarnation, term } = this.forwarded;
    this.isAsking = true;
    group.read?.(singleCommand([RECEIPTS_READ, String(incarnation)]), (reply) => {
      this.isAsking = false;
      // After an error, the next tick asks again.
      if (typeof reply === 'string' && this.forwarded.term === term)
        this.settle(this.outcomesFrom(recordIn(reply)));
    });
  }
}
