/** An invariant is a condition that holds after every step of every run, whatever faults occur. */
import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { LoggedConfigurations, Reconfiguration } from './logged-configurations.js';
import type { Observation } from './observation.js';

/** The state that all invariants of a run share. */
export interface Knowledge {
  readonly configurations: Pick<LoggedConfigurations, 'at'>;
  /** Every entry that any node has committed. */
  readonly committed: ReadonlyMap<LogIndex, Committed>;
}

export interface Committed {
  /** The term of the entry. */
  readonly term: Term;
  /** The term in which it was committed. */
  readonly committedIn: Term;
}

/** Checks one run. Every method may throw `ViolationError`. */
export interface Checker {
  /** Called after each step that has changed the `NodeState` of a node. */
  stepped?(observation: Observation): void;
  /** Called for each new configuration in a log, before `stepped`. */
  reconfigured?(change: Reconfiguration): void;
  /** Called for each message that the node of `core` sends. */
  sent?(message: RaftMessage, core: RaftCore): void;
  /** Called when the process of the node has ended. */
  ended?(node: NodeId): void;
  /** Called when the node may have lost acknowledged data. */
  damaged?(node: NodeId): void;
  /** Called when all nodes may have lost the entries that they had not synced. */
  lostPower?(): void;
  /** Called when the node no longer has a replica of the shard. It forgets all that it has promised. */
  dropped?(node: NodeId): void;
}

export interface Invariant {
  readonly name: string;
  /** The paper and section that state the invariant. */
  readonly source: string;
  /** The invariant in one sentence. */
  readonly promise: string;
  checker(knowledge: Knowledge): Checker;
}
