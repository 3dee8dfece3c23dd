/**
 * The leader's end of a write: collects the writes of all nodes into batches, and appends those that pass the memory gate to the
 * log. A write that this node cannot propose goes back to where it came from.
 */

import { ErrorReply } from '../../../../base/resp/reply.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import { EntryKind, type LogIndex, type NodeId, type Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { setCommandTime } from '../../../store/codec/command-codec.js';
import { encodesScripts } from '../../../store/commands/scripts/script-entries.js';
import { OUT_OF_MEMORY } from '../../../store/errors.js';
import type { Answer } from '../../engine.js';
import { asReadReply, diskIsFull, leaderChanged, stopping, tooManyWaiting } from '../../error-replies.js';
import type { ForwardOutcome } from '../../replica-message.js';
import type { Batches } from '../node-shares.js';
import type { RaftParts } from '../raft-parts.js';
import { MemoryGate } from './memory-gate.js';
import type { PendingWrites } from './pending-writes.js';
import { ScriptedWrites } from './scripted-writes.js';
import type { RoutedWrite } from './waiting-writes.js';

/** The answer to a write that is bound to a term which this node does not lead. It never reaches a client. */
const REFUSED = new ErrorReply('TRYAGAIN this node does not lead that term; nothing was done');

export class WriteProposer {
  private readonly core: RaftCore;
  private readonly batches: Batches<RoutedWrite>;
  /** Where the newest batch ends. */
  private proposedIndex: LogIndex = 0;
  private readonly memory: MemoryGate;
  private readonly scripts: ScriptedWrites;
  /** Writes that wait at the memory gate or for their scripts to run, and those behind them. */
  private held: readonly RoutedWrite[] = [];
  /** The followers learn of the newest commit in the next turn. */
  private isCommitDue = false;
  private isStopped = false;

  constructor(
    private readonly parts: RaftParts,
    /** Takes over the proposed writes. */
    private readonly pending: PendingWrites,
    private readonly times: { readonly requestMs: number; readonly electionMs: number },
    /** Takes back a write of this node that may go to any leader. */
    private readonly redirect: (write: RoutedWrite) => void,
  ) {
    const { core, shares, turns } = parts;
    this.core = core;
    this.batches = shares.batchesOf({
      undecided: () => this.proposedIndex - core.commitIndex,
      wake: turns.wake,
    });
    this.memory = new MemoryGate(parts);
    this.scripts = new ScriptedWrites(parts, times.electionMs);
  }

  /** Whether writes enter the log in the order of `add`, for as long as the term lasts. */
  get isOrdered(): boolean {
    return !this.isStopped && this.core.role === 'leader' && !this.parts.wal.isShortOfRoom;
  }

  /** Whether some writes are neither proposed nor given back yet. */
  get hasWrites(): boolean {
    return this.held.length > 0 || !this.batches.isEmpty;
  }

  add(write: RoutedWrite): void {
    this.batches.add(write, write.payload.length);
  }

  /** A read in order with the writes. It is never sent elsewhere, where it might overtake them. */
  readInOrder(payload: Uint8Array, answer: Answer): void {
    const { host } = this.parts;
    const startedMs = host.nowMs();
    this.addBound(payload, this.core.term, startedMs, (reply) => {
      if (!(reply instanceof ErrorReply)) answer(reply);
      else answer(reply === REFUSED ? leaderChanged() : asReadReply(reply, host.nowMs() - startedMs));
    });
  }

  /**
   * A write that `follower` forwards to the leader of `term`. If this node is not that leader, it rejects the
   * write and does not forward it.
   */
  writeForwarded(follower: NodeId, term: Term, requestId: number, payload: Uint8Array): void {
    const answer: Answer = (value) => {
      const reply: ForwardOutcome = value === REFUSED ? null : { value };
      this.parts.turns.send(follower, { type: 'forwardReply', requestId, reply });
      this.announceCommit();
    };
    if (this.isStopped || this.core.role !== 'leader') answer(REFUSED);
    else this.addBound(payload, term, this.parts.host.nowMs(), answer);
  }

  /**
   * Proposes the writes that are due; called before taking the core's effects. Followers learn of a commit with the
   * next entries, or else at the next tick: a message for each commit would cost a busy client as much as its writes.
   */
  proposeDue(): void {
    this.propose(this.batches.takeDue());
    this.core.expectProposals(this.batches.isWaiting || !this.isCommitDue);
    this.isCommitDue = false;
  }

  /** Proposes or gives back the writes of the next batch without waiting for more. */
  flush(): void {
    if (this.hasWrites) this.propose(this.batches.takeAll());
  }

  /** Entries were applied, so more is known about the size of the data. */
  applied(): void {
    if (this.held.length > 0) this.parts.turns.wake();
  }

  commitIsDue(): void {
    this.isCommitDue = true;
  }

  /**
   * Announces the newest commit in this turn, unless a batch is about to follow. Other nodes need it to find out what
   * happened to the writes that they forwarded to a lost leader, and to hand over a lock.
   */
  announceCommit(): void {
    this.core.expectProposals(this.batches.isWaiting);
  }

  tick(): void {
    this.commitIsDue();
    this.scripts.tick();
  }

  /** Accepts no new work. */
  stop(): void {
    this.flush();
    this.parts.turns.wake();
    this.isStopped = true;
    const { held } = this;
    this.held = [];
    for (const write of held) write.answer(stopping());
  }

  /** Such a write never waits for another leader, so it needs no place in the order of arrival. */
  private addBound(payload: Uint8Array, onlyInTerm: Term, startedMs: number, answer: Answer): void {
    const { origin } = this.parts.host.steps;
    this.add({ payload, answer, isWanted: undefined, onlyInTerm, startedMs, arrival: 0, origin });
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
    this.batches.started(count);
  }

  /** Proposes, rejects or redirects a write. Returns false if it has to wait. */
  private pass(write: RoutedWrite, timeMs: number): boolean {
    const outcome = this.mayPropose(write) ? this.admit(write, timeMs) : undefined;
    if (outcome === null) {
      if (this.parts.host.nowMs() - write.startedMs < this.times.requestMs) return false;
      write.answer(tooManyWaiting());
    } else if (outcome instanceof ErrorReply) write.answer(outcome);
    else if (outcome !== undefined && this.proposeHere(outcome, timeMs)) return true;
    else if (write.onlyInTerm === null) this.redirect(write);
    else write.answer(REFUSED);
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
}
