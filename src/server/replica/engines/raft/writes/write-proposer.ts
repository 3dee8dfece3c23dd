/**
 * The leader's end of a write: collects the batches of all nodes, and appends those that pass the memory gate to the
 * log. A batch goes back to where it came from only once this node will propose nothing more in its term, so no later one passes it.
 */

import { ITEM_LENGTH_BYTES, readItemLength } from '../../../../../base/bytes/runs.js';
import { isScriptCommand } from '../../../../../base/resp/catalog/scripts.js';
import { ErrorReply, type Reply } from '../../../../../base/resp/reply.js';
import { invariant } from '../../../../../protocols/consensus/invariant.js';
import {
  EntryKind,
  type LogIndex,
  type NodeId,
  type Term,
} from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import { commandName, setCommandTime } from '../../../../store/codec/command-codec.js';
import type { ReadCommand } from '../../../../store/command.js';
import { encodesScripts } from '../../../../store/commands/scripts/script-entries.js';
import { OUT_OF_MEMORY } from '../../../../store/errors.js';
import { isExpanding } from '../../../../store/growth.js';
import type { Answer } from '../../../contract/engine.js';
import {
  asReadReply,
  diskIsFull,
  leaderChanged,
  overwritten,
  stopping,
  tooManyWaiting,
} from '../../../contract/error-replies.js';
import type { Forward } from '../../../contract/replica-message.js';
import { hasTimedOut } from '../../../contract/timeouts.js';
import type { BatchingGroup } from '../../../shared/batcher.js';
import type { RaftParts } from '../raft-parts.js';
import { ForwardReplies } from './forward-replies.js';
import { MemoryGate } from './memory-gate.js';
import type { PendingWrites } from './pending-writes.js';
import { ReorderBuffer } from './reorder-buffer.js';
import { ScriptedWrites } from './scripted-writes.js';
import { BatchWriter, BUFFER_BYTES_MAX, type Waiters, type WriteBatch } from './write-batch.js';

/** The answer to a write that is bound to a term which this node does not lead. It never reaches a client. */
const REFUSED = new ErrorReply('TRYAGAIN this node does not lead that term; nothing was done');

/**
 * What became of a batch.
 * - `proposed`: it is in the log.
 * - `answered`: its clients get a reply without an entry.
 * - `waiting`: it must be tried again, before any later batch.
 * - `refused`: this node cannot propose it, but another leader may.
 */
type Admission = 'proposed' | 'answered' | 'waiting' | 'refused';

/** The router of this node's own writes. */
interface Routing {
  /** Takes back a batch that may go to any leader. */
  forward(batch: WriteBatch): void;
  boundBatch(command: ReadCommand, answer: Answer, term: Term): WriteBatch;
}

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
  /** The number of scripts without effects that wait for a confirmation. */
  unconfirmed = 0;

  constructor(
    private readonly parts: RaftParts,
    /** Takes over the proposed writes. */
    private readonly pending: PendingWrites,
    private readonly times: { readonly requestMs: number },
    private readonly router: Routing,
    /** Answers once this replica has applied every write that was acknowledged before the call. */
    private readonly confirm: (origin: string | null, answer: Answer) => void,
  ) {
    const { core, turns } = parts;
    this.core = core;
    this.group = { isDue: false, undecided: () => this.proposedIndex - core.commitIndex, wake: turns.wake };
    this.memory = new MemoryGate(parts);
    this.scripts = new ScriptedWrites(parts);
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

  add(batch: WriteBatch): void {
    this.queued.push(batch);
    this.parts.shares.batcher.add(this.group, batch.end - batch.start, batch.count);
  }

  /** A read in order with the writes. It is never sent elsewhere, where it might overtake them. */
  readInOrder(command: ReadCommand, answer: Answer): void {
    const answerRead: Answer = (reply) => {
      if (!(reply instanceof ErrorReply)) answer(reply);
      else if (reply === REFUSED) answer(leaderChanged());
      else answer(asReadReply(reply, this.parts.host.nowMs() - startedMs));
    };
    const batch = this.router.boundBatch(command, answerRead, this.core.term);
    const { startedMs } = batch.waiters;
    this.add(batch);
  }

  /** Writes that `follower` forwards to the leader of a term. If this node is not that leader, it rejects them and does not forward them. */
  writeForwarded(follower: NodeId, { count, order, payload, requestId, term }: Forward): void {
    const { host, turns } = this.parts;
    const replies = new ForwardReplies(requestId + (count ?? 1) - 1, host, (message) => {
      turns.send(follower, message);
      this.announceCommit();
    });
    const batch = this.forwardedWriter.copy(payload, count, requestId, {
      answer: (number, value) => replies.add(number, value === REFUSED ? null : { value }),
      onlyInTerm: term,
      startedMs: host.nowMs(),
      origin: host.steps.origin,
      clientNode: follower,
      isWanted: undefined,
    });
    if (order !== undefined && this.leads(term)) this.reordering.add(follower, term, order, batch);
    else this.addForwarded(batch);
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
    for (const batch of held) batch.answerAll(stopping());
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
    else batch.answerAll(REFUSED);
  }

  private propose(withQueued: boolean): void {
    const { core, held, memory } = this;
    const due = withQueued ? this.queued.splice(0) : [];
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
    const { onlyInTerm, startedMs } = batch.waiters;
    const admission = this.admit(batch, timeMs);
    if (admission === 'waiting' && hasTimedOut(this.parts.host, startedMs, this.times.requestMs))
      return reject(batch, tooManyWaiting());
    if (admission !== 'refused') return admission;
    this.bytesToCopy = BUFFER_BYTES_MAX;
    if (onlyInTerm === null) this.router.forward(batch);
    else batch.answerAll(REFUSED);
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
      this.answerAsRead(batch, result.reply);
      return 'answered';
    }
    const { first, waiters } = batch;
    // An entry of effects cannot fail, so an error means that it was not committed, or not in time.
    const answer: Waiters['answer'] = (_, own) =>
      waiters.answer(first, own instanceof ErrorReply ? own : result.reply);
    const effects = this.entryWriter.copy(result.payload, undefined, first, { ...waiters, answer });
    return this.proposeHere(effects, timeMs);
  }

  /**
   * A script that has only read the store needs no entry. Its reply holds if this node still led after it ran, which a read in the same
   * term shows. It also holds if a later leader has added nothing but the empty entry that begins its term.
   */
  private answerAsRead(batch: WriteBatch, reply: Reply): void {
    const { core, store } = this.parts;
    const { lastLogIndex, term } = core;
    this.unconfirmed += 1;
    this.confirm(batch.waiters.origin, (confirmed) => {
      const next = lastLogIndex + 1;
      const isUnchanged = store.lastApplied === next && (core.termAt(next) ?? 0) > term;
      this.unconfirmed -= 1;
      if (confirmed instanceof ErrorReply) batch.answerAll(confirmed);
      else batch.answerAll(core.term === term || isUnchanged ? reply : overwritten());
    });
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
    if (this.parts.wal.isShortOfRoom) return reject(batch, diskIsFull(this.core.id));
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
    this.pending.add(proposed.index, proposed.term, batch);
    this.parts.host.steps.proposed(waiters.origin, proposed);
    return 'proposed';
  }
}

function reject(batch: WriteBatch, error: ErrorReply): Admission {
  batch.answerAll(error);
  return 'answered';
}

/** Whether the commands go into the log as they are, and their size tells how much memory they may take. */
function hasPlainCommands({ bytes, end, start }: WriteBatch): boolean {
  for (let at = start; at < end; at += ITEM_LENGTH_BYTES + readItemLength(bytes, at)) {
    const name = commandName(bytes, at + ITEM_LENGTH_BYTES);
    if (name === null || isScriptCommand(name) || isExpanding(name)) return false;
  }
  return true;
}
