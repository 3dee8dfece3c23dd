/**
 * Routes each write to the leader's log: proposes it here if this node leads, forwards it to another leader,
 * or keeps it for a while if no leader is known. A write is never executed twice: it is sent again only if
 * the previous attempt certainly did nothing and never will. Either the node that received it reports this,
 * or the log of a later term shows it (`committed-writes.ts`). Until then, later writes wait, to preserve the
 * order.
 */

import { ErrorReply } from '../../../../base/resp/reply.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import { EntryKind, type LogIndex, type NodeId, type Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { setCommandTime } from '../../../store/codec/command-codec.js';
import { encodesScripts } from '../../../store/commands/scripts/script-entries.js';
import { OUT_OF_MEMORY } from '../../../store/errors.js';
import type { Batches } from '../../batches.js';
import type { Answer } from '../../engine.js';
import {
  asReadReply,
  diskIsFull,
  leaderChanged,
  leaderLost,
  stopping,
  tooManyWaiting,
  WITHDRAWN,
} from '../../error-replies.js';
import { ownBatches } from '../../gathering.js';
import type { ForwardOutcome } from '../../replica-message.js';
import type { RaftParts } from '../raft-parts.js';
import { CommittedWrites } from './committed-writes.js';
import { ForwardedWrites } from './forwarded-writes.js';
import { MemoryGate } from './memory-gate.js';
import type { PendingWrites } from './pending-writes.js';
import { ScriptedWrites } from './scripted-writes.js';
import { type RoutedWrite, WaitingWrites } from './waiting-writes.js';

export class WriteRouting {
  private readonly core: RaftCore;
  private readonly forwarded: ForwardedWrites;
  private readonly waiting: WaitingWrites;
  private readonly gathering: Batches<RoutedWrite>;
  /** Where the newest batch ends. */
  private proposedIndex: LogIndex = 0;
  private readonly memory: MemoryGate;
  private readonly scripts: ScriptedWrites;
  /** Writes that wait at the memory gate or for their scripts to run, and those behind them. */
  private held: readonly RoutedWrite[] = [];
  private arrivals = 0;
  /** The followers learn of the newest commit in the next turn. */
  private isCommitDue = false;
  private stopped = false;

  constructor(
    private readonly parts: RaftParts,
    /** Takes over the proposed writes. */
    private readonly pending: PendingWrites,
    private readonly requestTimeoutMs: number,
    electionMs: number,
  ) {
    const { core, host, turns } = parts;
    this.core = core;
    this.forwarded = new ForwardedWrites(requestTimeoutMs, host);
    this.waiting = new WaitingWrites(requestTimeoutMs);
    const group = { undecided: () => this.proposedIndex - core.commitIndex, wake: turns.wake };
    this.gathering = host.shares?.batchesOf(group) ?? ownBatches(host, group);
    this.memory = new MemoryGate(parts);
    this.scripts = new ScriptedWrites(parts, electionMs);
  }

  /** Routes a write from a client of this node. */
  write(payload: Uint8Array, answer: Answer, isWanted?: () => boolean): void {
    if (this.stopped) answer(stopping());
    else this.send(this.arrive(payload, answer, isWanted));
  }

  /**
   * Whether writes from this node's clients enter the log in order of arrival, for as long as the term lasts.
   */
  get isOrdered(): boolean {
    return !this.stopped && this.core.role === 'leader' && !this.mustWait && !this.parts.wal.isShortOfRoom;
  }

  /**
   * A read in order with the writes, allowed only while `isOrdered`. It is never sent elsewhere, where it
   * might overtake them.
   */
  readInOrder(payload: Uint8Array, answer: Answer): void {
    const arrived = this.arrive(payload, answer);
    this.gather({
      ...arrived,
      answer: (reply) => answer(asReadReply(reply, this.parts.host.nowMs() - arrived.startedMs)),
      refuse: () => answer(leaderChanged()),
    });
  }

  /**
   * A write that `follower` forwards to the leader of `term`. If this node is not that leader, it rejects the
   * write and does not forward it.
   */
  writeForwarded(follower: NodeId, term: Term, request: number, payload: Uint8Array): void {
    const reply = (outcome: ForwardOutcome): void => {
      this.parts.turns.send(follower, { type: 'forwardReply', requestId: request, reply: outcome });
      this.announceCommit();
    };
    const answer: Answer = (value) => reply({ value });
    const refuse = (): void => reply(null);
    if (this.stopped || this.core.role !== 'leader') refuse();
    else this.gather({ ...this.arrive(payload, answer), refuse, onlyInTerm: term });
  }

  /** The leader's answer to a forwarded write. */
  forwardAnswered(leader: NodeId, request: number, outcome: ForwardOutcome): void {
    const write = this.forwarded.take(leader, request);
    if (write === null) return;
    if (outcome === null) this.waiting.add(write);
    else write.answer(outcome.value);
  }

  /**
   * Proposes the writes that are due; called before taking the core's effects. Followers learn of a commit with the
   * next entries, or else at the next tick: a message for each commit would cost a busy client as much as its writes.
   */
  proposeDue(): void {
    this.propose(this.gathering.takeDue());
    this.core.expectProposals(this.gathering.isWaiting || !this.isCommitDue);
    this.isCommitDue = false;
  }

  /** Entries were applied, so more is known about the size of the data. */
  applied(): void {
    if (this.held.length > 0) this.parts.turns.wake();
  }

  /** Called when a new leader may be known. */
  retryWaiting(): void {
    if (this.waiting.isEmpty || this.isInDoubt) return;
    for (const write of this.waiting.takeAll()) {
      if (write.isWanted?.() === false) write.answer(WITHDRAWN);
      else this.send(write);
    }
  }

  /** The connection to `peer` broke. */
  peerLost(peer: NodeId): void {
    this.forwarded.peerLost(peer);
  }

  /** The connection to `peer` is up again. */
  peerBack(peer: NodeId): void {
    if (peer === this.core.leader) this.forwarded.leaderBack(this.core.term);
  }

  /**
   * An entry of `term` is committed: writes forwarded in earlier terms are in the log before it, or never
   * will be.
   */
  termBegan(term: Term): void {
    this.announceCommit();
    const forwarded = this.forwarded.takeBefore(term);
    if (forwarded.length === 0) return;
    const committed = new CommittedWrites(this.core, forwarded);
    for (const each of forwarded) {
      if (committed.mayHold(each)) each.write.answer(leaderLost(each.leader));
      else this.waiting.add(each.write);
    }
    this.retryWaiting();
  }

  commitIsDue(): void {
    this.isCommitDue = true;
  }

  /** Answers the writes that wait for a leader, so that the caller can send them another way. */
  handBackWaiting(reply: ErrorReply): void {
    for (const write of this.waiting.takeAll()) write.answer(reply);
  }

  tick(): void {
    this.commitIsDue();
    const nowMs = this.parts.host.nowMs();
    this.forwarded.expire(nowMs);
    this.waiting.expire(nowMs);
    this.scripts.tick();
    this.retryWaiting();
  }

  /** Accepts no new work. */
  stop(): void {
    this.propose(this.gathering.takeAll());
    this.parts.turns.wake();
    this.stopped = true;
    for (const write of [...this.held, ...this.waiting.takeAll()]) write.answer(stopping());
    this.held = [];
  }

  private arrive(payload: Uint8Array, answer: Answer, isWanted?: () => boolean): RoutedWrite {
    this.arrivals += 1;
    const { origin } = this.parts.host.steps;
    const startedMs = this.parts.host.nowMs();
    return {
      payload,
      answer,
      isWanted,
      refuse: null,
      onlyInTerm: null,
      startedMs,
      arrival: this.arrivals,
      origin,
    };
  }

  /**
   * Announces the newest commit in this turn, unless a batch is about to follow. Other nodes need it to find out what
   * happened to the writes that they forwarded to a lost leader, and to hand over a lock.
   */
  announceCommit(): void {
    this.core.expectProposals(this.gathering.isWaiting);
  }

  private get isInDoubt(): boolean {
    return this.forwarded.hasDoubtful(this.core.term);
  }

  /** Whether earlier writes are still waiting to be sent, perhaps again. */
  private get mustWait(): boolean {
    return !this.waiting.isEmpty || this.isInDoubt;
  }

  private send(write: RoutedWrite): void {
    const isLeader = this.core.role === 'leader';
    // Writes that this node collected while it was leader arrived earlier.
    if (!isLeader) this.propose(this.gathering.takeAll());
    if (isLeader && !this.mustWait) this.gather(write);
    else this.forward(write);
  }

  private gather(write: RoutedWrite): void {
    this.gathering.add(write, write.payload.length);
  }

  private propose(due: readonly RoutedWrite[]): void {
    const { core, held, memory } = this;
    const writes = held.length === 0 ? due : held.concat(due);
    if (writes.length === 0) return;
    this.held = [];
    const timeMs = this.parts.clock.stamp(core.term);
    memory.measure();
    this.scripts.begin(writes);
    let count = 0;
    for (const write of writes) {
      if (!this.pass(write, timeMs)) break;
      count += 1;
    }
    if (count < writes.length) this.held = writes.slice(count);
    if (count === 0) return;
    this.proposedIndex = core.lastLogIndex;
    this.gathering.started(count);
  }

  /** Proposes, rejects or redirects a write. Returns false if it has to wait. */
  private pass(write: RoutedWrite, timeMs: number): boolean {
    const outcome = this.mayPropose(write) ? this.admit(write, timeMs) : undefined;
    if (outcome === null) {
      if (this.parts.host.nowMs() - write.startedMs < this.requestTimeoutMs) return false;
      write.answer(tooManyWaiting());
    } else if (outcome instanceof ErrorReply) write.answer(outcome);
    else if (outcome !== undefined && this.proposeHere(outcome, timeMs)) return true;
    else if (write.refuse === null) this.forward(write);
    else write.refuse();
    return true;
  }

  /** What to append for a write, or its error; null if it has to wait. */
  private admit(write: RoutedWrite, timeMs: number): RoutedWrite | ErrorReply | null {
    const { memory, scripts } = this;
    const decision = memory.decide(write.payload);
    if (decision !== 'admit') return decision === 'wait' ? null : OUT_OF_MEMORY;
    if (!encodesScripts(write.payload)) return write;
    // Whether a script adds data shows only when it runs.
    const growth = memory.decideGrowth();
    if (growth === 'wait' && !scripts.isPrepared(write)) return null;
    return scripts.resolve(write, timeMs, growth === 'reject');
  }

  /** Returns false if this node cannot accept the write now; nothing was done. */
  private proposeHere(write: RoutedWrite, timeMs: number): boolean {
    if (this.parts.wal.isShortOfRoom) {
      write.answer(diskIsFull(this.core.id));
      return true;
    }
    setCommandTime(write.payload, timeMs);
    const proposed = this.core.propose(EntryKind.Command, write.payload);
    if ('index' in proposed) {
      invariant(
        (write.onlyInTerm ?? proposed.term) === proposed.term,
        'a write is proposed outside its term',
      );
      this.parts.clock.appended(timeMs, proposed.term);
      this.memory.appended(write.payload, proposed.index);
      this.pending.add(proposed.index, proposed.term, write.startedMs, write.answer);
      this.parts.host.steps.proposed(write.origin, proposed);
      return true;
    }
    if (proposed.refused !== 'overloaded') return false;
    write.answer(tooManyWaiting());
    return true;
  }

  private mayPropose({ onlyInTerm }: RoutedWrite): boolean {
    const { role, term } = this.core;
    return role === 'leader' && (onlyInTerm === null || onlyInTerm === term);
  }

  /**
   * Keeps the write instead if there is no other node to send it to, or if earlier writes must be sent first.
   */
  private forward(write: RoutedWrite): void {
    invariant(write.refuse === null, 'a write that is bound to this leader is forwarded');
    const { leader, term, commitIndex } = this.core;
    if (leader === null || leader === this.core.id || this.mustWait) {
      this.waiting.add(write);
      return;
    }
    const { origin, payload } = write;
    const requestId = this.forwarded.add({ leader, term, afterIndex: commitIndex }, write);
    this.parts.host.steps.forwarded(origin, requestId);
    if (this.parts.turns.send(leader, { type: 'forward', requestId, term, payload })) return;
    this.forwarded.take(leader, requestId);
    this.waiting.add(write);
  }
}
