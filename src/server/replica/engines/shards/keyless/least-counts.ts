/** WAIT over several shards: the count of the shard whose writes have reached the fewest followers. */
import type { ReplicaCounter, Shard } from '../../../contract/engine.js';

/** `shards` is not empty. */
export function leastCounts(shards: readonly Shard[]): ReplicaCounter {
  return {
    known: () => Math.min(...shards.map(({ replicaCounts }) => replicaCounts.known())),
    follow: () => {
      const counts = shards.map(({ replicaCounts }) => replicaCounts.follow());
      return {
        now: () => Math.min(...counts.map((count) => count.now())),
        isFromLeader: () => counts.every((count) => count.isFromLeader()),
        end: () => {
          for (const count of counts) count.end();
        },
      };
    },
  };
}
