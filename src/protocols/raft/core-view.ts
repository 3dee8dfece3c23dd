/** What drivers, reports and tests may read of a core. None of it changes anything. */
import type { Role } from '../consensus/events.js';
import { invariant } from '../consensus/invariant.js';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  NodeId,
  SnapshotMetadata,
  Term,
  TermRun,
} from '../consensus/types.js';
import type { RecoveredState } from './options.js';
import { hasLease } from './reads/lease.js';
import { leaderWallMsUnderLease } from './reads/proxy-lease.js';
import type { FollowerProgress } from './replication/progress.js';
import { timeoutTicksOf } from './slow-elections.js';
import type { RaftState } from './state.js';

export class CoreView {
  /** Protected, not private: the simulator's planted bugs subclass the core and break its rules. */
  constructor(protected readonly state: RaftState) {}

  /** The name of this node. */
  get id(): NodeId {
    return this.state.id;
  }

  /** Whether this node follows, campaigns, leads or learns. */
  get role(): Role {
    return this.state.role;
  }

  /** The current term of this node (Figure 2, `currentTerm`); 0 before the first election. */
  get term(): Term {
    return this.state.currentTerm;
  }

  /** The candidate that got this node's vote in the current term, or null. */
  get votedFor(): NodeId | null {
    return this.state.votedFor;
  }

  /** The leader of the current term, or null while this node knows of no leader. */
  get leader(): NodeId | null {
    return this.state.leader;
  }

  /** What this node may have lost, or null. No quorum counts it until it has recovered. */
  get lost(): RecoveredState['lost'] {
    return this.state.lost;
  }

  /** The number of the latest round of ReadIndex confirmations. New reads wait for a later one. */
  get readRound(): number {
    return this.state.reads.round;
  }

  /** Whether every member supports read leases, as far as this node knows. */
  get usesLeases(): boolean {
    return this.state.lease?.isAgreed === true;
  }

  /** Whether this node leads under a lease. If so, `commitIndex` is a read index for every read that has arrived by now. */
  get hasLease(): boolean {
    return hasLease(this.state);
  }

  /**
   * Null unless this node is a proxy that may answer the reads that have arrived by now from its machine. Then this is the most that the
   * leader's wall clock can show. If the leader would change the machine by that time, call `requestRead` instead.
   */
  get leaderWallMsUnderLease(): number | null {
    return leaderWallMsUnderLease(this.state);
  }

  /** How many requests for a read index this node has answered at once under a lease, those of its followers included. */
  get leasedReadCount(): number {
    return this.state.reads.leasedCount;
  }

  /** Whether every member has the adaptive heartbeat, as far as this node knows. */
  get usesAdaptiveHeartbeat(): boolean {
    return this.state.adaptive?.isAgreed === true;
  }

  /** The silence that this node announces as an idle leader, or that it waits out as a follower; otherwise 0. */
  get idleTicks(): number {
    const { adaptive } = this.state;
    if (adaptive === null) return 0;
    if (adaptive.isIdle) return adaptive.idleTicks;
    return adaptive.silenceLeftTicks > 0 ? adaptive.announcedTicks : 0;
  }

  /** The index of the last entry known to be committed, or 0. */
  get commitIndex(): LogIndex {
    return this.state.commitIndex;
  }

  /** The index of the last entry that the driver reported as `persisted`, or 0. */
  get durableIndex(): LogIndex {
    return this.state.durability.durableIndex;
  }

  /** The index of the last entry that the driver reported as `applied`, or 0. */
  get appliedIndex(): LogIndex {
    return this.state.appliedIndex;
  }

  /** The index of the last entry in the log, durable or not; 0 if there was never one. */
  get lastLogIndex(): LogIndex {
    return this.state.log.lastIndex;
  }

  /** The term of that entry, or 0. */
  get lastLogTerm(): Term {
    return this.state.log.lastTerm;
  }

  /** Null if the log in memory does not have the entry, which may be in a snapshot instead. */
  termAt(index: LogIndex): Term | null {
    return this.state.log.termAt(index);
  }

  /** The index of the first entry in memory, or of the next entry if the log is empty. */
  get firstLogIndex(): LogIndex {
    return this.state.log.baseIndex + 1;
  }

  /** The index of the newest durable snapshot, or 0. The log in memory may start before it. */
  get snapshotIndex(): LogIndex {
    return this.state.snapshot?.index ?? 0;
  }

  /** The configuration in force: the newest one in the log, committed or not. */
  get configuration(): Configuration {
    return this.state.configuration;
  }

  /** The configuration at the commit index: it is final. */
  get committedConfiguration(): Configuration {
    return this.state.configurations.at(this.state.commitIndex);
  }

  /** The bytes of data that this leader proposed and that are not committed yet; 0 on other nodes. */
  get uncommittedBytes(): number {
    return this.state.uncommittedBytes;
  }

  /** Empty unless this node is the leader. */
  followers(): readonly FollowerProgress[] {
    return [...this.state.progress.values()].map((progress) => progress.describe());
  }

  /** The snapshots that this leader is sending, with the bytes that have arrived. */
  snapshotsSent(): readonly {
    readonly to: NodeId;
    readonly sentBytes: number;
    readonly totalBytes: number;
  }[] {
    return [...this.state.progress.values()].flatMap(({ id, snapshot }) =>
      snapshot === null ? [] : { to: id, sentBytes: snapshot.offset, totalBytes: snapshot.totalBytes },
    );
  }

  /** The newest `count` runs of entries with the same term, oldest first. */
  termRuns(count: number): readonly TermRun[] {
    return this.state.log.termRuns(count);
  }

  /** Ticks since the last contact with the leader; on a leader, since the last CheckQuorum. An announced silence does not count. */
  get electionElapsedTicks(): number {
    return this.state.electionElapsedTicks;
  }

  /** How long this node waits for a leader before it starts an election. */
  get electionTimeoutTicks(): number {
    return timeoutTicksOf(this.state);
  }

  /** Whether this node is a candidate that only asks for pre-votes, and so has not raised its term. */
  get isPreCandidate(): boolean {
    return this.state.campaign?.preVote === true;
  }

  /** The answers to this node's current campaign, its own vote included; empty if it is not campaigning. */
  votes(): readonly { readonly voter: NodeId; readonly granted: boolean }[] {
    const votes = this.state.campaign?.votesGranted ?? [];
    return [...votes].map(([voter, granted]) => ({ voter, granted }));
  }

  /** Entries `from` to `to`, both inclusive, as far as the log in memory has them. */
  entries(from: LogIndex, to: LogIndex): readonly LogEntry[] {
    return this.state.log.slice(from, to);
  }

  /** The committed entries starting at `from`, as far as the log in memory has them. */
  committedEntries(from: LogIndex): readonly LogEntry[] {
    return this.state.log.slice(from, this.state.commitIndex);
  }

  /** The metadata for a snapshot of the machine at `index`, which must be applied and still in the log. */
  snapshotMetadataAt(index: LogIndex): SnapshotMetadata {
    const { state } = this;
    invariant(index <= state.appliedIndex, () => `entry ${index} is not applied yet`);
    const term = state.log.termAt(index);
    invariant(term !== null, () => `entry ${index} is no longer in the log`);
    return { index, term, configuration: state.configurations.at(index) };
  }
}
