/** How much happened to the shards in one or more runs. It shows that they exercise what they are meant to. */

export const NO_SHARD_COUNTS = {
  /** Committed changes of the voters of a shard. */
  moves: 0,
  /** Replicas that were deleted. */
  drops: 0,
  /** Replicas that were created on a node that had deleted one of the same shard. */
  rejoins: 0,
  /** Snapshots of shards that replicas got from their leader. */
  snapshots: 0,
  /** Checkpoints of shared logs, after which their beginning is deleted. */
  checkpoints: 0,
};

export type ShardCounts = typeof NO_SHARD_COUNTS;

export function addShardCounts(one: ShardCounts, other: ShardCounts): ShardCounts {
  const sum = { ...one };
  for (const name of Object.keys(sum) as (keyof ShardCounts)[]) sum[name] += other[name];
  return sum;
}
