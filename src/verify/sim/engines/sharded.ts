/** The Raft engine with shards in simulations. */
import { ShardedReplica } from '../../../server/replica/shards/sharded-replica.js';
import { foundersOf, type PlannedSharding } from '../plan.js';
import { unsettledShard } from '../shards/settled.js';
import { ShardChecker } from '../shards/shard-checker.js';
import type { SimulatedEngine } from './engine.js';
import { raftEngine, raftSettingsOf } from './raft.js';

/** Smaller than without shards, so that trimming the shared log often deletes some. */
const SEGMENT_BYTES = 16_384;

export function shardedEngine(sharding: PlannedSharding): SimulatedEngine {
  return {
    ...raftEngine,
    openReplica: (plan, id, { makeCore, shardRules }) => {
      const settings = {
        ...raftSettingsOf(plan, id),
        segmentBytes: SEGMENT_BYTES,
        sharding: { ...sharding, redirects: false },
      };
      return (host, clock) =>
        ShardedReplica.open(settings, host, {
          ...shardRules,
          ...(makeCore && { makeCore: makeCore(clock) }),
        });
    },
    checker: (plan) => new ShardChecker(foundersOf(plan), sharding),
    unfinishedWork: (members) => unsettledShard(members, sharding),
  };
}
