/** The types that all consensus engines share. The log is 1-based; index 0 means an empty log. */

/** The name of a node within its cluster, such as `n1`. */
export type NodeId = string;

/** The number of a replication group within a node. */
export type GroupId = number;
/** The metadata group; the only one in a cluster without shards. Every frame and record carries a group. */
export const GROUP_ID: GroupId = 1;

/** A Raft term. 0 before the first election. */
export type Term = number;

/** A position in the log. The first entry has index 1. */
export type LogIndex = number;

/** Consecutive entries of the same term. A run ends where the next one begins, or at the end of the log. */
export interface TermRun {
  readonly term: Term;
  readonly firstIndex: LogIndex;
}

/**
 * How a leader replicates to a follower: it looks for the index where the logs agree, sends entries without
 * waiting, or sends a snapshot.
 */
export const PROGRESS_STATES = ['probe', 'replicate', 'snapshot'] as const;
export type ProgressState = (typeof PROGRESS_STATES)[number];

/** What the payload of an entry means. The numbers are on disk and in messages: never renumber. */
export const EntryKind = { Noop: 0, Command: 1, Configuration: 2, Registers: 3, Groups: 4 } as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

/**
 * One entry of the replicated log. Its content never changes. Logs are long, so an entry has no buffer view
 * of its own. It refers to a range of bytes that it may share with other entries: either its data or, once it
 * is framed, its record. A record is an item of a run: 4 bytes of length, then the data (see `base/bytes/runs.ts`).
 */
export class LogEntry {
  /**
   * The range from `start` to `end` in `bytes` ends with `dataBytes` bytes of data. If the range is longer,
   * it is the entry's record. Only `frame` changes the range.
   */
  constructor(
    readonly index: LogIndex,
    readonly term: Term,
    readonly kind: EntryKind,
    public bytes: Uint8Array,
    readonly dataBytes: number = bytes.length,
    public start: number = 0,
    public end: number = bytes.length,
  ) {}

  get data(): Uint8Array {
    const { bytes, dataBytes, end } = this;
    return dataBytes === bytes.length ? bytes : bytes.subarray(end - dataBytes, end);
  }

  /** Whether the entry has a record: framed bytes, encoded once for the disk and all peers. */
  get isFramed(): boolean {
    return this.end - this.start > this.dataBytes;
  }

  /** Makes the range from `start` to `end` in `bytes` the record. It must end with this entry's data. */
  frame(bytes: Uint8Array, start: number, end: number): void {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }

  /** Whether this entry's record directly follows that of `other`. Both must be framed. */
  liesBehind(other: LogEntry): boolean {
    return this.bytes === other.bytes && this.start === other.end;
  }

  /** The records from this entry to `last`, which must be contiguous. */
  recordsTo(last: LogEntry): Uint8Array {
    return this.bytes.subarray(this.start, last.end);
  }
}

/** What has to survive a crash in addition to the log (Raft, Figure 2, "Persistent state on all servers"). */
export interface HardState {
  readonly currentTerm: Term;
  readonly votedFor: NodeId | null;
}

/** Where a member listens. */
export interface MemberAddress {
  readonly id: NodeId;
  readonly host: string;
  readonly clientPort: number;
  readonly peerPort: number;
  /** Only in a cluster with zones. The core keeps it, and does not read it. */
  readonly zone?: string | undefined;
}

/**
 * The members of the cluster. `votersOutgoing` is only used in a joint configuration, in which a quorum needs
 * a majority of both sets of voters (dissertation, section 4.3).
 */
export interface Configuration {
  readonly voters: readonly NodeId[];
  readonly votersOutgoing: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /**
   * Former members. Their names are never used again, so any node can notify a former member of its removal,
   * however long that was ago, and a late message cannot be mistaken for one of a new member.
   */
  readonly removed: readonly NodeId[];
  /** The addresses of the members; empty if they have none, as in a simulation. */
  readonly addresses: readonly MemberAddress[];
  /** Only in a cluster with shards. The core keeps it with the members, and does not read it. */
  readonly placement?: PlacementNote;
  /** Members may leave and come back, so `removed` stays empty. One that has dropped its data must come back as `lost`. */
  readonly mayRejoin?: true;
}

/** In the metadata group, the placement that its voters make. In the group of a shard, the newest one that it has acted on. */
export interface PlacementNote {
  /** Counts up from 1. */
  readonly version: number;
  /** The number of the algorithm that places the shards; 1 if left out. */
  readonly algorithm?: number;
  /** By node; 1 if left out. */
  readonly weights?: Readonly<Record<NodeId, number>>;
  /** By node, in a cluster with zones. The first note has those of the founders, whose addresses may be gone. */
  readonly zones?: Readonly<Record<NodeId, string>>;
}

/** What a snapshot covers: every entry up to and including `index`, and the configuration at that index. */
export interface SnapshotMetadata {
  readonly index: LogIndex;
  readonly term: Term;
  readonly configuration: Configuration;
}
