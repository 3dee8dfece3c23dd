/**
 * Routes this node's writes to the leader of one group, whether the node has a replica of the group or not. The writes of a turn form a
 * batch. The router hands it to its own replica if that leads, forwards it to another leader, or keeps it for a while if no leader is
 * known.
 *
 * A write is never executed twice: it gets another attempt only if the previous one certainly did nothing and never will. Either the
 * node that received it reports this, or the log of a later term shows it (`committed-writes.ts`). If it was done, its receipt has the reply. A
 * node without a replica reads the receipts from one that has it.
 *
 * Writes take effect in the order of their arrival here. Within a term, the leader restores that order (`reorder-buffer.ts`). Later
 * writes wait while those of an earlier term are open, and a write gets no other attempt once a later one may have taken effect (`done-writes.ts`).
 *
 * A lost write is sent again only while its client waits for it. Otherwise it could land on what that client has written since.
 */

import { SLOW_MACHINE } from '../../../../../base/progress/timeouts.js';
import { isError, type Reply } from '../../../../../base/resp/reply.js';
import { WRITE_IDS_VERSION } from '../../../../../contracts/versions/write-ids.js';
import type { LogIndex, NodeId, Term } from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import { commandBytesMax } from '../../../../store/codec/command-codec.js';
import {
  type ReadCommand,
  type Requester,
  singleCommand,
  type WriteCommand,
} from '../../../../store/command.js';
import {
  type ReceiptTable,
  replyOnRecord,
  type SenderRecord,
} from '../../../../store/receipts/receipt-table.js';
import { RECEIPTS_READ, recordIn } from '../../../../store/receipts/receipts.js';
import type { Answer } from '../../../contract/engine.js';
import {
  leaderLost,
  leftUnanswered,
  overwritten,
  stopping,
  WITHDRAWN,
} from '../../../contract/error-replies.js';
import type { Host } from '../../../contract/host.js';
import type { ForwardGap, ForwardOutcome, GroupMessage } from '../../../contract/replica-message.js';
import { excusesUnder, hasTimedOut } from '../../../contract/timeouts.js';
import { type CommittedLog, CommittedWrites } from './committed-writes.js';
import { DoneWrites } from './done-writes.js';
import { ForwardedWrites } from './forwarded-writes.js';
import { WaitingWrites } from './waiting-writes.js';
import { BatchWriter, NOT_DONE, type Waiters, type WriteBatch } from './write-batch.js';
import type { WriteProposer } from './write-proposer.js';

/** What this node knows of a group, from its replica or from a routing update. */
export interface GroupView {
  readonly leader: NodeId | null;
  readonly term: Term;
  readonly commitIndex: LogIndex;
}

export interface LocalReplica {
  readonly core: GroupView & Pick<RaftCore, 'role'>;
  readonly proposer: Pick<WriteProposer, 'add' | 'flush' | 'hasUndecidedWrites' | 'hasWrites' | 'stop'>;
}

export interface RouterDependencies {
  readonly self: NodeId;
  readonly host: Pick<Host, 'clusterVersion' | 'nowMs' | 'random' | 'steps'>;
  readonly requestMs: number;
  readonly electionMs: number;
  /** This node's replica in any state. */
  replica(): LocalReplica | null;
  /** The same, unless it may be far behind its group. */
  serving(): LocalReplica | null;
  /** The newest routing update. */
  known(): GroupView | null;
  /** Has `flush` called at the beginning of the next turn. */
  flushSoon(): void;
  /** See `Host.send`. */
  send(to: NodeId, message: Extract<GroupMessage, { type: 'forward' | 'forwardReminder' }>): boolean;
  /** A linearizable read from a replica on any node. Left out for a group that is always on this node. */
  read?(command: ReadCommand, answer: Answer): void;
}

const NO_VIEW: GroupView = { leader: null, term: 0, commitIndex: 0 };

export class WriteRouter {
  private readonly forwarded: ForwardedWrites;
  private readonly waiting: WaitingWrites;
  private readonly writer = new BatchWriter();
  /** Of the writes in `writer`. */
  private answers: Answer[] = [];
  private requesters: (Requester | undefined)[] = [];
  /** The numbers of the unanswered writes that were repeated as empty entries. */
  private readonly voided = new Set<number>();
  private arrivals = 0;
  private readonly done = new DoneWrites();
  /** Since when a later term than that of the forwarded writes is known. */
  private supersededMs: number | null = null;
  /** Whether another node is being asked for the receipts. */
  private isAsking = false;
  private isStopped = false;

  constructor(private readonly group: RouterDependencies) {
    this.forwarded = new ForwardedWrites(group.requestMs, group.host);
    this.waiting = new WaitingWrites(group.requestMs);
  }

  /** Whether no other node has yet to answer a write. */
  get isIdle(): boolean {
    return this.forwarded.isEmpty;
  }

  /** Whether earlier writes are still waiting to be sent, perhaps again. */
  get mustWait(): boolean {
    return !this.waiting.isEmpty || this.isInDoubt;
  }

  /** Adds a write from a client of this node to the batch of this turn. */
  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void {
    if (this.isStopped) {
      answer(stopping());
      return;
    }
    const { origin } = this.group.host.steps;
    // A write that may be withdrawn, or that is traced, needs a record of its own.
    const isAlone = isWanted !== undefined || origin !== null;
    this.collect(command, answer, isAlone);
    if (isAlone) this.send(this.takeBatch(origin, isWanted));
    else if (this.answers.length === 1) this.group.flushSoon();
  }

  /** Routes the writes that have arrived since the last call. */
  flush(): void {
    // An answer that is known at once may lead to another write.
    while (this.answers.length > 0) this.send(this.takeBatch(null, undefined));
  }

  /** Keeps the batch instead if there is no other node to send it to, or if earlier writes must be sent first. */
  private readonly forward = (batch: WriteBatch): void => {
    const { forwarded, group } = this;
    const { commitIndex, leader, term } = this.view;
    if (leader === null || leader === group.self || this.mustWait || group.replica()?.proposer.hasWrites) {
      this.waiting.add(batch);
      return;
    }
    const message = forwarded.add({ leader, term, afterIndex: commitIndex, batch, hasIds: this.hasReceipts });
    this.supersededMs = null;
    group.host.steps.forwarded(batch.waiters.origin, message.requestId);
    // If this batch does not wait for the replica's own writes, as when that has left the group, they must not be sent again behind it.
    if (group.replica()?.proposer.hasUndecidedWrites) this.done.noteAny(batch.first);
    if (group.send(leader, message)) return;
    forwarded.removeNewest();
    this.waiting.add(batch);
  };

  /** Repeats the messages that the leader lacks. It ignores those that were only slow. */
  resend(leader: NodeId, gap: ForwardGap): void {
    for (const message of this.forwarded.repeat(leader, gap, (batch) => this.withoutLeft(batch)))
      this.group.send(leader, message);
  }

  /** The leader's answers to forwarded writes, from the one with the number `request` on. */
  forwardAnswered(leader: NodeId, request: number, outcomes: readonly ForwardOutcome[]): void {
    const isRefused = outcomes.includes(null);
    // The node may have proposed the other copy while it still led, so only the log can decide.
    if (isRefused && this.forwarded.isRepeated(request)) return;
    const batch = this.forwarded.take(leader, request, outcomes.length);
    if (batch === null) return;
    // An answer may lead to another write, which must not overtake those that were refused.
    if (isRefused)
      for (const [at, write] of batch.split().entries()) if (outcomes[at] === null) this.waiting.add(write);
    outcomes.forEach((outcome, at) => {
      if (outcome === null) return;
      if (!isError(outcome.value, 'TRYAGAIN')) this.done.note(batch, at);
      batch.waiters.answer(batch.first + at, outcome.value);
    });
    // The node that has just refused is asked again only at the next tick.
    if (this.forwarded.isEmpty && this.isSuperseded) this.retryWaiting();
  }

  /** Called when a new leader may be known. */
  retryWaiting(): void {
    if (this.waiting.isEmpty || this.isInDoubt) return;
    for (const batch of this.waiting.takeAll()) {
      if (batch.waiters.isWanted?.() === false) batch.answerAll(WITHDRAWN);
      else if (this.done.hasOvertaken(batch)) batch.answerAll(overwritten());
      else this.send(batch);
    }
  }

  /** The connection to `peer` broke. */
  peerLost(peer: NodeId): void {
    this.forwarded.peerLost(peer);
  }

  /** The connection to `peer` is up again. If it still leads, only the next term would show what it received, and that may be far off. */
  peerBack(peer: NodeId): void {
    const { leader, term } = this.view;
    if (peer === leader && term === this.forwarded.term && this.forwarded.isLost) this.giveUp();
  }

  /** An entry of `term` is committed in `log`: writes forwarded in earlier terms are in the log before it, or never will be. */
  termBegan(term: Term, log: CommittedLog, receipts: Pick<ReceiptTable, 'recordOf'>): void {
    const { forwarded } = this;
    if (!forwarded.isEmpty && forwarded.term < term)
      this.settle(receipts.recordOf(forwarded.incarnation), log);
    this.retryWaiting();
  }

  /** Call this at every tick, and whenever the way to the group may have changed. */
  update(): void {
    if (this.forwarded.isEmpty && this.waiting.isEmpty) return;
    const { host } = this.group;
    if (this.group.serving() === null) this.settleSuperseded();
    this.remindLeader();
    const excuses = excusesUnder(this.view.leader);
    this.forwarded.expire(host, excuses);
    this.waiting.expire(host, excuses);
    this.retryWaiting();
  }

  /** Accepts no new work. */
  stop(): void {
    this.flush();
    this.group.replica()?.proposer.stop();
    this.isStopped = true;
    for (const batch of this.waiting.takeAll()) batch.answerAll(stopping());
  }

  /** An update that is older than the replica is ignored: the log may be past the entry that would decide a write of its term. */
  private get view(): GroupView {
    const { group } = this;
    const serving = group.serving();
    if (serving !== null) return serving.core;
    const known = group.known() ?? NO_VIEW;
    return known.term < (group.replica()?.core.term ?? 0) ? NO_VIEW : known;
  }

  /** Whether there is a write that the present leader may never answer. */
  private get isInDoubt(): boolean {
    if (this.group.serving()?.proposer.hasUndecidedWrites && this.hasReceipts) return true;
    return !this.forwarded.isEmpty && this.forwarded.hasDoubtful(this.view.term);
  }

  /** In earlier cluster versions, writes fail when their leader is lost. Scenarios and saved simulation plans rely on that. */
  private get hasReceipts(): boolean {
    return this.group.host.clusterVersion() >= WRITE_IDS_VERSION;
  }

  private get isSuperseded(): boolean {
    return (this.group.known()?.term ?? 0) > this.forwarded.term;
  }

  private collect(command: WriteCommand, answer: Answer, isAlone: boolean): void {
    const bytes = commandBytesMax(command);
    const { requester } = command;
    const isOtherGeneration = requester?.generation !== this.requesters[0]?.generation;
    if (isAlone || isOtherGeneration || !this.writer.hasRoom(bytes)) this.flush();
    this.writer.add(command, bytes);
    this.requesters.push(requester);
    this.answers.push(answer);
  }

  private takeBatch(origin: string | null, isWanted: Waiters['isWanted']): WriteBatch {
    const { answers, arrivals: first, requesters, voided } = this;
    this.answers = [];
    this.requesters = [];
    this.arrivals += answers.length;
    let singles: readonly WriteBatch[] | undefined;
    const answer: Waiters['answer'] = (number, reply) => {
      // The reply of an empty entry is nil too.
      if (voided.size > 0 && voided.delete(number) && reply === null)
        return answers[number - first]?.(leftUnanswered());
      if (reply !== NOT_DONE) return answers[number - first]?.(reply);
      // This node has proposed the write as leader, and another leader's entry took its place.
      if (!this.hasReceipts) return answers[number - first]?.(overwritten());
      singles ??= batch.split();
      const { payload, waiters } = singles[number - first] as WriteBatch;
      // The lost entry shares these bytes and may still be on its way to a peer, so it must not get a new time.
      this.sendAgain(new BatchWriter().copy(payload, undefined, number, waiters), this.group.self);
    };
    const batch = this.writer.take(first, {
      answer,
      onlyInTerm: null,
      giveBack: this.forward,
      startedMs: this.group.host.nowMs(),
      origin,
      isWanted,
      generation: requesters[0]?.generation,
      requesterOf: (number) => requesters[number - first],
    });
    return batch;
  }

  /** The leader needs every number to close its gap. A younger batch may only have been overtaken, so its clients have not given up yet. */
  private withoutLeft(batch: WriteBatch): WriteBatch {
    const { electionMs, host } = this.group;
    if (!this.hasReceipts || host.nowMs() - batch.waiters.startedMs < electionMs) return batch;
    return batch.voiding(({ first, requester }) => {
      if (requester?.hasLeft) this.voided.add(first);
      return this.voided.has(first);
    });
  }

  private sendAgain(write: WriteBatch, formerLeader: NodeId): void {
    this.group.host.steps.writeSettled(write.waiters.origin, formerLeader, false);
    if (write.requester?.hasLeft) write.answerAll(WITHDRAWN);
    else this.waiting.add(write);
  }

  /** Decides all forwarded writes. `record`, and `log` if there is one, must include an entry of a later term than theirs. */
  private settle(record: SenderRecord, log: CommittedLog | null): void {
    const { haveIds } = this.forwarded;
    const batches = this.forwarded.takeAll();
    const committed = haveIds || log === null ? null : new CommittedWrites(log, batches);
    const answered: (readonly [WriteBatch, Reply])[] = [];
    for (const open of batches) {
      const { afterIndex, batch, hasIds, leader, request } = open;
      for (const [at, write] of batch.split().entries()) {
        let reply: Reply | undefined;
        if (hasIds) reply = replyOnRecord(record, request + at, afterIndex + 1);
        else if (committed?.mayHold(open, write.payload) !== false) reply = leaderLost(leader);
        if (reply === undefined) this.sendAgain(write, leader);
        else {
          if (!isError(reply, 'UNKNOWNOUTCOME'))
            this.group.host.steps.writeSettled(write.waiters.origin, leader, true);
          this.done.note(write, 0);
          answered.push([write, reply]);
        }
      }
    }
    // An answer may lead to another write, which must not overtake those that are sent again.
    for (const [write, reply] of answered) write.answerAll(reply);
  }

  private remindLeader(): void {
    const { forwarded, group } = this;
    const { leader, term } = this.view;
    if (leader === null || term !== forwarded.term) return;
    const reminder = forwarded.reminderDue(group.host.nowMs(), group.electionMs);
    if (reminder !== null) group.send(leader, reminder);
  }

  private send(batch: WriteBatch): void {
    const serving = this.group.serving();
    if (serving?.core.role !== 'leader') {
      // Writes that the replica has batched while it led arrived earlier.
      this.group.replica()?.proposer.flush();
      this.forward(batch);
    } else if (this.mustWait) this.waiting.add(batch);
    else {
      if (serving.proposer.hasUndecidedWrites) this.done.noteAny(batch.first);
      serving.proposer.add(batch);
    }
  }

  /** A later term has committed an entry, so the writes of earlier ones have happened or never will. This node has no log that says which. */
  private settleSuperseded(): void {
    if (this.forwarded.isEmpty || !this.isSuperseded) return;
    if (this.forwarded.haveIds) this.askForReceipts();
    else this.giveUpSoon();
  }

  private askForReceipts(): void {
    if (this.isAsking) return;
    const { incarnation, term } = this.forwarded;
    this.isAsking = true;
    this.group.read?.(singleCommand([RECEIPTS_READ, String(incarnation)]), (reply) => {
      this.isAsking = false;
      // After an error, the next tick asks again.
      if (typeof reply !== 'string' || this.forwarded.term !== term) return;
      this.settle(recordIn(reply), null);
      this.retryWaiting();
    });
  }

  /** Only their leader can answer writes without ids. One that has handed over does so in a moment. */
  private giveUpSoon(): void {
    const { electionMs, host } = this.group;
    this.supersededMs ??= host.nowMs();
    if (this.forwarded.isLost || hasTimedOut(host, this.supersededMs, electionMs, SLOW_MACHINE))
      this.giveUp();
  }

  private giveUp(): void {
    for (const { batch, leader } of this.forwarded.takeAll()) batch.answerAll(leaderLost(leader));
  }
}
