/** How the ballots of a Paxos node are followed. */
import type { BallotFact, Obstacle, Phase } from '../../../contracts/trace/ballots/ballot-fact.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Ballot } from '../../../protocols/paxos/ballot.js';

export interface BallotFollower {
  nowMs(): number;
  /** Null if a message to that node can leave. */
  obstacleTo(node: NodeId): Obstacle | null;
  /** Asked before a fact is made; by default all are wanted. `request` is null for an answer. */
  wants?(key: string, ballot: Ballot, request: Phase | null): boolean;
  /** Called for each request that the node's acceptor gets, from any proposer. */
  onLoad?(): void;
  onFact(fact: BallotFact): void;
}

export interface Ballots {
  /** Returns a function that ends it. */
  follow(follower: BallotFollower): () => void;
  /** What the acceptor holds of the key that it was asked about last; null if there is none. */
  lastUsed(timeMs: number): BallotFact | null;
}
