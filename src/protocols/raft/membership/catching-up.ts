/**
 * Whether a learner is ready to vote (dissertation, section 4.2.1). "The replication of entries to the new server is
 * split into rounds. Each round replicates all the log entries present in the leader's log at the start of the round."
 * If a round takes less than an election timeout, the learner is close enough behind the leader: a cluster that needs it
 * for a majority would pause for less than that.
 */
import type { LogIndex } from '../../consensus/types.js';

export class CatchingUp {
  /** The current round ends once the learner has this entry. */
  private targetIndex: LogIndex | null = null;
  private elapsedTicks = 0;
  private lastRoundTicks = Number.POSITIVE_INFINITY;

  tick(matchIndex: LogIndex, lastLogIndex: LogIndex): void {
    if (this.targetIndex === null) this.targetIndex = lastLogIndex;
    this.elapsedTicks += 1;
    if (matchIndex < this.targetIndex) return;
    this.lastRoundTicks = this.elapsedTicks;
    this.elapsedTicks = 0;
    this.targetIndex = lastLogIndex;
  }

  /** The current round counts as well, so a learner that falls behind again does not stay ready. */
  isDoneWithin(electionTimeoutTicks: number): boolean {
    return Math.max(this.lastRoundTicks, this.elapsedTicks) < electionTimeoutTicks;
  }
}
