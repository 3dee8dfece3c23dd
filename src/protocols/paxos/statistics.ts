/** Counters of what a Paxos node has done since it started, for display. */

export interface PaxosStatistics {
  /** Requests of this proposer whose change was chosen. */
  chosen: number;
  /** Requests that ended in any other way. */
  unanswered: number;
  /** Rounds of this proposer, and how many of them needed no separate prepare. */
  rounds: number;
  roundsWithoutPrepare: number;
  /** Rounds that lost to another ballot. */
  conflicts: number;
  /** Answers of this acceptor: promises (also those for a prepare sent along), acceptances and rejections. */
  promises: number;
  acceptances: number;
  rejections: number;
  /** Registers that other proposers reported as chosen. */
  learned: number;
  /** Tombstones that this node collected. */
  collected: number;
}

export function newStatistics(): PaxosStatistics {
  return {
    chosen: 0,
    unanswered: 0,
    rounds: 0,
    roundsWithoutPrepare: 0,
    conflicts: 0,
    promises: 0,
    acceptances: 0,
    rejections: 0,
    learned: 0,
    collected: 0,
  };
}
