/** The messages between Raft nodes, as plain data. The node's codec turns them into frames. */
import type { RefusalReason } from '../consensus/effects.js';
import type { GroupId, LogEntry, LogIndex, NodeId, SnapshotMetadata, Term } from '../consensus/types.js';

/** A message that is being built. Optional fields are assigned afterwards, because spreading them would be slow. */
export type Writable<Message> = { -readonly [Field in keyof Message]: Message[Field] };

export interface Addressed {
  readonly groupId: GroupId;
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sender's `currentTerm`, except in PreVotes: see `RequestVote` and `RequestVoteResponse`. */
  readonly term: Term;
}

/** Requests a vote (Figure 2), or with `preVote` asks whether it would be granted (section 9.6). */
export interface RequestVote extends Addressed {
  readonly type: 'requestVote';
  /** If set, `term` is the term in which the sender would campaign. Receivers do not adopt it. */
  readonly preVote: boolean;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /** The leader requested this campaign, so voters answer even though they have a leader (section 4.2.3). */
  readonly leadershipTransfer: boolean;
}

/** In a granted PreVote, `term` is the requested term; in any other answer, it is the sender's own. */
export interface RequestVoteResponse extends Addressed {
  readonly type: 'requestVoteResponse';
  readonly preVote: boolean;
  readonly granted: boolean;
  /**
   * The incarnation of the sender's process if it is recovering and must not count in a normal quorum
   * (`recovery.ts`); otherwise 0.
   */
  readonly recovering: number;
}

/** Figure 2. With empty `entries` it is a heartbeat, or announces a new `leaderCommit`. */
export interface AppendEntries extends Addressed {
  readonly type: 'appendEntries';
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  /** Consecutive from `prevLogIndex + 1`. */
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: LogIndex;
  /**
   * The newest round of ReadIndex confirmations, echoed in the answer. Rounds count up within a term, and a
   * node leads a term at most once, so a round number is never reused. 0: no round yet.
   */
  readonly readRound: number;
  /** The incarnation of the receiver's process if this message completes its recovery; otherwise 0. */
  readonly wholeIncarnation: number;
  /** The leader is doing long work and may be silent for a while (`long-work.ts`). */
  readonly announcesSilence: boolean;
  /** Every member supports read leases (`reads/lease.ts`). Left out: false. */
  readonly usesLeases?: boolean;
  /**
   * Present if every member has the adaptive heartbeat. The next heartbeat may then be this many ticks away, or with 0 no later than
   * usual (`adaptive/idling.ts`).
   */
  readonly idleTicks?: number;
}

/** Answers `AppendEntries`: which entries the follower has on disk, or where its log differs (Figure 2). */
export interface AppendEntriesResponse extends Addressed {
  readonly type: 'appendEntriesResponse';
  readonly success: boolean;
  /** On success: the sender's log matches the leader's up to here, and is durable. Otherwise 0. */
  readonly matchIndex: LogIndex;
  /** On failure: the `prevLogIndex` that did not match, which identifies late answers. Otherwise 0. */
  readonly rejectedIndex: LogIndex;
  /** On failure: the largest index at which the logs could still agree, and its term. Otherwise 0. */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
  readonly readRound: number;
  /** As in `RequestVoteResponse`. */
  readonly recovering: number;
  /** The sender votes for no one for the time of a lease after each AppendEntries (`reads/lease.ts`). Left out: false. */
  readonly promises?: boolean;
  /** The sender has the adaptive heartbeat. Left out: false. */
  readonly adapts?: boolean;
  /** This answers nothing, and may go to any member: the sender misses a heartbeat, and asks for the usual timeouts. Left out: false. */
  readonly wakes?: boolean;
}

/** A piece of a snapshot (dissertation, Figure 5.3). The next one is sent once this one is answered. */
export interface InstallSnapshot extends Addressed {
  readonly type: 'installSnapshot';
  readonly metadata: SnapshotMetadata;
  /** The number of bytes that precede `data` in the snapshot. */
  readonly offset: number;
  readonly data: Uint8Array;
  readonly done: boolean;
}

/** Answers `InstallSnapshot`: how much of the snapshot the follower has. */
export interface InstallSnapshotResponse extends Addressed {
  readonly type: 'installSnapshotResponse';
  /** `metadata.index` of the snapshot that this answers. */
  readonly snapshotIndex: LogIndex;
  /** Bytes received without a gap. The leader continues from here, even after a loss. */
  readonly receivedBytes: number;
  /** At least `snapshotIndex` once the follower needs no more pieces, otherwise 0. */
  readonly matchIndex: LogIndex;
  /** As in `RequestVoteResponse`. */
  readonly recovering: number;
}

/** The leader transfers its leadership: start an election now, without PreVote (section 3.10). */
export interface TimeoutNow extends Addressed {
  readonly type: 'timeoutNow';
  /** A user has chosen the receiver: see `RaftCore.isChosen`. */
  readonly isChoice?: true;
}

/** A follower requests an index from which it may serve reads (dissertation, section 6.4). */
export interface ReadIndex extends Addressed {
  readonly type: 'readIndex';
  /** Makes `context` unique, because contexts start again when the node does. */
  readonly incarnation: number;
  readonly context: number;
}

/** Lets a proxy answer reads without asking (`reads/proxy-lease.ts`). */
export interface ProxyLease {
  /** Counted from when the proxy sent its request. */
  readonly durationMs: number;
  /** The leader's wall clock when it answered. */
  readonly leaderWallMs: number;
}

/** Answers `ReadIndex`: the follower may serve the read once it has applied `index`. */
export interface ReadIndexResponse extends Addressed {
  readonly type: 'readIndexResponse';
  readonly incarnation: number;
  readonly context: number;
  /** 0 if refused. */
  readonly index: LogIndex;
  readonly refused: RefusalReason | null;
  readonly lease?: ProxyLease;
}

/** Any message between two nodes; `type` distinguishes them. */
export type RaftMessage =
  | RequestVote
  | RequestVoteResponse
  | AppendEntries
  | AppendEntriesResponse
  | InstallSnapshot
  | InstallSnapshotResponse
  | TimeoutNow
  | ReadIndex
  | ReadIndexResponse;
