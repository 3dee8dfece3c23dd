/** Finds the replicas of a group on the nodes of a run. The metadata group is the shard `null`. */
import { type ShardId, shardIds } from '../../../contracts/shards/slots.js';
import type { Configuration } from '../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../protocols/raft/core.js';
import { RaftReplica } from '../../../server/replica/engines/raft/raft-replica.js';
import { ShardedReplica } from '../../../server/replica/engines/shards/sharded-replica.js';
import type { SimulatedReplica } from './open-replica.js';

export function groupsOf(shards: number): readonly (ShardId | null)[] {
  return [null, ...shardIds(shards)];
}

export function replicaOf(replica: SimulatedReplica | null, shard: ShardId | null): RaftReplica | null {
  if (replica instanceof ShardedReplica)
    return shard === null ? replica.cluster : (replica.held.all.get(shard) ?? null);
  return shard === null && replica instanceof RaftReplica ? replica : null;
}

export function newestLogOf(cores: readonly RaftCore[]): RaftCore | undefined {
  return [...cores].sort(
    (one, other) => other.lastLogTerm - one.lastLogTerm || other.lastLogIndex - one.lastLogIndex,
  )[0];
}

/** The members in the newest log of a group, and those that are committed. Either may decide next. */
export function currentConfigurations(cores: readonly RaftCore[]): readonly Configuration[] {
  const newest = newestLogOf(cores);
  if (newest === undefined) return [];
  const furthest = cores.reduce((best, core) => (core.commitIndex > best.commitIndex ? core : best));
  return [newest.configuration, furthest.committedConfiguration];
}
