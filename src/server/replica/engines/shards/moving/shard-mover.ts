/** While this node leads a shard: moves its replicas to where the ring places them, and lets `LeaderMover` move its leadership. */

import type { LogIndex } from '../../../../../protocols/consensus/types.js';
import type { RaftReplica } from '../../raft/raft-replica.js';
import type { ShardRoute } from '../routing/shard-route.js';
import { LeaderMover } from './leader-mover.js';
import { type Leading, nextChange, type Target } from './next-step.js';

export class ShardMover {
  readonly leadership: LeaderMover;
  /** Those of the last ticks, the oldest first. A follower keeps up if it has reached that one. */
  private readonly commitIndexes: LogIndex[] = [];

  /**
   * `settleTicks`: how long the preferred leader must have answered before it takes over. `lagTicks`: how far distance alone
   * puts a follower behind while the near ones commit a stream of writes.
   */
  constructor(
    settleTicks: number,
    private readonly lagTicks = 0,
  ) {
    this.leadership = new LeaderMover(settleTicks);
  }

  /** Returns false if nothing is left to do until the leader, its followers or the placement change. */
  tick(
    replica: RaftReplica,
    route: Pick<ShardRoute, 'askIfApplied'>,
    target: Target,
    changeToward = nextChange,
  ): boolean {
    const { core } = replica;
    if (core.role !== 'leader') return false;
    const leading = this.leading(core);
    if (this.commitIndexes.push(core.commitIndex) > 1 + this.lagTicks) this.commitIndexes.shift();
    const change = changeToward(leading, target);
    if (change !== null) {
      replica.expectInput();
      // A refusal is temporary, or the next tick finds another step.
      core.changeMembers(change);
    }
    return this.leadership.tick(replica, route, leading, target) || change !== null;
  }

  private leading(core: RaftReplica['core']): Leading {
    const ready = core
      .followers()
      .filter(
        ({ recentlyActive, recovering, state }) => recentlyActive && !recovering && state === 'replicate',
      )
      .filter(({ matchIndex }) => matchIndex >= (this.commitIndexes[0] ?? 0))
      .map(({ id }) => id);
    return { leader: core.id, configuration: core.configuration, ready };
  }
}
