/** An invariant of Paxos is a condition that holds after every step of every run, whatever faults occur. */
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Ballot } from '../../../../protocols/paxos/ballot.js';
import type { PaxosMessage } from '../../../../protocols/paxos/messages.js';
import type { RegisterValue } from '../../../../protocols/paxos/register.js';
import type { PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';

export type Core = PaxosReplica['core'];

export interface Proposal {
  readonly ballot: Ballot;
  readonly value: RegisterValue;
  /** The highest accepted ballot that its proposer found; null if there was none, undefined if unknown. */
  readonly basis: Ballot | null | undefined;
}

/** The state that all invariants of a run share. */
export interface Knowledge {
  /** Finds any proposal that was ever sent, by register and ballot. */
  proposal(key: string, ballot: Ballot): Proposal | null;
  /** The proposals for one register, in the order in which they were first sent. */
  proposals(key: string): readonly Proposal[];
  /** Whether `node` has reported that it accepted this ballot. */
  hasAccepted(node: NodeId, key: string, ballot: Ballot): boolean;
  /** The ballot of the newest tombstone that may be removed, if any. */
  collected(key: string): Ballot | null;
}

/** Checks one run. Every method may throw `ViolationError`. */
export interface PaxosChecker {
  /** Called for the first step of each process of `node`. */
  started?(node: NodeId, core: Core): void;
  /** Called after each step of `node`. */
  stepped?(node: NodeId, core: Core): void;
  /** Called for each message that the node of `core` sends. */
  sent?(message: PaxosMessage, core: Core): void;
  /** Called when `node` may have lost promises or accepted values. */
  damaged?(node: NodeId): void;
}

export interface PaxosInvariant {
  readonly name: string;
  /** The paper and section that state the invariant. */
  readonly source: string;
  /** The invariant in one sentence. */
  readonly promise: string;
  checker(knowledge: Knowledge): PaxosChecker;
}
