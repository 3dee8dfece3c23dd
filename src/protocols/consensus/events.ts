/** The events that cores report. Drivers add the time and the node. */
import type { Configuration, LogIndex, NodeId, Term } from './types.js';

export const ROLES = ['follower', 'candidate', 'leader', 'learner'] as const;
/** A learner receives the log and has no vote (dissertation, section 4.2.1). */
export type Role = (typeof ROLES)[number];

/** Events of the Raft core. `term` is the node's term when the event happened. */
export type RaftEvent =
  | {
      readonly type: 'roleChanged';
      readonly term: Term;
      readonly from: Role;
      readonly to: Role;
      readonly reason: string;
    }
  | { readonly type: 'termAdvanced'; readonly term: Term; readonly from: Term }
  | { readonly type: 'leaderChanged'; readonly term: Term; readonly leader: NodeId | null }
  | { readonly type: 'electionStarted'; readonly term: Term; readonly preVote: boolean }
  | {
      readonly type: 'voteAnswered';
      readonly term: Term;
      readonly candidate: NodeId;
      readonly preVote: boolean;
      readonly granted: boolean;
      readonly reason: string;
      /** Only if the vote was refused because the candidate's log is behind. */
      readonly logs?: { readonly candidate: LogEnd; readonly voter: LogEnd };
    }
  | {
      readonly type: 'voteReceived';
      readonly term: Term;
      readonly voter: NodeId;
      readonly preVote: boolean;
      readonly granted: boolean;
    }
  | {
      readonly type: 'entriesDiscarded';
      readonly term: Term;
      readonly fromIndex: LogIndex;
      readonly count: number;
    }
  | {
      readonly type: 'configurationChanged';
      readonly term: Term;
      readonly index: LogIndex;
      readonly configuration: Configuration;
    }
  /** The configuration in force at `index` is final. If it is not joint, the change of the members is complete. */
  | {
      readonly type: 'configurationCommitted';
      readonly term: Term;
      readonly index: LogIndex;
      readonly configuration: Configuration;
    }
  | {
      readonly type: 'snapshotSendStarted';
      readonly term: Term;
      readonly to: NodeId;
      readonly index: LogIndex;
    }
  | { readonly type: 'snapshotInstalled'; readonly term: Term; readonly index: LogIndex }
  /** The node has recovered what it lost, and may count in quorums again. */
  | { readonly type: 'recoveryEnded'; readonly term: Term }
  | { readonly type: 'transferStarted'; readonly term: Term; readonly target: NodeId }
  | {
      readonly type: 'transferEnded';
      readonly term: Term;
      readonly target: NodeId;
      readonly succeeded: boolean;
    };

/** Events of a Paxos core. There are thousands of rounds per second, so counters summarize them. */
export type PaxosEvent =
  /** At most one per tick: totals of this proposer since it started. `chosen` counts requests. */
  | {
      readonly type: 'operationsChosen';
      readonly chosen: number;
      readonly rounds: number;
      readonly conflicts: number;
    }
  /** A round of this proposer lost to another ballot. At most one per tick is reported. */
  | {
      readonly type: 'ballotConflict';
      readonly key: string;
      /** The ballot that lost. */
      readonly counter: number;
      readonly phase: 'prepare' | 'accept';
      /** Null if garbage collection outdated the round, or if some rejected it and the others were silent. */
      readonly winner: { readonly counter: number; readonly nodeId: NodeId } | null;
    }
  /** Another configuration is in force; `index` is its version. */
  | {
      readonly type: 'configurationChanged';
      readonly term: null;
      readonly index: number;
      readonly configuration: Configuration;
    }
  /** Tombstones are being collected, or that has ended: with success if every node removed them. */
  | { readonly type: 'collectionStarted'; readonly tombstones: number }
  | { readonly type: 'collectionEnded'; readonly tombstones: number; readonly succeeded: boolean };

/** What a voter compares to decide which of two logs is more up to date. Both are 0 for an empty log. */
export interface LogEnd {
  readonly lastLogTerm: Term;
  readonly lastLogIndex: LogIndex;
}
