/**
 * The one meaning of "caught up": a node follows the leader, is not recovering, and has applied all that was committed when the wait began.
 * Having the entries is not enough, because a node can answer nothing until it has applied them.
 */

import type { NodeReport } from '../../../contracts/report/node-report.js';
import { CommitTracker } from './commit-tracker.js';
import { findLeader, ledReportOf, type ObservedNode } from './status.js';

/** Follows one group during one wait. The goal is fixed once, so that clients that keep writing do not prolong the wait. */
export class CatchUpGoal {
  /** Null until a leader knows how much is committed, which a new one does not at first. */
  index: number | null = null;
  private leader: string | null = null;
  private readonly commits = new CommitTracker();

  /** `nodes`: those of the group, each with its report on that group. */
  update(nodes: readonly ObservedNode[]): void {
    const leader = findLeader(nodes);
    this.leader = leader?.member.id ?? null;
    if (this.commits.hasLeaderCommitted(nodes))
      this.index ??= ledReportOf(leader?.report ?? null)?.commitIndex ?? null;
  }

  isReachedBy({ report }: ObservedNode): boolean {
    return report !== null && this.lackOf(report) === null;
  }

  /** Null if the node has caught up. Under Paxos there is no log: a node learns each key when that is next used. */
  lackOf(report: NodeReport): string | null {
    const { index, leader } = this;
    if (report.recovering !== null) return `${report.id} is recovering`;
    const led = ledReportOf(report);
    if (led === null) return null;
    if (leader === null) return 'there is no leader';
    if (index === null) return `the leader ${leader} has not committed its newest entries yet`;
    if (led.leader !== leader) return `${led.id} does not follow the leader`;
    return led.lastApplied < index ? `${led.id} has applied ${led.lastApplied} of ${index} entries` : null;
  }
}

/** The goals of several groups during one wait. */
export class CatchUpGoals {
  private readonly goals = new Map<number | undefined, CatchUpGoal>();

  /** `shard` is left out for the group of all nodes. */
  of(shard?: number): CatchUpGoal {
    const goal = this.goals.get(shard) ?? new CatchUpGoal();
    this.goals.set(shard, goal);
    return goal;
  }
}
