/** The state of one Raft node. The rules of the protocol are small functions over it, in the other files. */
import { decodeConfiguration } from '../consensus/configuration.js';
import type { SnapshotPiece } from '../consensus/effects.js';
import { EntryList } from '../consensus/entry-list.js';
import type { RaftEvent, Role } from '../consensus/events.js';
import { invariant } from '../consensus/invariant.js';
import { isVoter } from '../consensus/quorum.js';
import {
  type Configuration,
  EntryKind,
  type HardState,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type SnapshotMetadata,
  type Term,
} from '../consensus/types.js';
import { AdaptiveState } from './adaptive/adaptive-state.js';
import { Durability } from './log/durability.js';
import { RaftLog } from './log/log.js';
import { ConfigurationLog } from './membership/configuration-log.js';
import type { RaftMessage } from './messages.js';
import type { RaftOptions, RecoveredState } from './options.js';
import { Patience } from './patience.js';
import { LeaseState } from './reads/lease-state.js';
import { ReadQueue } from './reads/read-queue.js';
import type { Progress } from './replication/progress.js';

/** An election started by this node. A PreVote changes the role to `candidate`, but not the term or vote. */
export interface Campaign {
  readonly preVote: boolean;
  readonly leadershipTransfer: boolean;
  readonly votesGranted: Map<NodeId, boolean>;
  /** The voters that are recovering, with the incarnation of their process, whatever they answered. */
  readonly recovering: Map<NodeId, number>;
  readonly startTick: number;
  /** In a PreVote: this node's election in the current term, if it timed out undecided. Its late votes still count. */
  readonly undecided: Campaign | null;
}

/** A leadership transfer in progress. It outlives this node's leadership, until the next leader is known. */
export interface LeadershipTransfer {
  readonly target: NodeId;
  readonly isChoice: boolean;
  waitedTicks: number;
}

/** A snapshot that is being received from a leader. */
export interface SnapshotReceiving {
  readonly from: NodeId;
  readonly metadata: SnapshotMetadata;
  receivedBytes: number;
}

export class RaftState {
  currentTerm: Term;
  votedFor: NodeId | null;
  role: Role = 'follower';
  leader: NodeId | null = null;
  /** The leader may no longer lead: since its last AppendEntries, it has asked for a vote or lost its connection. */
  doubtsLeader = false;
  /** The last AppendEntries that this follower has accepted and answered: its term and round, and the end of its entries. */
  readonly acknowledged = { term: 0, round: 0, index: 0 };
  /** Not null: this node is recovering, see `recovery.ts`. */
  lost: RecoveredState['lost'];
  /** If every voter elected this leader: the recovering ones, with their incarnations. */
  unanimousVotes: ReadonlyMap<NodeId, number> = new Map();
  readonly log: RaftLog;
  readonly configurations: ConfigurationLog;
  readonly durability: Durability;
  commitIndex: LogIndex;
  /** The last index handed to the driver to apply, and the last one that it reported as applied. */
  handedOutIndex: LogIndex;
  appliedIndex: LogIndex;
  /** The newest durable snapshot, which is sent to followers that lag behind the log. */
  snapshot: SnapshotMetadata | null;
  receiving: SnapshotReceiving | null = null;
  /** A snapshot that has arrived completely and that the driver is making durable. */
  installing: SnapshotReceiving | null = null;
  campaign: Campaign | null = null;
  /** The last time that this node let a rival go first, see `slow-elections.ts`. */
  deferral: { readonly term: Term; readonly untilTick: number } | null = null;
  /** Until this tick, a new leader that no quorum has answered yet does not step down. */
  firstAnswersDueTick = 0;
  /** How long this node has waited for its disk in this term, while it has no leader. */
  diskWaitTicks = 0;
  /** The node that is known to have won the current term, even if it leads no more. */
  leaderOfTerm: NodeId | null = null;
  /** When this node last knew a leader, or was created. */
  leaderLostTick = 0;
  /** How often the term has changed since this node last knew a leader. */
  termsWithoutLeader = 0;
  /** Ticks since this core was created. */
  nowTick = 0;
  transfer: LeadershipTransfer | null = null;
  isChosen = false;
  /** One for each other member while this node is the leader, otherwise empty. */
  readonly progress = new Map<NodeId, Progress>();
  /** The index of this leader's first no-op. Entries from here on count as uncommitted bytes. */
  firstIndexOfTerm: LogIndex = 0;
  uncommittedBytes = 0;
  /** Ticks since the last contact with the leader; on a leader, since the last CheckQuorum. */
  electionElapsedTicks = 0;
  electionTimeoutTicks = 0;
  readonly patience: Patience;
  heartbeatElapsedTicks = 0;
  /** For how many more ticks this leader announces long work. */
  longWorkTicks = 0;
  readonly reads: ReadQueue;
  /** Null if this node takes no part in read leases. */
  readonly lease: LeaseState | null;
  /** Null if this node has a fixed heartbeat. */
  readonly adaptive: AdaptiveState | null;
  /** The leader may have something to send, which is decided when effects are taken. */
  sendsDue = false;
  /** Entries are about to be proposed, and will carry the commit index to the followers. */
  proposalsExpected = false;
  messages: RaftMessage[] = [];
  snapshotPieces: SnapshotPiece[] = [];
  events: RaftEvent[] = [];

  constructor(
    readonly options: RaftOptions,
    recovered: RecoveredState,
  ) {
    const { snapshot, hardState, bootstrap } = recovered;
    this.patience = new Patience(options.electionTimeoutTicksMin, options.electionTimeoutTicksMax);
    const base = snapshot?.index ?? 0;
    this.currentTerm = hardState.currentTerm;
    this.votedFor = hardState.votedFor;
    this.lost = recovered.lost;
    this.snapshot = snapshot;
    this.log = new RaftLog(base, snapshot?.term ?? 0, options.readEntries);
    this.configurations = new ConfigurationLog(
      base,
      snapshot?.configuration ?? bootstrap,
      bootstrap.addresses,
    );
    this.restoreLog(recovered);
    this.durability = new Durability(this.log.lastIndex);
    if (this.log.lastTerm > this.currentTerm) this.learnTermOfLog();
    this.commitIndex = base;
    this.handedOutIndex = base;
    this.appliedIndex = base;
    this.reads = new ReadQueue();
    const mayHavePromised = this.currentTerm > 0 || this.lost !== null;
    this.lease = options.lease === undefined ? null : new LeaseState(options.lease, mayHavePromised);
    const { idleHeartbeatTicks } = options;
    this.adaptive = idleHeartbeatTicks === undefined ? null : new AdaptiveState(idleHeartbeatTicks);
    this.role = this.restingRole;
  }

  get id(): NodeId {
    return this.options.id;
  }

  /** The newest in the log, committed or not (dissertation, section 4.1). */
  get configuration(): Configuration {
    return this.configurations.current;
  }

  get hardState(): HardState {
    return { currentTerm: this.currentTerm, votedFor: this.votedFor };
  }

  /** This node's role when it is neither leader nor candidate. */
  get restingRole(): 'follower' | 'learner' {
    const { configuration, id } = this;
    return configuration.learners.includes(id) && !isVoter(configuration, id) ? 'learner' : 'follower';
  }

  /**
   * Whether this node may start elections. "A server that is not part of its own latest configuration should still
   * start new elections, as it might still be needed until the new configuration is committed" (section 4.2.2): its log
   * may be the only one that can win.
   */
  get mayStand(): boolean {
    const { configuration, configurations, commitIndex, id } = this;
    return isVoter(configuration, id) || isVoter(configurations.at(commitIndex), id);
  }

  /** A leader may serve reads and change the configuration only once this is true (section 6.4, step 1). */
  get committedInTerm(): boolean {
    return this.log.termAt(this.commitIndex) === this.currentTerm;
  }

  /** The fields that every message carries. Do not spread them into frequent messages: V8 makes such objects slow. */
  addressed(to: NodeId): { groupId: number; from: NodeId; to: NodeId; term: Term } {
    return { groupId: this.options.groupId, from: this.id, to, term: this.currentTerm };
  }

  /** For messages that promise nothing, or only what is already durable. */
  send(message: RaftMessage): void {
    this.messages.push(message);
  }

  /** For messages that promise something this node must not forget: they wait for its disk. */
  sendWhenDurable(message: RaftMessage): void {
    this.durability.hold(message);
  }

  /**
   * A snapshot may have become durable before the term in which it arrived. The node cannot have sent a vote
   * in that term, because votes wait for the disk.
   */
  private learnTermOfLog(): void {
    this.currentTerm = this.log.lastTerm;
    this.votedFor = null;
    this.durability.markHardState();
  }

  /** Appends one entry. Returns true if it changes the configuration. */
  appendToLog(entry: LogEntry): boolean {
    this.log.append(entry);
    if (entry.kind !== EntryKind.Configuration) return false;
    this.noteConfiguration(entry);
    return true;
  }

  /** A node's own log may have millions of entries. They are packed already, and begin right after the snapshot. */
  private restoreLog(recovered: RecoveredState): void {
    const { entries } = recovered;
    const { log } = this;
    if (entries instanceof EntryList) {
      const first = entries.get(0);
      if (first?.index === log.baseIndex + 1 && first.term >= log.lastTerm) {
        for (const entry of log.adopt(entries)) this.noteConfiguration(entry);
        return;
      }
    }
    for (const entry of entriesAfterSnapshot(recovered)) this.appendToLog(entry);
  }

  private noteConfiguration(entry: LogEntry): void {
    const configuration = decodeConfiguration(entry.data);
    invariant(configuration !== null, () => `entry ${entry.index} holds no configuration`);
    this.configurations.append(entry.index, configuration);
  }
}

/**
 * The recovered entries that follow the snapshot. A snapshot from a leader may have replaced a conflicting
 * log that is still on disk. In that case the entry at the snapshot's index, or the next one, has an earlier
 * term than the snapshot, because every later leader had the snapshot's last entry.
 */
function* entriesAfterSnapshot({ entries, snapshot }: RecoveredState): Generator<LogEntry, void, undefined> {
  const base = snapshot?.index ?? 0;
  let isFirst = true;
  for (const entry of entries) {
    if (isFirst)
      invariant(entry.index <= base + 1, () => `the log has a gap between ${base} and ${entry.index}`);
    isFirst = false;
    const conflicts =
      snapshot !== null &&
      ((entry.index === base && entry.term !== snapshot.term) ||
        (entry.index === base + 1 && entry.term < snapshot.term));
    if (conflicts) return;
    if (entry.index > base) yield entry;
  }
}
