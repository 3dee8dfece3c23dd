/**
 * The messages between Paxos nodes, as plain data. The node's codec turns them into frames. An answer repeats
 * the ballot of its request, so late answers can be recognized.
 */
import type { GroupId, NodeId } from '../consensus/types.js';
import type { Ballot } from './ballot.js';
import type { Membership } from './membership/membership.js';
import type { Acceptance, RegisterBallot, RegisterValue } from './register.js';
import type { RegisterPage } from './registers.js';

export interface Addressed {
  readonly groupId: GroupId;
  readonly from: NodeId;
  readonly to: NodeId;
  /** The version of the sender's configuration. Nodes handle messages of their own version only: see `membership/configuration-exchange.ts`. */
  readonly version: number;
}

/** Phase 1a (Paxos Made Simple, section 2.2). `ballot.nodeId` is the sender. */
export interface Prepare extends Addressed {
  readonly type: 'prepare';
  readonly key: string;
  readonly ballot: Ballot;
  /** The proposer's age when the round began (CASPaxos, section 3.1). */
  readonly age: number;
}

/** Phase 1b: promises to accept no ballot below `ballot`, and reports the newest acceptance so far. */
export interface PromiseGiven extends Addressed {
  readonly type: 'promise';
  readonly key: string;
  readonly ballot: Ballot;
  readonly accepted: Acceptance | null;
}

/** Phase 2a. */
export interface Accept extends Addressed {
  readonly type: 'accept';
  readonly key: string;
  readonly ballot: Ballot;
  readonly age: number;
  readonly value: RegisterValue;
  /** The prepare of the next round, sent along with this accept (CASPaxos, section 2.2.1), or null. */
  readonly next: Ballot | null;
}

/** Phase 2b. */
export interface Accepted extends Addressed {
  readonly type: 'accepted';
  readonly key: string;
  readonly ballot: Ballot;
  /** Whether the acceptor has promised the accept's `next` ballot. */
  readonly nextPromised: boolean;
}

/** The answer to a prepare or accept that came too late and had no effect. */
export interface Rejected extends Addressed {
  readonly type: 'rejected';
  readonly key: string;
  /** The ballot that is rejected. */
  readonly ballot: Ballot;
  /** The ballot that the acceptor has promised; null if the age was too low, which is retried. */
  readonly promised: Ballot | null;
}

/** The proposer, acting as learner, reports that a majority accepted these ballots (section 2.3). */
export interface Chosen extends Addressed {
  readonly type: 'chosen';
  readonly registers: readonly RegisterBallot[];
}

/**
 * The messages of a garbage collection (CASPaxos, section 3.1), which removes tombstones permanently. Each
 * step waits for an answer from every node.
 */
interface Collecting extends Addressed {
  /** Never reused by the sender of the request, because it is taken from the ballot counters. */
  readonly collection: number;
}

/** To each proposer: drop these registers from the cache, use only higher ballots, and increase your age. */
export interface Invalidate extends Collecting {
  readonly type: 'invalidate';
  readonly registers: readonly RegisterBallot[];
}

export interface Invalidated extends Collecting {
  readonly type: 'invalidated';
  /** The age that the sender's rounds carry from now on. */
  readonly age: number;
}

export interface NodeAge {
  readonly nodeId: NodeId;
  readonly age: number;
}

/** To each acceptor: reject messages that proposers sent below these ages. */
export interface RaiseAges extends Collecting {
  readonly type: 'raiseAges';
  readonly ages: readonly NodeAge[];
}

export interface AgesRaised extends Collecting {
  readonly type: 'agesRaised';
}

/** To each acceptor: remove those registers that have not changed since. */
export interface Remove extends Collecting {
  readonly type: 'remove';
  readonly registers: readonly RegisterBallot[];
}

export interface Removed extends Collecting {
  readonly type: 'removed';
}

/** The messages for the recovery of a node that may have lost promises and acceptances: see `recovery.ts`. */
interface Recovering extends Addressed {
  /** Never reused by the recovering node. */
  readonly recovery: number;
}

/** To each node: which counters have you used or seen? */
export interface Recall extends Recovering {
  readonly type: 'recall';
}

export interface Recalled extends Recovering {
  readonly type: 'recalled';
  /** At least as high as the counter of every ballot that the sender used or answered. */
  readonly counter: number;
  /** The age that the sender requires of the recovering proposer. */
  readonly age: number;
}

/** To each acceptor: reject every ballot below this one, for all registers. */
export interface RaiseFloor extends Recovering {
  readonly type: 'raiseFloor';
  readonly floor: Ballot;
}

export interface FloorRaised extends Recovering {
  readonly type: 'floorRaised';
  /** The newest acceptance in the sender's register of configurations. */
  readonly members: Acceptance | null;
}

/** The newest configuration that the sender knows. */
export interface Configured extends Addressed {
  readonly type: 'configured';
  readonly membership: Membership;
  /** The highest ballot counter that the sender has used or seen. */
  readonly counter: number;
  /** Set by a node that scans all registers to complete a change: how far it has got. */
  readonly progress: ScanProgress | null;
}

/** Registers that need no further round, out of about `total`. */
export interface ScanProgress {
  readonly scanned: number;
  readonly total: number;
}

/** The messages of a scan of all registers: see `membership/register-scan.ts`. */
interface Scanning extends Addressed {
  /** Never reused by the sender of the request, because it is taken from the ballot counters. */
  readonly scan: number;
  /** The place at which the page starts. */
  readonly page: number;
}

/** Requests the ballots of a page of registers. */
export interface Scan extends Scanning {
  readonly type: 'scan';
  readonly countMax: number;
}

/** Sent once everything in it is durable. */
export interface Scanned extends Scanning, RegisterPage {
  readonly type: 'scanned';
  /** The number of all registers of the sender. */
  readonly size: number;
  /** At least as high as the counter of every ballot that the sender has promised. */
  readonly counter: number;
}

export type ScanMessage = Scan | Scanned;

export type RecoveryMessage = Recall | Recalled | RaiseFloor | FloorRaised;

export type CollectionMessage = Invalidate | Invalidated | RaiseAges | AgesRaised | Remove | Removed;

export type PaxosMessage =
  | Prepare
  | PromiseGiven
  | Accept
  | Accepted
  | Rejected
  | Chosen
  | CollectionMessage
  | RecoveryMessage
  | ScanMessage
  | Configured;
