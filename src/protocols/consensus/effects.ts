/**
 * What a core requests from its driver. A core takes one input at a time, does no I/O and returns effects.
 * The node, the simulator and replays carry them out in the same way.
 */
import type { RaftEvent } from './events.js';
import type { HardState, LogEntry, LogIndex, NodeId, SnapshotMetadata } from './types.js';

/**
 * Data to make durable, as one unit and in the order of `sequence`. Once it is on disk, the driver calls
 * `core.persisted(sequence)`. The core holds back dependent messages until then, so a driver cannot send them
 * too early.
 */
export interface Persist {
  readonly sequence: number;
  readonly hardState: HardState | null;
  /** Consecutive entries. They replace everything in the log on disk from `entries[0].index` on. */
  readonly entries: readonly LogEntry[];
}

/** A piece of a snapshot that is being received. Pieces arrive in order and without gaps. */
export interface SnapshotPiece {
  readonly from: NodeId;
  readonly metadata: SnapshotMetadata;
  /** The number of bytes before this piece. 0 starts a new snapshot and discards an unfinished one. */
  readonly offset: number;
  readonly data: Uint8Array;
  /**
   * Marks the last piece. The driver then makes the snapshot durable, loads it into the machine and calls
   * `core.snapshotInstalled(metadata)`. If the checksum is wrong, it calls `core.snapshotRejected(metadata)`.
   */
  readonly done: boolean;
}

/** The read may be answered as soon as the machine has applied `index` (dissertation, section 6.4). */
export interface ReadReady {
  readonly context: number;
  readonly index: LogIndex;
}

/**
 * Why a proposal or a read was refused: another node leads, or leadership is being transferred, or too many bytes are
 * uncommitted, or this node knows of no leader.
 */
export type RefusalReason = 'notLeader' | 'transferring' | 'overloaded' | 'noLeader';

/** The read was not answered and will not be. */
export interface ReadRefused {
  readonly context: number;
  readonly reason: RefusalReason;
}

/** The effects that all engines have in common. Each engine adds its own. */
export interface SharedEffects<Message, Write, Event> {
  /** May be sent at once: everything they depend on is durable. */
  readonly messages: readonly Message[];
  readonly persist: Write | null;
  readonly events: readonly Event[];
}

/** The effects of one or more inputs to a core. Order: send, persist, receive, apply, answer. */
export interface Effects<Message> extends SharedEffects<Message, Persist, RaftEvent> {
  readonly snapshotPieces: readonly SnapshotPiece[];
  /** Newly committed entries, in order and each exactly once. */
  readonly committed: readonly LogEntry[];
  readonly readsReady: readonly ReadReady[];
  readonly readsRefused: readonly ReadRefused[];
}
