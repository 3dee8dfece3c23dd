/** What differs in the plan of a run with shards. */
import { Random } from '../../../base/random/random.js';
import { type ShardId, shardIds, shardOfKey } from '../../../contracts/shards/slots.js';
import type { Plan, PlannedSharding } from '../plan.js';

/** Most clusters have more nodes than a shard has replicas. */
export const SHARDED_FOUNDERS: readonly number[] = [1, 3, 3, 4, 4, 5, 5, 6];
/** The share of runs in which the nodes change, and so replicas move. */
export const MOVING_RUNS = 0.75;
/** Clients use only a few shards, so that their operations still conflict. The others stay idle. */
const USED_SHARDS_MAX = 3;
const PAUSE_MS_MAX = 400;

export function withShards(plan: Plan, sharding: PlannedSharding): Plan {
  const { workload } = plan;
  return {
    ...plan,
    sharding,
    // The groups fill the log together.
    snapshotLogBytes: new Random(plan.seed, 'shards').pick([500, 2_000, 5_000, 1_000_000]),
    workload: { ...workload, pauseMsMax: Math.min(workload.pauseMsMax, PAUSE_MS_MAX) },
  };
}

/** Each set of the clients' keys begins with one of these, which keeps it within one slot. */
export function keyPrefixesOf({ seed, sharding }: Plan): readonly string[] {
  if (sharding === undefined) return [''];
  const { shards } = sharding;
  const used = new Random(seed, 'used shards').sample(shardIds(shards), USED_SHARDS_MAX);
  return used.map((shard) => tagOf(shard, shards));
}

/** One prefix for the keys of each shard. */
export function everyPrefixOf({ sharding }: Plan): readonly string[] {
  return sharding === undefined ? [''] : shardIds(sharding.shards).map((id) => tagOf(id, sharding.shards));
}

function tagOf(shard: ShardId, shards: number): string {
  let number = 0;
  while (shardOfKey(`{t${number}}`, shards) !== shard) number += 1;
  return `{t${number}}`;
}
