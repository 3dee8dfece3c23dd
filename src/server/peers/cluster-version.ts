/**
 * The cluster version decides which kinds of entry may be proposed. It is agreed between connections, not in a log, so it works
 * alike under Raft and Paxos. It never falls.
 *
 * 1. A node is _ready_ for a version if all its peers are connected and support it. It announces that.
 * 2. It puts the version _in force_ once all its peers are ready, so a node with an outdated list of members cannot decide alone.
 * 3. It saves the version, disconnects peers that do not support it, and announces it ahead of any further frame.
 * 4. A node that receives this announcement does step 3 before it reads the next frame.
 *
 * So every node that has a new kind of entry has the version on disk, and never passes the entry to an older node.
 *
 * While the version is _held_, a node is ready for no later one, so the release that wrote the data can still open it.
 */

export interface Announcement {
  readonly ready: number;
  readonly inForce: number;
}

/** The first version of the peer protocol with announcements. */
export const ANNOUNCING_PROTOCOL = 3;

/** The version in force on this node. */
export interface ClusterVersion {
  readonly inForce: number;
  readonly isHeld: boolean;
  /** Returns once the version is durable. Has no effect if it is not higher, or cannot be saved. */
  raise(version: number): void;
}
