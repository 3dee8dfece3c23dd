/** While this node leads a shard: moves its replicas to where the ring places them, and lets `LeaderMover` move its leadership. */

import type { LogIndex } from '../../../../../protocols/consensus/types.js';
import type { RaftReplica } from '../../raft/raft-replica.js';
import type { ShardRoute } from '../routing/shard-route.js';
import { LeaderMover } from './leader-mover.js';
import { type Leading, nextChange, type Target } from './next-step.js';

export class ShardMover {
  readonly leadership: LeaderMover;
  private commitIndexBefore: LogIndex = 0;

  /** `settleTicks`: how long the preferred leader must have answered before it takes over. */
  constructor(settleTicks: number) {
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
    this.commitIndexBefore = core.commitIndex;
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
      .filter(({ matchIndex }) => matchIndex >= this.commitIndexBefore)
      .map(({ id }) => id);
    return { leader: core.id, configuration: core.configuration, ready };
  }
}
