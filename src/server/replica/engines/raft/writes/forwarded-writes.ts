/**
 * Writes that this node has forwarded to the leader for its own clients, until their outcome is known. All went to one leader in
 * one term, because nothing is sent elsewhere while one of them is open.
 */

import type { Excuses } from '../../../../../base/progress/timeouts.js';
import { invariant } from '../../../../../protocols/consensus/invariant.js';
import type { LogIndex, NodeId, Term } from '../../../../../protocols/consensus/types.js';
import { notCommittedInTime } from '../../../contract/error-replies.js';
import type { Host } from '../../../contract/host.js';
import type {
  Forward,
  ForwardGap,
  ForwardOrder,
  ForwardReminder,
} from '../../../contract/replica-message.js';
import { hasTimedOut, type TimeoutHost } from '../../../contract/timeouts.js';
import type { WriteBatch } from './write-batch.js';

/** Leaves room to count up within the range of exact integers in a double. */
const FIRST_REQUEST_MAX = 2 ** 52;

const REMINDER_BACKOFF_MAX = 4;

/** A batch, the leader that it is sent to, and where in the log its entries can be. */
export interface ForwardedBatch {
  readonly batch: WriteBatch;
  readonly leader: NodeId;
  /** The only term in which the leader may propose the batch. */
  readonly term: Term;
  /** The entries can only come after this index: everything committed before sending is in that leader's log. */
  readonly afterIndex: LogIndex;
  /** Whether its entries get ids, which needs cluster version 10. */
  readonly hasIds: boolean;
}

export interface OpenBatch extends ForwardedBatch {
  /** The number of its first write. */
  readonly request: number;
  /** Whether it was sent to its leader more than once. */
  isRepeated: boolean;
}

export class ForwardedWrites {
  /** The term of the newest write. */
  term: Term = 0;
  /** The connection has broken since the newest write: the open ones may or may not have arrived. */
  isLost = false;
  private leader: NodeId | null = null;
  /** In the order of the request numbers, of which each write has one. */
  private batches: OpenBatch[] = [];
  private lastRequest: number;
  /** The sender in the ids of this process's writes to one group. */
  readonly incarnation: number;
  /** The oldest open write as of the last tick, and when the leader is reminded of it next. */
  private stalled = { request: 0, remindAtMs: 0, delayMs: 0 };

  /**
   * Numbers start at a random value: the leader may answer a write from before this node restarted, and that
   * answer must not be mistaken for a current one.
   */
  constructor(
    private readonly timeoutMs: number,
    host: Pick<Host, 'random'>,
  ) {
    this.lastRequest = Math.floor(host.random() * FIRST_REQUEST_MAX);
    this.incarnation = this.lastRequest;
  }

  get isEmpty(): boolean {
    return this.batches.length === 0;
  }

  /** Whether there is a write that the leader of `term` may never answer. */
  hasDoubtful(term: Term): boolean {
    return !this.isEmpty && (this.isLost || this.term !== term);
  }

  /** Returns the message to send. No write may be doubtful in its term. */
  add(forwarded: ForwardedBatch): Forward {
    invariant(!this.hasDoubtful(forwarded.term), 'a write overtakes one whose outcome is open');
    this.term = forwarded.term;
    this.leader = forwarded.leader;
    this.isLost = false;
    const open = { request: this.lastRequest + 1, isRepeated: false, ...forwarded };
    this.lastRequest += forwarded.batch.count;
    this.batches.push(open);
    return this.messageOf(open);
  }

  /** Undoes `add` for a message that could not be sent. The leader would otherwise wait for its numbers. */
  removeNewest(): void {
    this.lastRequest -= this.batches.pop()?.batch.count ?? 0;
  }

  /** The messages that close a gap. If its writes were given up, the batch behind it tells the leader so. */
  repeat(
    leader: NodeId,
    { count, requestId }: ForwardGap,
    copyOf = (batch: WriteBatch): WriteBatch => batch,
  ): readonly Forward[] {
    if (leader !== this.leader) return [];
    const end = requestId + count;
    const missing = this.batches.filter(
      ({ request }, at) => request >= requestId && (request < end || (at === 0 && request === end)),
    );
    for (const open of missing) open.isRepeated = true;
    return missing.map((open) => this.messageOf({ ...open, batch: copyOf(open.batch) }));
  }

  isRepeated(request: number): boolean {
    return this.batches.find((each) => request < each.request + each.batch.count)?.isRepeated === true;
  }

  /** The writes that `leader` answers, which may be any part of a batch; null if they were already answered or sent to another node. */
  take(leader: NodeId, request: number, count: number): WriteBatch | null {
    const place = this.batches.findIndex((each) => request < each.request + each.batch.count);
    const forwarded = this.batches[place];
    if (forwarded?.leader !== leader) return null;
    const { batch } = forwarded;
    const from = request - forwarded.request;
    const to = from + count;
    if (from < 0 || to > batch.count) return null;
    const before = from > 0 ? [{ ...forwarded, batch: batch.slice(0, from) }] : [];
    const after =
      to < batch.count
        ? [{ ...forwarded, request: request + count, batch: batch.slice(to, batch.count) }]
        : [];
    this.batches.splice(place, 1, ...before, ...after);
    return batch.slice(from, to);
  }

  takeAll(): readonly OpenBatch[] {
    const taken = this.batches;
    this.batches = [];
    return taken;
  }

  /** Whether the fate of all open writes can be learned. The cluster version never falls, so the oldest decides. */
  get haveIds(): boolean {
    return this.batches[0]?.hasIds === true;
  }

  peerLost(peer: NodeId): void {
    if (peer !== this.leader) return;
    if (this.haveIds) this.stalled = { request: this.batches[0]?.request ?? 0, remindAtMs: 0, delayMs: 0 };
    else this.isLost = true;
  }

  /**
   * A reminder, if the oldest write has been open for `delayMs`; later ones follow at growing intervals. Without it, a message that was lost
   * with no other behind it would be missed by nobody.
   */
  reminderDue(nowMs: number, delayMs: number): ForwardReminder | null {
    const [oldest] = this.batches;
    if (oldest?.hasIds !== true) return null;
    const { stalled } = this;
    if (stalled.request !== oldest.request) {
      this.stalled = { request: oldest.request, remindAtMs: nowMs + delayMs, delayMs };
      return null;
    }
    if (nowMs < stalled.remindAtMs) return null;
    stalled.delayMs = Math.min(Math.max(2 * stalled.delayMs, delayMs), REMINDER_BACKOFF_MAX * delayMs);
    stalled.remindAtMs = nowMs + stalled.delayMs;
    return {
      type: 'forwardReminder',
      requestId: this.lastRequest + 1,
      term: this.term,
      order: this.orderOf(oldest),
    };
  }

  expire(host: TimeoutHost, excuses: Excuses): void {
    const expired = new Set(
      this.batches.filter(({ batch }) => hasTimedOut(host, batch.waiters.startedMs, this.timeoutMs, excuses)),
    );
    if (expired.size > 0) this.batches = this.batches.filter((each) => !expired.has(each));
    for (const { batch } of expired)
      batch.answerAll(notCommittedInTime(host.nowMs() - batch.waiters.startedMs));
  }

  private orderOf({ hasIds, request }: OpenBatch): ForwardOrder {
    const { incarnation } = this;
    const firstOpen = this.batches[0]?.request ?? request;
    return hasIds ? { incarnation, firstOpen, wantsIds: true } : { incarnation, firstOpen };
  }

  private messageOf(open: OpenBatch): Forward {
    const { batch, request: requestId, term } = open;
    const { bytes, count, end, start } = batch;
    const order = this.orderOf(open);
    const { generation } = batch.waiters;
    const message: Forward =
      count === 1
        ? { type: 'forward', requestId, term, order, payload: batch.payload }
        : { type: 'forward', requestId, term, order, payload: bytes.subarray(start, end), count };
    return generation === undefined ? message : Object.assign(message, { generation });
  }
}
