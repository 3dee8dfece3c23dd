/** The inputs of a Raft core at startup: its settings, and the state found on disk. */
import type {
  Configuration,
  GroupId,
  HardState,
  LogEntry,
  LogIndex,
  NodeId,
  SnapshotMetadata,
} from '../consensus/types.js';

/** A piece of a snapshot; `done` marks the last. */
export interface SnapshotChunk {
  readonly data: Uint8Array;
  readonly done: boolean;
  /** The size of the whole snapshot in bytes. */
  readonly totalBytes: number;
}

/** The settings of leases for proxies, which are learners that answer reads alone. Writes then wait for them. */
export interface ProxyLeaseOptions {
  /** Whether a learner of this name may get a lease; the same on all nodes. */
  readonly includes: (learner: NodeId) => boolean;
  /** The clock by which this node, as the leader, changes the machine without a request, such as when keys expire. A proxy reads its own. */
  readonly wallMs: () => number;
}

/** The settings of read leases (dissertation, section 6.4.1). Reads are linearizable only if all nodes keep to what is said here. */
export interface LeaseOptions {
  /**
   * How long a promise and a lease last; the same on all nodes. If it is below the shortest election timeout, it delays no election that a
   * timeout starts. Before you restart a node with a shorter lease or with none, keep it down for this long: it has forgotten its last
   * promise, and would otherwise vote while the leader still relies on that.
   */
  readonly durationMs: number;
  /** Milliseconds of a clock that never goes back, and that advances equally on all nodes, also while a process is paused. */
  readonly nowMs: () => number;
  /** Default: only the leader has a lease. */
  readonly proxies?: ProxyLeaseOptions | undefined;
}

/** The settings of a core. Times are in ticks, sizes in bytes. `createRaftCore` has defaults for most of them. */
export interface RaftOptions {
  readonly id: NodeId;
  readonly groupId: GroupId;
  /** Different at each start of the process, and never 0. Makes the contexts of forwarded reads unique. */
  readonly incarnation: number;
  /** A follower campaigns after a random number of ticks in [min, max) without a leader. */
  readonly electionTimeoutTicksMin: number;
  readonly electionTimeoutTicksMax: number;
  readonly heartbeatTicks: number;
  /** Bytes of entries in one AppendEntries. A larger entry is sent alone. */
  readonly messageBytesMax: number;
  /** Limits on unanswered AppendEntries to one follower, in messages and in bytes of entries. */
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
  /** Bytes that this leader has proposed and not yet committed. One entry is always allowed. */
  readonly uncommittedBytesMax: number;
  readonly snapshotChunkBytesMax: number;
  /**
   * If the log has more bytes of data than this, its oldest entries leave the memory once they are durable and applied.
   * They are read back for a follower that still needs them.
   */
  readonly logMemoryBytesMax: number;
  /** Reads durable entries of the log, both inclusive. Called only for entries after the last `compact`. */
  readonly readEntries: (from: LogIndex, to: LogIndex) => readonly LogEntry[];
  /** Whether an election begins with a PreVote (section 9.6). Default: always. Safety does not depend on it. */
  readonly usesPreVote?: () => boolean;
  /**
   * Whether a leader without a quorum steps down (section 6.2). Default: always. If it does not, followers cannot rely on it, and so they
   * answer candidates while they have a leader. Safety does not depend on it.
   */
  readonly usesCheckQuorum?: () => boolean;
  /**
   * Lets a leader answer reads without a round of messages while `hasLease` is true, once every member has this option. Reads then depend
   * on a clock, so you must ensure what `LeaseOptions` says. If you can prove that a leader's process has ended, call `leaderEnded` on the
   * other nodes, and they do not wait for its lease. Default: no leases.
   */
  readonly lease?: LeaseOptions | undefined;
  /**
   * Turns the adaptive heartbeat on, once every member has this option: a leader with nothing to do sends heartbeats only this often.
   * Then call `peerDisconnected` when a connection from a peer closes, and `wake` while a request waits for longer than usual. Without these
   * calls, a failed leader is noticed up to this much later. Safety does not depend on them. Default: a fixed interval.
   */
  readonly idleHeartbeatTicks?: number | undefined;
  /** Returns a random number, uniform in [0, 1). */
  readonly random: () => number;
  /** Reads the durable snapshot at `index`; null if it does not exist, or no longer does. */
  readonly readSnapshotChunk: (index: LogIndex, offset: number, bytesMax: number) => SnapshotChunk | null;
}

/** What survived from the previous run. The machine has been restored from `snapshot`, if there is one. */
export interface RecoveredState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMetadata | null;
  /** Consecutive. May begin at or before the snapshot's index, but must not leave a gap after it. */
  readonly entries: Iterable<LogEntry>;
  /**
   * What this node lost of the data it acknowledged, see `recovery.ts`. `tail`: the end of its log. `disk`:
   * everything. `torn`: possibly the end of its log. Null: nothing.
   */
  readonly lost: 'torn' | 'tail' | 'disk' | null;
  /**
   * In force while neither the snapshot nor the log has a configuration. Its addresses always apply: they are
   * where the nodes listen now.
   */
  readonly bootstrap: Configuration;
}
