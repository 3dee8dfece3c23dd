/**
 * Routes this node's writes to the leader of one group, whether the node has a replica of the group or not. The writes of a turn form a
 * batch. The router hands it to its own replica if that leads, forwards it to another leader, or keeps it for a while if no leader is
 * known.
 *
 * A write is never executed twice: it gets another attempt only if the previous one certainly did nothing and never will. Either the
 * node that received it reports this, or the receipts of a later term show it (`receipt-protocol.ts`).
 *
 * Writes take effect in the order of their arrival here. Within a term, the leader restores that order (`reorder-buffer.ts`). Later
 * writes wait while those of an earlier term are open, and a write gets no other attempt once a later one may have taken effect (`done-writes.ts`).
 *
 * A lost write is sent again only while its client waits for it. Otherwise it could land on what that client has written since.
 */

import { isError, type Reply } from '../../../../../base/resp/reply.js';
import type { NodeId, Term } from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import { commandBytesMax } from '../../../../store/codec/command-codec.js';
import type { Requester, WriteCommand } from '../../../../store/command.js';
import type { ReceiptTable } from '../../../../store/receipts/receipt-table.js';
import type { Answer } from '../../../contract/engine.js';
import { leftUnanswered, overwritten, stopping, WITHDRAWN } from '../../../contract/error-replies.js';
import { type ForwardGap, type ForwardReply, outcomesIn } from '../../../contract/replica-message.js';
import { excusesUnder } from '../../../contract/timeouts.js';
import { DoneWrites } from './done-writes.js';
import {
  type CommittedLog,
  type ForwardDependencies,
  ForwardedWrites,
  type GroupView,
  type MakeWriteProtocol,
  type Outcomes,
  type WriteProtocol,
} from './forwarded-writes.js';
import { ReceiptProtocol } from './receipt-protocol.js';
import { WaitingWrites } from './waiting-writes.js';
import { BatchWriter, NOT_DONE, type Waiters, type WriteBatch } from './write-batch.js';
import type { WriteProposer } from './write-proposer.js';

/**
 * What happens to a batch.
 * - `direct`: this node leads, and its proposer takes it.
 * - `forwarding`: it is sent to the leader of the present term.
 * - `settling`: it waits, because an earlier write is open that the present leader may never answer.
 * - `leaderless`: it waits for a leader.
 */
export type RouterState = 'direct' | 'forwarding' | 'settling' | 'leaderless';

export interface LocalReplica {
  readonly core: GroupView & Pick<RaftCore, 'role'>;
  readonly proposer: Pick<WriteProposer, 'add' | 'flush' | 'hasUndecidedWrites' | 'hasWrites' | 'stop'>;
}

export interface RouterDependencies extends ForwardDependencies {
  readonly self: NodeId;
  /** Default: `ReceiptProtocol`. */
  readonly writeProtocol?: MakeWriteProtocol | undefined;
  /** This node's replica in any state. */
  replica(): LocalReplica | null;
  /** The same, unless it may be far behind its group. */
  serving(): LocalReplica | null;
  /** The newest routing update. */
  known(): GroupView | null;
  /** Has `flush` called at the beginning of the next turn. */
  flushSoon(): void;
}

const NO_VIEW: GroupView = { leader: null, term: 0, commitIndex: 0 };

export class WriteRouter {
  private readonly forwarded: ForwardedWrites;
  private readonly waiting: WaitingWrites;
  private readonly protocol: WriteProtocol;
  private readonly writer = new BatchWriter();
  /** Of the writes in `writer`. */
  private answers: Answer[] = [];
  private requesters: (Requester | undefined)[] = [];
  private arrivals = 0;
  private readonly done = new DoneWrites();
  isStopped = false;

  constructor(private readonly group: RouterDependencies) {
    this.forwarded = new ForwardedWrites(group);
    this.waiting = new WaitingWrites(group.requestMs);
    this.protocol =
      group.writeProtocol?.(this.forwarded) ??
      new ReceiptProtocol(this.forwarded, (outcomes) => this.settle(outcomes));
  }

  /** The state is derived and not stored, because the core changes its role and term before it reports that. */
  get state(): RouterState {
    const serving = this.group.serving();
    const { leader, term } = this.view;
    if (this.forwarded.hasDoubtful(term)) return 'settling';
    if (serving?.proposer.hasUndecidedWrites && this.protocol.resendsOwnWrites) return 'settling';
    if (serving?.core.role === 'leader') return 'direct';
    return leader === null || leader === this.group.self ? 'leaderless' : 'forwarding';
  }

  /** Whether no other node has yet to answer a write. */
  get isIdle(): boolean {
    return this.forwarded.isEmpty;
  }

  /** Whether earlier writes are still waiting to be sent, perhaps again. */
  get mustWait(): boolean {
    return !this.waiting.isEmpty || this.state === 'settling';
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

  /** Takes a leader's answers, or repeats the messages that it lacks. It ignores those that were only slow. */
  receive(leader: NodeId, message: ForwardGap | ForwardReply): void {
    if (message.type === 'forwardGap') this.forwarded.repeat(leader, message, this.protocol);
    else this.answered(leader, message);
  }

  /** Called when a new leader may be known. */
  retryWaiting(): void {
    if (this.waiting.isEmpty || this.state === 'settling') return;
    for (const batch of this.waiting.takeAll()) {
      if (batch.waiters.isWanted?.() === false) batch.answerAll(WITHDRAWN);
      else if (this.done.hasOvertaken(batch)) batch.answerAll(overwritten());
      else this.send(batch);
    }
  }

  /** The connection to `peer` broke. */
  peerLost(peer: NodeId): void {
    const [oldest] = this.forwarded.batches;
    if (peer === this.forwarded.leader && oldest !== undefined) this.protocol.connectionLost(oldest);
  }

  /** The connection to `peer` is up again. */
  peerBack(peer: NodeId): void {
    if (peer === this.forwarded.leader && this.leaderStillLeads) this.protocol.connectionBack?.();
  }

  /** An entry of `term` is committed in `log`: writes forwarded in earlier terms are in the log before it, or never will be. */
  termBegan(term: Term, log: CommittedLog, receipts: Pick<ReceiptTable, 'recordOf'>): void {
    const { forwarded } = this;
    if (forwarded.isEmpty || forwarded.term >= term) this.retryWaiting();
    else this.settle(this.protocol.outcomesFrom(receipts.recordOf(forwarded.incarnation), log));
  }

  /** Call this at every tick, and whenever the way to the group may have changed. */
  update(): void {
    const { forwarded, group, waiting } = this;
    if (forwarded.isEmpty && waiting.isEmpty) return;
    if (!forwarded.isEmpty && group.serving() === null && this.isSuperseded)
      this.protocol.settleWithoutLog?.();
    const [oldest] = forwarded.batches;
    if (oldest !== undefined && this.leaderStillLeads) this.protocol.remindLeader?.(oldest);
    const excuses = excusesUnder(this.view.leader);
    forwarded.expire(excuses);
    waiting.expire(group.host, excuses);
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

  private get leaderStillLeads(): boolean {
    const { leader, term } = this.view;
    return leader !== null && term === this.forwarded.term;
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
    const { answers, arrivals: first, requesters } = this;
    this.answers = [];
    this.requesters = [];
    this.arrivals += answers.length;
    let singles: readonly WriteBatch[] | undefined;
    const answer: Waiters['answer'] = (number, reply) => {
      const { voided } = this.protocol;
      // The reply of an empty entry is nil too.
      if (voided?.size && voided.delete(number) && reply === null)
        return answers[number - first]?.(leftUnanswered());
      if (reply !== NOT_DONE) return answers[number - first]?.(reply);
      // This node has proposed the write as leader, and another leader's entry took its place.
      if (!this.protocol.resendsOwnWrites) return answers[number - first]?.(overwritten());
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

  private answered(leader: NodeId, message: ForwardReply): void {
    const outcomes = outcomesIn(message);
    const isRefused = outcomes.includes(null);
    const batch = this.forwarded.take(leader, message.requestId, outcomes.length, isRefused);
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

  private sendAgain(write: WriteBatch, formerLeader: NodeId): void {
    this.group.host.steps.writeSettled(write.waiters.origin, formerLeader, false);
    if (write.requester?.hasLeft) write.answerAll(WITHDRAWN);
    else this.waiting.add(write);
  }

  /** Decides all forwarded writes, and sends those again that were not done. */
  private settle(outcomeOf: Outcomes): void {
    const { leader } = this.forwarded;
    const answered: (readonly [WriteBatch, Reply])[] = [];
    for (const open of this.forwarded.takeAll()) {
      for (const [at, write] of open.batch.split().entries()) {
        const reply = outcomeOf(open, write, at);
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
    this.retryWaiting();
  }

  private send(batch: WriteBatch): void {
    const proposer = this.group.replica()?.proposer;
    // Writes that the replica has batched while it led arrived earlier.
    if (this.group.serving()?.core.role !== 'leader') proposer?.flush();
    if (this.state === 'direct' && this.waiting.isEmpty) {
      if (proposer?.hasUndecidedWrites) this.done.noteAny(batch.first);
      proposer?.add(batch);
    } else this.forward(batch);
  }

  /** Keeps the batch instead if there is no other node to send it to, or if earlier writes must be sent first. */
  private readonly forward = (batch: WriteBatch): void => {
    const proposer = this.group.replica()?.proposer;
    if (this.state === 'forwarding' && this.waiting.isEmpty && !proposer?.hasWrites) {
      // If this batch does not wait for the replica's own writes, as when that has left the group, they must not be sent again behind it.
      if (proposer?.hasUndecidedWrites) this.done.noteAny(batch.first);
      if (this.forwarded.send(batch, this.protocol, this.view)) return;
    }
    this.waiting.add(batch);
  };
}
