/**
 * The leader's end of a write: collects the batches of all nodes, and appends those that pass the memory gate to the
 * log. A batch goes back to where it came from only once this node will propose nothing more in its term, so no later one passes it.
 */

import { ITEM_LENGTH_BYTES, readItemLength } from '../../../../../base/bytes/runs.js';
import { isScriptCommand } from '../../../../../base/resp/catalog/scripts.js';
import { ErrorReply, isError } from '../../../../../base/resp/reply.js';
import { invariant } from '../../../../../protocols/consensus/invariant.js';
import {
  EntryKind,
  type LogIndex,
  type NodeId,
  type Term,
} from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import { commandName, setCommandTime } from '../../../../store/codec/command-codec.js';
import { Trailer, trailerOf } from '../../../../store/codec/entry-trailer.js';
import { encodesScripts } from '../../../../store/commands/scripts/script-entries.js';
import { OUT_OF_MEMORY } from '../../../../store/errors.js';
import { isExpanding } from '../../../../store/growth.js';
import type { Answer } from '../../../contract/engine.js';
import {
  diskIsFull,
  leadersDiskIsFull,
  stopping,
  tooManyWaiting,
  WITHDRAWN,
} from '../../../contract/error-replies.js';
import { isLeftBehind } from '../../../contract/host.js';
import type { Forward, ForwardReminder } from '../../../contract/replica-message.js';
import { hasTimedOut } from '../../../contract/timeouts.js';
import type { BatchingGroup } from '../../../shared/batcher.js';
import type { RaftParts } from '../raft-parts.js';
import { ForwardReplies } from './forward-replies.js';
import { InquiryGate } from './inquiry-gate.js';
import { MemoryGate } from './memory-gate.js';
import type { PendingWrites } from './pending-writes.js';
import { ReorderBuffer } from './reorder-buffer.js';
import { ScriptedWrites } from './scripted-writes.js';
import { UnloggedScripts } from './unlogged-scripts.js';
import { BatchWriter, BUFFER_BYTES_MAX, NOT_DONE, type Waiters, type WriteBatch } from './write-batch.js';

/**
 * What became of a batch.
 * - `proposed`: it is in the log.
 * - `answered`: its clients get a reply without an entry.
 * - `waiting`: it must be tried again, before any later batch.
 * - `refused`: this node cannot propose it, but another leader may.
 */
type Admission = 'proposed' | 'answered' | 'waiting' | 'refused';

export class WriteProposer {
  private readonly core: RaftCore;
  private readonly group: BatchingGroup;
  /** Until the batcher marks the group as due. */
  private readonly queued: WriteBatch[] = [];
  /** Where the newest batch ends. */
  private proposedIndex: LogIndex = 0;
  /** Where it ended at the last tick. */
  private tickedIndex: LogIndex = 0;
  /** The commit index at which too much was uncommitted. Only a commit makes room, so no script runs in vain until then. */
  private fullAtIndex: LogIndex | null = null;
  private readonly memory: MemoryGate;
  private readonly scripts: ScriptedWrites;
  private readonly unlogged: UnloggedScripts;
  private readonly inquiries: InquiryGate;
  private readonly reordering: ReorderBuffer;
  private readonly forwardedWriter = new BatchWriter();
  /** Has only what is about to become entries: the effects of scripts, and the copies of `compacted`. */
  private readonly entryWriter = new BatchWriter();
  private bytesToCopy = 0;
  /** Single writes that wait at the memory gate, for a commit, for scripts or for the end of a transfer, and those behind them. */
  private held: readonly WriteBatch[] = [];
  /** The followers learn of the newest commit in the next turn. */
  private isCommitDue = false;
  private isStopped = false;

  constructor(
    private readonly parts: RaftParts,
    /** Takes over the proposed writes. */
    private readonly pending: PendingWrites,
    private readonly times: { readonly requestMs: number },
    /** Answers once this replica has applied every write that was acknowledged before the call. */
    confirm: (origin: string | null, answer: Answer) => void,
  ) {
    const { core, turns } = parts;
    this.core = core;
    this.group = { isDue: false, undecided: () => this.proposedIndex - core.commitIndex, wake: turns.wake };
    this.memory = new MemoryGate(parts);
    this.scripts = new ScriptedWrites(parts);
    this.unlogged = new UnloggedScripts(core, confirm);
    this.inquiries = new InquiryGate(parts);
    this.reordering = new ReorderBuffer({
      requestMs: times.requestMs,
      deliver: (batch) => this.addForwarded(batch),
      send: (to, message) => turns.send(to, message),
    });
  }

  /** Whether writes enter the log in the order of `add`, for as long as the term lasts. */
  get isOrdered(): boolean {
    return !this.isStopped && this.core.role === 'leader' && !this.parts.wal.isShortOfRoom;
  }

  /** Whether some writes are neither proposed nor given back yet. */
  get hasWrites(): boolean {
    return this.held.length + this.queued.length > 0;
  }

  /** The number of writes that were proposed or have run, and are not answered yet. */
  get unansweredWrites(): number {
    return this.pending.size + this.unlogged.size;
  }

  /** Whether some of those belong to a term that this node no longer leads. They may yet have to go to another leader. */
  get hasUndecidedWrites(): boolean {
    if (this.unansweredWrites === 0) return false;
    const { role, term } = this.core;
    return role !== 'leader' || Math.min(this.pending.oldestTerm, this.unlogged.oldestTerm) < term;
  }

  /** From here to the log, no write passes another. So a batch that is not fenced yet stays ahead of all that its clients send elsewhere. */
  add(batch: WriteBatch): void {
    const { clientNode = this.core.id, generation } = batch.waiters;
    if (isLeftBehind(this.parts.host, clientNode, generation)) {
      batch.answerAll(WITHDRAWN);
      return;
    }
    this.queued.push(batch);
    this.parts.shares.batcher.add(this.group, batch.end - batch.start, batch.count);
  }

  /** Writes that `follower` forwards to the leader of a term. If this node is not that leader, it rejects them and does not forward them. */
  writeForwarded(follower: NodeId, { count, generation, order, payload, requestId, term }: Forward): void {
    const { host, turns } = this.parts;
    const replies = new ForwardReplies(requestId + (count ?? 1) - 1, host, (message) => {
      turns.send(follower, message);
      if (order.wantsIds && this.leads(term)) this.reordering.answered(follower, order, message);
      // Its client may read next. The others learn of the commit with the next entries or tick.
      if (!this.isWaiting) this.core.announceCommitTo(follower);
    });
    const waiters: Waiters = {
      answer: (number, value) => {
        // The sender will find the outcome in the receipts.
        if (order.wantsIds && this.core.term > term && isError(value, 'UNKNOWNOUTCOME')) return;
        replies.add(number, value === NOT_DONE ? null : { value });
      },
      onlyInTerm: term,
      startedMs: host.nowMs(),
      origin: host.steps.origin,
      clientNode: follower,
      order,
      isWanted: undefined,
      generation,
    };
    const batch = order.wantsIds
      ? this.forwardedWriter.copyWithIds(payload, count, requestId, waiters, order)
      : this.forwardedWriter.copy(payload, count, requestId, waiters);
    if (this.leads(term)) this.reordering.add(follower, term, order, batch);
    else this.addForwarded(batch);
  }

  /** A node that no longer leads the term leaves the answer to the receipts. */
  remind(follower: NodeId, reminder: ForwardReminder): void {
    if (this.leads(reminder.term)) this.reordering.remind(follower, reminder);
  }

  /** The first entry of the leader of `term` was applied at `index`, which decides the writes of all earlier terms. */
  termBegan(index: LogIndex, term: Term): void {
    this.pending.termBegan(index, term);
    for (const { reply, write } of this.unlogged.termBegan(term)) write.answerAll(reply);
    this.announceCommit();
  }

  /**
   * Proposes the writes that are due; called before taking the core's effects. Followers learn of a commit with the
   * next entries, or else at the next tick: a message for each commit would cost a busy client as much as its writes.
   */
  proposeDue(): void {
    const { batcher } = this.parts.shares;
    if (batcher.isSole) batcher.release();
    this.propose(this.group.isDue);
    this.core.expectProposals(this.isWaiting || !this.isCommitDue);
    this.isCommitDue = false;
  }

  /** Proposes or gives back the writes of the next batch without waiting for more. */
  flush(): void {
    if (this.hasWrites) this.propose(true);
  }

  /** Entries were applied, so more is known about the size of the data. */
  applied(): void {
    if (this.held.length > 0) this.parts.turns.wake();
  }

  commitIsDue(): void {
    this.isCommitDue = true;
  }

  /** A leader announces the newest commit in its next turn instead of at the next tick. */
  announceCommitSoon(): void {
    if (this.core.role !== 'leader') return;
    this.commitIsDue();
    this.parts.turns.wake();
  }

  /**
   * Announces the newest commit in this turn, unless a batch is about to follow. Other nodes need it to find out what
   * happened to the writes that they forwarded to a lost leader, and to hand over a lock.
   */
  announceCommit(): void {
    this.core.expectProposals(this.isWaiting);
  }

  get isIdle(): boolean {
    return !this.hasWrites && this.scripts.isIdle && this.reordering.isEmpty;
  }

  tick(): void {
    // A client that waits for no disk writes again soon, and its entries carry the commit. A message in between would delay its reads.
    const isWriting = this.parts.syncsInBackground === true && this.proposedIndex > this.tickedIndex;
    this.tickedIndex = this.proposedIndex;
    if (!isWriting) this.commitIsDue();
    this.scripts.tick();
    if (this.leads(this.core.term)) this.reordering.tick(this.parts.host);
    else this.reordering.release();
  }

  /** Accepts no new work. */
  stop(): void {
    this.flush();
    this.parts.turns.wake();
    this.isStopped = true;
    const { held } = this;
    this.held = [];
    for (const batch of held) batch.answerAll(batch.waiters.onlyInTerm === null ? stopping() : NOT_DONE);
  }

  /** Whether a batch is about to follow. With shards, the one that the node waits for may have nothing for this group. */
  private get isWaiting(): boolean {
    const { isSole, isWaiting } = this.parts.shares.batcher;
    return isWaiting && (isSole || this.queued.length > 0);
  }

  private leads(term: Term | null): boolean {
    return !this.isStopped && this.core.role === 'leader' && this.core.term === term;
  }

  private addForwarded(batch: WriteBatch): void {
    if (this.leads(batch.waiters.onlyInTerm)) this.add(batch);
    else batch.answerAll(NOT_DONE);
  }

  private propose(withQueued: boolean): void {
    const { core, held, memory } = this;
    const due = withQueued ? this.unlogged.withRecords(this.queued.splice(0), this.entryWriter) : [];
    this.group.isDue = false;
    if (held.length + due.length === 0) return;
    const timeMs = this.parts.clock.stamp(core.term);
    memory.measure();
    // Scripts run on the results of all writes before them, and take these one by one.
    const isPlain = held.length === 0 && due.every(hasPlainCommands);
    const batches = isPlain ? due : held.concat(due.flatMap((batch) => batch.split()));
    this.held = [];
    this.scripts.begin(batches);
    const { lastLogIndex } = core;
    this.passAll(batches, timeMs);
    if (core.lastLogIndex > lastLogIndex) this.proposedIndex = core.lastLogIndex;
  }

  /** Holds the first write that has to wait, and all behind it. */
  private passAll(batches: readonly WriteBatch[], timeMs: number): void {
    for (const [at, batch] of batches.entries()) {
      const isNearLimit = batch.count > 1 && !this.memory.admitsAll(batch);
      if (!isNearLimit && this.pass(batch, timeMs) !== 'waiting') continue;
      // Near the limit on memory, each write is judged on its own.
      const rest = batches.slice(at).flatMap((each) => each.split());
      if (isNearLimit) this.passAll(rest, timeMs);
      else this.held = rest;
      return;
    }
  }

  /** Tries to admit a batch. Gives it back if it is refused, and rejects it if it has waited too long. */
  private pass(batch: WriteBatch, timeMs: number): Admission {
    const { giveBack, startedMs } = batch.waiters;
    const admission = this.admit(batch, timeMs);
    if (admission === 'waiting' && hasTimedOut(this.parts.host, startedMs, this.times.requestMs))
      return reject(batch, tooManyWaiting());
    if (admission !== 'refused') return admission;
    this.bytesToCopy = BUFFER_BYTES_MAX;
    if (giveBack === undefined) batch.answerAll(NOT_DONE);
    else giveBack(batch);
    return admission;
  }

  /** Proposes a batch if this node leads its term and the memory gate lets it through. */
  private admit(batch: WriteBatch, timeMs: number): Admission {
    const { isTransferring, role, term } = this.core;
    if (role !== 'leader' || (batch.waiters.onlyInTerm ?? term) !== term) return 'refused';
    // If the transfer fails, this node takes writes again, and later ones would overtake those that it had given back.
    if (isTransferring) return 'waiting';
    if (this.core.commitIndex === this.fullAtIndex || batch === this.scripts.firstLate) return 'waiting';
    if (batch.count > 1) return this.proposeHere(this.compacted(batch), timeMs);
    const { payload } = batch;
    const verdict = this.inquiries.decide(payload);
    if (verdict === 'wait') return 'waiting';
    if (verdict !== 'admit') return reject(batch, verdict);
    const decision = this.memory.decide(payload);
    if (decision === 'wait') return 'waiting';
    if (decision === 'reject') {
      this.bytesToCopy = BUFFER_BYTES_MAX;
      return reject(batch, OUT_OF_MEMORY);
    }
    if (encodesScripts(payload)) return this.admitScript(batch, timeMs);
    return this.proposeHere(this.compacted(batch), timeMs);
  }

  /** Runs a script, and proposes its effects in its place. */
  private admitScript(batch: WriteBatch, timeMs: number): Admission {
    const { memory, scripts } = this;
    // Whether a script adds data shows only when it runs.
    const growth = memory.decideGrowth();
    if (growth === 'wait' && !scripts.isPrepared(batch)) return 'waiting';
    const result = scripts.resolve(batch, timeMs, growth === 'reject');
    if (result === null) return 'waiting';
    this.bytesToCopy = BUFFER_BYTES_MAX;
    if (result instanceof ErrorReply) return reject(batch, result);
    if (!result.hasEffects && scripts.sawOnlyStore(batch, timeMs)) {
      this.unlogged.add(batch, result.reply, result.payload);
      return 'answered';
    }
    const { first, waiters } = batch;
    // An entry of effects cannot fail, so an error means that it was not committed, or not in time.
    const answer: Waiters['answer'] = (_, own) =>
      waiters.answer(first, own instanceof ErrorReply ? own : result.reply);
    const effects = this.entryWriter.copy(result.payload, undefined, first, { ...waiters, answer });
    return this.proposeHere(effects, timeMs);
  }

  /** An entry keeps its whole buffer in memory, also the scripts and rejected writes in it. So the writes after one of those are copied. */
  private compacted(batch: WriteBatch): WriteBatch {
    if (this.bytesToCopy <= 0) return batch;
    const { bytes, count, end, first, start, waiters } = batch;
    this.bytesToCopy -= end - start;
    return this.entryWriter.copy(bytes.subarray(start, end), count, first, waiters);
  }

  private proposeHere(batch: WriteBatch, timeMs: number): Admission {
    const { bytes, end, start, waiters } = batch;
    if (this.parts.wal.isShortOfRoom) {
      const { configuration, id } = this.core;
      return reject(batch, configuration.voters.length > 1 ? leadersDiskIsFull(id) : diskIsFull(id));
    }
    for (let at = start; at < end; at += ITEM_LENGTH_BYTES + readItemLength(bytes, at))
      setCommandTime(bytes, timeMs, at + ITEM_LENGTH_BYTES);
    const proposed = this.core.proposeRun(EntryKind.Command, bytes, start, end);
    if (!('index' in proposed)) {
      if (proposed.refused !== 'overloaded') return 'refused';
      this.fullAtIndex = this.core.commitIndex;
      return 'waiting';
    }
    invariant(
      (waiters.onlyInTerm ?? proposed.term) === proposed.term,
      'a write is proposed outside its term',
    );
    this.parts.clock.appended(timeMs, proposed.term);
    this.memory.appended(batch, this.core.lastLogIndex);
    this.inquiries.appended(bytes, start + ITEM_LENGTH_BYTES, proposed.index);
    this.pending.add(proposed.index, proposed.term, batch);
    this.parts.host.steps.proposed(waiters.origin, proposed);
    return 'proposed';
  }
}

function reject(batch: WriteBatch, error: ErrorReply): Admission {
  batch.answerAll(error);
  return 'answered';
}

/** Whether the commands go into the log as they are and without a look at the receipts, and their size tells how much memory they may take. */
function hasPlainCommands({ bytes, end, start }: WriteBatch): boolean {
  for (let at = start; at < end; at += ITEM_LENGTH_BYTES + readItemLength(bytes, at)) {
    const name = commandName(bytes, at + ITEM_LENGTH_BYTES);
    if (trailerOf(bytes, at + ITEM_LENGTH_BYTES) & Trailer.ClientId) return false;
    if (name === null || isScriptCommand(name) || isExpanding(name)) return false;
  }
  return true;
}
