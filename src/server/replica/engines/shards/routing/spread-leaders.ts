/**
 * Chooses who campaigns first in each shard whose leader is gone, so that one survivor does not take them all. All nodes know the same
 * leaders, and so choose alike. If they do not, an election takes a moment longer.
 */
import type { ShardId } from '../../../../../contracts/shards/slots.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import type { KnownShard } from './directory.js';

/** Each shard of `lost` goes to the voter that leads the fewest shards by then. */
export function spreadShardsOf(lost: NodeId, shards: readonly KnownShard[]): ReadonlyMap<ShardId, NodeId> {
  const led = new Map<NodeId, number>();
  const countOf = (node: NodeId): number => led.get(node) ?? 0;
  for (const { leader } of shards) led.set(leader, countOf(leader) + 1);
  const successors = new Map<ShardId, NodeId>();
  for (const { configuration, leader, shard } of shards) {
    if (leader !== lost) continue;
    const [successor] = configuration.voters
      .filter((voter) => voter !== lost)
      .sort((one, other) => countOf(one) - countOf(other));
    if (successor === undefined) continue;
    successors.set(shard, successor);
    led.set(successor, countOf(successor) + 1);
  }
  return successors;
}
