/**
 * Writes that this node has forwarded to the leader for its own clients, until their outcome is known. All went to one leader in
 * one term, because nothing is sent elsewhere while one of them is open.
 */

import type { Excuses } from '../../../../../base/progress/timeouts.js';
import type { Reply } from '../../../../../base/resp/reply.js';
import { invariant } from '../../../../../protocols/consensus/invariant.js';
import type { LogIndex, NodeId, Term } from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import type { ReadCommand } from '../../../../store/command.js';
import type { SenderRecord } from '../../../../store/receipts/receipt-table.js';
import type { Answer } from '../../../contract/engine.js';
import { notCommittedInTime } from '../../../contract/error-replies.js';
import type { Host } from '../../../contract/host.js';
import type {
  Forward,
  ForwardGap,
  ForwardOrder,
  ForwardReminder,
} from '../../../contract/replica-message.js';
import { hasTimedOut } from '../../../contract/timeouts.js';
import type { WriteBatch } from './write-batch.js';

/** Leaves room to count up within the range of exact integers in a double. */
const FIRST_REQUEST_MAX = 2 ** 52;

/** What this node knows of a group, from its replica or from a routing update. */
export interface GroupView {
  readonly leader: NodeId | null;
  readonly term: Term;
  readonly commitIndex: LogIndex;
}

export interface ForwardDependencies {
  readonly host: Pick<Host, 'nowMs' | 'random' | 'steps'>;
  readonly requestMs: number;
  readonly electionMs: number;
  /** See `Host.send`. */
  send(to: NodeId, message: Forward | ForwardReminder): boolean;
  /** A linearizable read from a replica on any node. Left out for a group that is always on this node. */
  read?(command: ReadCommand, answer: Answer): void;
}

export type CommittedLog = Pick<RaftCore, 'committedEntries' | 'firstLogIndex'>;

/** The reply to `write`, which has the place `at` in its batch; undefined if it was not done and never will be. */
export type Outcomes = (open: OpenBatch, write: WriteBatch, at: number) => Reply | undefined;

/** How a node learns the outcome of writes that their leader does not answer. */
export interface WriteProtocol {
  /** Whether the leader gives each entry an id. */
  readonly wantsIds: boolean;
  /** Whether a deposed leader sends its overwritten writes to the next one. Its later writes then wait for their outcome. */
  readonly resendsOwnWrites: boolean;
  /** The numbers of the unanswered writes that were repeated as empty entries. */
  readonly voided?: Set<number>;
  /** What to send in place of a batch that the leader lacks, if not the batch itself. */
  repetitionOf?(batch: WriteBatch): WriteBatch;
  /** Called at every tick while the leader of the open writes still leads. */
  remindLeader?(oldest: OpenBatch): void;
  /** The connection to that leader broke. */
  connectionLost(oldest: OpenBatch): void;
  /** It is up again, and that node still leads. */
  connectionBack?(): void;
  /** `record` and `log` must include an entry of a later term than that of the open writes. */
  outcomesFrom(record: SenderRecord, log: CommittedLog): Outcomes;
  /** Called at every tick once a later term has committed an entry, if this node has no log that says which writes came before it. */
  settleWithoutLog?(): void;
}

export type MakeWriteProtocol = (forwarded: ForwardedWrites) => WriteProtocol;

export interface OpenBatch {
  readonly batch: WriteBatch;
  /** The number of its first write. */
  readonly request: number;
  /** The entries can only come after this index: everything committed before sending is in that leader's log. */
  readonly afterIndex: LogIndex;
  /** Whether it was sent to its leader more than once. */
  isRepeated: boolean;
}

export class ForwardedWrites {
  /** The leader of the newest write, and the only term in which that may propose it. */
  leader: NodeId = '';
  term: Term = 0;
  /** The connection has broken since the newest write, and the leader cannot be asked which of the open ones have arrived. */
  isLost = false;
  /** In the order of the request numbers, of which each write has one. */
  batches: OpenBatch[] = [];
  nextRequest: number;
  /** The sender in the ids of this process's writes to one group. */
  readonly incarnation: number;

  /**
   * Numbers start at a random value: the leader may answer a write from before this node restarted, and that
   * answer must not be mistaken for a current one.
   */
  constructor(readonly group: ForwardDependencies) {
    this.incarnation = Math.floor(group.host.random() * FIRST_REQUEST_MAX);
    this.nextRequest = this.incarnation + 1;
  }

  get isEmpty(): boolean {
    return this.batches.length === 0;
  }

  /** Whether there is a write that the leader of `term` may never answer. */
  hasDoubtful(term: Term): boolean {
    return !this.isEmpty && (this.isLost || this.term !== term);
  }

  /** Returns false if the batch was not sent. It then uses up no numbers, because the leader would wait for them. */
  send(batch: WriteBatch, protocol: WriteProtocol, view: GroupView): boolean {
    const { commitIndex: afterIndex, leader, term } = view;
    invariant(leader !== null && !this.hasDoubtful(term), 'a write has no leader, or overtakes an open one');
    this.term = term;
    this.leader = leader;
    this.isLost = false;
    const open: OpenBatch = { batch, request: this.nextRequest, afterIndex, isRepeated: false };
    this.group.host.steps.forwarded(batch.waiters.origin, open.request);
    if (!this.group.send(leader, this.messageOf(open, batch, protocol))) return false;
    this.nextRequest += batch.count;
    this.batches.push(open);
    return true;
  }

  /** Sends the batches that close a gap. If its writes were given up, the batch behind it tells the leader so. */
  repeat(leader: NodeId, { count, requestId }: ForwardGap, protocol: WriteProtocol): void {
    if (leader !== this.leader) return;
    const end = requestId + count;
    const missing = this.batches.filter(
      ({ request }, at) => request >= requestId && (request < end || (at === 0 && request === end)),
    );
    for (const open of missing) {
      open.isRepeated = true;
      this.group.send(
        leader,
        this.messageOf(open, protocol.repetitionOf?.(open.batch) ?? open.batch, protocol),
      );
    }
  }

  /** The writes that `leader` answers, which may be any part of a batch; null if they were already answered or sent to another node. */
  take(leader: NodeId, request: number, count: number, isRefused: boolean): WriteBatch | null {
    const place = this.batches.findIndex((each) => request < each.request + each.batch.count);
    const open = this.batches[place];
    if (open === undefined || leader !== this.leader) return null;
    // The node may have proposed the other copy while it still led, so only the log can decide.
    if (isRefused && open.isRepeated) return null;
    const { batch } = open;
    const from = request - open.request;
    const to = from + count;
    if (from < 0 || to > batch.count) return null;
    const before = from > 0 ? [{ ...open, batch: batch.slice(0, from) }] : [];
    const after =
      to < batch.count ? [{ ...open, request: request + count, batch: batch.slice(to, batch.count) }] : [];
    this.batches.splice(place, 1, ...before, ...after);
    return batch.slice(from, to);
  }

  takeAll(): readonly OpenBatch[] {
    return this.batches.splice(0);
  }

  expire(excuses: Excuses): void {
    const { host, requestMs } = this.group;
    const expired = new Set(
      this.batches.filter(({ batch }) => hasTimedOut(host, batch.waiters.startedMs, requestMs, excuses)),
    );
    if (expired.size > 0) this.batches = this.batches.filter((each) => !expired.has(each));
    for (const { batch } of expired)
      batch.answerAll(notCommittedInTime(host.nowMs() - batch.waiters.startedMs));
  }

  orderOf({ request }: OpenBatch, protocol: WriteProtocol): ForwardOrder {
    const { incarnation } = this;
    const firstOpen = this.batches[0]?.request ?? request;
    return protocol.wantsIds ? { incarnation, firstOpen, wantsIds: true } : { incarnation, firstOpen };
  }

  private messageOf(open: OpenBatch, batch: WriteBatch, protocol: WriteProtocol): Forward {
    const { term } = this;
    const requestId = open.request;
    const { bytes, count, end, start } = batch;
    const order = this.orderOf(open, protocol);
    const { generation } = batch.waiters;
    const message: Forward =
      count === 1
        ? { type: 'forward', requestId, term, order, payload: batch.payload }
        : { type: 'forward', requestId, term, order, payload: bytes.subarray(start, end), count };
    return generation === undefined ? message : Object.assign(message, { generation });
  }
}
