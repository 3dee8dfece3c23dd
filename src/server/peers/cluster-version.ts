/**
 * The cluster version decides which kinds of entry may be proposed. It is agreed between connections, not in a log, so it works
 * alike under Raft and Paxos. It never falls, and a node begins at least at that of `FLOOR`.
 *
 * 1. A node is _ready_ for a version if all its peers are connected and support it. It announces that.
 * 2. It puts the version _in force_ once all its peers are ready, so a node with an outdated list of members cannot decide alone.
 * 3. It saves the version, disconnects peers that do not support it, and announces it ahead of any further frame.
 * 4. A node that receives this announcement does step 3 before it reads the next frame.
 *
 * So every node that has a new kind of entry has the version on disk, and never passes the entry to a node that cannot read it.
 *
 * A peer may announce less than the floor until it has read this node's announcement.
 */

export interface Announcement {
  readonly ready: number;
  readonly inForce: number;
}

/** The version in force on this node. */
export interface ClusterVersion {
  readonly inForce: number;
  /** Returns once the version is durable. Has no effect if it is not higher, or cannot be saved. */
  raise(version: number): void;
}
