/**
 * The Raft core: a deterministic state machine. It takes one input at a time and returns effects for the
 * driver to carry out. It does no I/O, and time reaches it only through `tick` and the clock of the option `lease`, so the node,
 * the simulator and a replay run the same code.
 */
import type { Effects, RefusalReason } from '../consensus/effects.js';
import { invariant } from '../consensus/invariant.js';
import type { MemberChange } from '../consensus/member-change.js';
import type { LogIndex, NodeId, SnapshotMetadata, Term } from '../consensus/types.js';
import { isResting, sendHeartbeats, wake, wakeForWork } from './adaptive/idling.js';
import { handleDisconnected, handleSteppedDown } from './adaptive/lost-leader.js';
import { CoreView } from './core-view.js';
import { campaign, handleRequestVoteResponse } from './election.js';
import { expectLongWork } from './long-work.js';
import { type ChangeRefused, changeMembers, completeChange } from './membership/changing.js';
import type { RaftMessage } from './messages.js';
import type { RaftOptions, RecoveredState } from './options.js';
import { forgetPromise } from './reads/lease.js';
import { dropLease } from './reads/proxy-lease.js';
import { beginReadRound, forwardReads, requestRead } from './reads/reads.js';
import { leadRecovery } from './recovery.js';
import { advanceLeaderCommit } from './replication/commit.js';
import { type Proposed, type ProposedKind, propose, proposeRun } from './replication/proposals.js';
import { handleUnreachable, sendToFollowers } from './replication/replication.js';
import { handleInstalled, handleRejected } from './replication/snapshot-receiving.js';
import { noteLeaderContact, resetElectionTimer } from './roles.js';
import { RaftState } from './state.js';
import { handleLeaderEnded, step } from './step.js';
import { quietTicks, skipSilence, tick } from './ticking.js';
import { transferLeadership } from './transfer.js';

/**
 * The driver has at most this many committed entries that it has not applied. After a restart, a node may learn that
 * millions are committed at once, and an object for each would take long to make and much memory.
 */
const UNAPPLIED_ENTRIES_MAX = 8192;

/**
 * One node of a Raft cluster, without its disk, its network and its state machine. Call any of the methods that take an
 * input, then `takeEffects`, and carry those out. docs/reference/raft-library.md has the whole contract.
 */
export class RaftCore extends CoreView {
  /** Restore the machine from `recovered.snapshot` first. Throws `InvariantError` on a log with gaps. */
  constructor(options: RaftOptions, recovered: RecoveredState) {
    super(new RaftState(options, recovered));
    resetElectionTimer(this.state);
  }

  /**
   * Advances time by one tick. `passed` is the number of ticks by the clock, which is larger if the process
   * was held up; a leader uses it to keep its heartbeats on schedule.
   */
  tick(passed = 1): void {
    tick(this.state, passed);
  }

  /**
   * How many of the next ticks will have no effects, unless another input comes first. A driver may sleep over them, and
   * call `tick` for each before the next input.
   */
  get quietTicks(): number {
    return quietTicks(this.state);
  }

  /** Does at once what `tick` would for the quiet ticks within an announced silence, up to `ticksMax`. Returns how many those were. */
  skipSilence(ticksMax: number): number {
    return skipSilence(this.state, ticksMax);
  }

  /** Whether this node leads, and all its followers have agreed to wait `idleHeartbeatTicks` for its next heartbeat. */
  get isResting(): boolean {
    return isResting(this.state);
  }

  /**
   * A large message is arriving from `peer`, or from a client of this node. Its sender counts as active,
   * however long the message takes.
   */
  noteActivity(peer: NodeId): void {
    const { doubtsLeader, role } = this.state;
    if (role === 'leader') expectLongWork(this.state);
    // A former leader still sends other messages, such as those of other groups. They must not hold off the election.
    if (!doubtsLeader) this.noteAlive(peer);
  }

  /** `peer` makes progress with work that keeps it from sending messages. This restarts the timeouts for it, and extends none. */
  noteAlive(peer: NodeId): void {
    const { leader, progress } = this.state;
    const follower = progress.get(peer);
    if (follower !== undefined) follower.recentlyActive = true;
    else if (peer === leader) noteLeaderContact(this.state);
  }

  /** The leader has shown that it leads no more. Under the adaptive heartbeat, this node then acts as after `peerDisconnected`. */
  leaderSteppedDown(): void {
    handleSteppedDown(this.state);
  }

  /** Handles a message from an authenticated peer. Throws `InvariantError` if a peer broke the protocol. */
  step(message: RaftMessage): void {
    step(this.state, message);
  }

  /** Appends an entry if this node is the leader. It appears in `committed` once it is committed. */
  propose(kind: ProposedKind, data: Uint8Array): Proposed | { readonly refused: RefusalReason } {
    return propose(this.state, kind, data);
  }

  /**
   * Like `propose`, for all items of a run or none: from `start` to `end`, `bytes` has 4 bytes of length, little-endian, and then
   * the data of each. Returns the position of the first entry. The entries refer to `bytes`, which must not change any more.
   * Throws `InvariantError` if the range is empty or ends within an item.
   */
  proposeRun(
    kind: ProposedKind,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): Proposed | { readonly refused: RefusalReason } {
    return proposeRun(this.state, kind, bytes, start, end);
  }

  /**
   * Requests an index from which a linearizable read may be served. Each request is answered exactly once, in
   * `readsReady` or `readsRefused`; `context` is the driver's name for the read.
   */
  requestRead(context: number): void {
    requestRead(this.state, context);
    this.state.sendsDue = true;
  }

  /**
   * Set while the driver is about to propose entries. Commits are then not announced in separate messages:
   * the next entries carry the commit index, which halves the number of messages.
   */
  expectProposals(expected: boolean): void {
    const { state } = this;
    if (state.proposalsExpected && !expected) state.sendsDue = true;
    state.proposalsExpected = expected;
  }

  /** Announces the newest commit to one follower, also while proposals are expected. Does nothing unless this node leads. */
  announceCommitTo(follower: NodeId): void {
    const progress = this.state.progress.get(follower);
    if (progress === undefined) return;
    progress.awaitsCommit = true;
    this.state.sendsDue = true;
  }

  /**
   * Begins a change of the members if this node is the leader. The event `configurationCommitted` reports its end, with
   * a configuration that is not joint.
   */
  changeMembers(change: MemberChange): Proposed | ChangeRefused {
    return changeMembers(this.state, change);
  }

  /** Starts an election now, not after the election timeout. Does nothing if this node leads or must not campaign. */
  startElection(reason: string): void {
    campaign(this.state, this.state.options.usesPreVote?.() ?? true, false, reason);
  }

  /** Sends heartbeats now, not when they are due. Does nothing unless this node leads. */
  sendHeartbeats(): void {
    sendHeartbeats(this.state);
  }

  /** Whether this leader refuses proposals until a transfer has ended. */
  get isTransferring(): boolean {
    return this.state.transfer !== null;
  }

  /** Whether a user has chosen this node as the leader, and no other has led since. It is for the host: the core does not act on it. */
  get isChosen(): boolean {
    return this.state.isChosen;
  }

  /**
   * Returns null if the transfer has started, otherwise why not. `transferEnded` reports the outcome. With `isChoice`, the target
   * becomes `isChosen`, even if it leads already.
   */
  transferLeadership(target: NodeId, isChoice = false): string | null {
    return transferLeadership(this.state, target, isChoice);
  }

  /** The disk has everything up to and including the `Persist` with this sequence number. */
  persisted(sequence: number): void {
    const { state } = this;
    state.durability.persisted(sequence);
    this.releaseMemory();
    this.takeReleased();
    state.sendsDue = true;
    if (state.role === 'leader') advanceLeaderCommit(state);
    leadRecovery(state);
  }

  /** The machine has applied every entry up to `index`. */
  applied(index: LogIndex): void {
    const { state } = this;
    invariant(
      index <= state.handedOutIndex,
      () => `applied ${index}, but only ${state.handedOutIndex} is committed`,
    );
    state.appliedIndex = Math.max(state.appliedIndex, index);
    this.releaseMemory();
  }

  /**
   * A snapshot is durable. Followers that lag behind the log are sent this one from now on. The log is not
   * compacted. Ignored if a newer snapshot is known.
   */
  snapshotTaken(metadata: SnapshotMetadata): void {
    const { state } = this;
    invariant(
      metadata.index <= state.appliedIndex,
      () => `a snapshot at ${metadata.index} was not applied yet`,
    );
    if (metadata.index > (state.snapshot?.index ?? 0)) state.snapshot = metadata;
  }

  /** Drops the log up to `metadata.index`, which a durable snapshot covers. Followers get it through the option `readSnapshotChunk`. */
  compact(metadata: SnapshotMetadata): void {
    const { state } = this;
    this.snapshotTaken(metadata);
    if (metadata.index <= state.log.baseIndex) return;
    const term = state.log.termAt(metadata.index);
    invariant(term === metadata.term, () => `the snapshot has term ${metadata.term}, the log has ${term}`);
    state.log.dropPrefix(metadata.index);
    state.configurations.dropPrefix(metadata.index);
    state.durability.coveredBySnapshot(metadata.index);
  }

  /** The snapshot whose last piece was marked `done` is durable and loaded into the machine. */
  snapshotInstalled(metadata: SnapshotMetadata): void {
    handleInstalled(this.state, metadata);
  }

  /** The snapshot whose last piece was marked `done` was damaged, and the driver has discarded it. */
  snapshotRejected(metadata: SnapshotMetadata): void {
    handleRejected(this.state, metadata);
  }

  /** The transport lost its connection to `id`. Messages in flight may be lost. */
  peerUnreachable(id: NodeId): void {
    const progress = this.state.progress.get(id);
    if (progress !== undefined) handleUnreachable(progress);
    if (id === this.state.leader) this.state.doubtsLeader = true;
    this.state.sendsDue = true;
  }

  /**
   * The connection on which `id` sends has closed, after the last of its messages. With `idleHeartbeatTicks`, a follower of `id` then
   * starts a PreVote without waiting for its election timeout. The followers take turns, beginning with `successor` if all name the same.
   */
  peerDisconnected(id: NodeId, successor?: NodeId): void {
    forgetPromise(this.state, id);
    dropLease(this.state);
    handleDisconnected(this.state, id, successor);
  }

  /**
   * The process that led `term` is proven to have ended, so this node need not wait for its read lease. A closed connection or a
   * silence is no proof: if that process still runs, it may answer reads with stale values.
   */
  leaderEnded(term: Term): void {
    handleLeaderEnded(this.state, term);
  }

  /** A request waits at this node for longer than usual. With `idleHeartbeatTicks`, the usual timeouts then apply even if the leader is idle. */
  wake(): void {
    wake(this.state);
  }

  /** Whether `takeEffects` may return anything; false right after a call. */
  hasEffects(): boolean {
    const { state } = this;
    const { reads } = state;
    return (
      (state.role === 'leader' && state.sendsDue) ||
      state.durability.hasWork(state.log) ||
      this.lastToHandOut > state.handedOutIndex ||
      state.events.length > 0 ||
      state.messages.length > 0 ||
      state.snapshotPieces.length > 0 ||
      reads.ready.length + reads.refused.length + reads.toForward.length > 0
    );
  }

  /** The effects of all inputs since the last call, which the driver must carry out: see `carryOut`. */
  takeEffects(): Effects<RaftMessage> {
    const { state } = this;
    const { log, reads, snapshotPieces, events } = state;
    if (state.role === 'leader') {
      completeChange(state);
      wakeForWork(state);
      beginReadRound(state);
      sendToFollowers(state);
    } else {
      forwardReads(state);
    }
    const persist = state.durability.take(log, state.hardState);
    this.takeReleased();
    const { lastToHandOut } = this;
    const committed = log.slice(state.handedOutIndex + 1, lastToHandOut);
    const { messages } = state;
    const { ready: readsReady, refused: readsRefused } = reads;
    state.handedOutIndex = lastToHandOut;
    state.sendsDue = false;
    state.messages = [];
    state.snapshotPieces = [];
    state.events = [];
    reads.ready = [];
    reads.refused = [];
    return { messages, persist, snapshotPieces, committed, readsReady, readsRefused, events };
  }

  /** The last committed entry that the driver may have now. */
  private get lastToHandOut(): LogIndex {
    const { appliedIndex, commitIndex } = this.state;
    return Math.min(commitIndex, appliedIndex + UNAPPLIED_ENTRIES_MAX);
  }

  /** Entries that are durable and applied stay on the disk only, apart from the newest. */
  private releaseMemory(): void {
    const { appliedIndex, durability, log, options } = this.state;
    log.releaseMemory(Math.min(appliedIndex, durability.durableIndex), options.logMemoryBytesMax);
  }

  /** Sends the messages that waited for the disk. The node's vote for itself is handled here. */
  private takeReleased(): void {
    const { state } = this;
    for (const message of state.durability.takeReleased()) {
      if (message.to !== state.id) state.send(message);
      else if (message.type === 'requestVoteResponse' && message.term === state.currentTerm) {
        handleRequestVoteResponse(state, message);
      }
    }
  }
}
