/** What the front end and the engine with shards both derive from several shards. */

import { invariant } from '../../../protocols/consensus/invariant.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { ReplicaCounter, Shard } from '../contract/engine.js';

/** For WAIT: the count of the shard whose writes have reached the fewest followers. `shards` is not empty. */
export function leastCounts(shards: readonly Shard[]): ReplicaCounter {
  return {
    known: () => Math.min(...shards.map(({ replicaCounts }) => replicaCounts.known())),
    follow: (goal) => {
      const counts = shards.map(({ replicaCounts }) => replicaCounts.follow(goal));
      return {
        now: () => Math.min(...counts.map((count) => count.now())),
        isConfirmed: () => counts.every((count) => count.isConfirmed()),
        end: () => {
          for (const count of counts) count.end();
        },
      };
    },
  };
}

/** For a command that any shard can run: the one that is most certain to have a majority. */
export function nearestOf(shards: readonly Shard[], self: NodeId): Shard {
  const led = shards.filter(({ leader }) => leader !== null);
  const shard =
    led.find(({ leader }) => leader === self) ??
    led.find(({ local }) => local !== null) ??
    led[0] ??
    shards[0];
  invariant(shard !== undefined, 'a write covers no shard');
  return shard;
}
