/** The part of a node's status that is about shards. */
import type { ReplicaReport, ShardingReport } from '../../../contracts/report/shard-report.js';
import { holdersOf } from '../../../contracts/shards/placement.js';
import type { ShardId, Sharding } from '../../../contracts/shards/slots.js';
import type { RaftReplica } from '../raft/raft-replica.js';
import { versionOf } from './moving/placements.js';

export function shardingReport(
  sharding: Sharding,
  cluster: RaftReplica,
  held: ReadonlyMap<ShardId, RaftReplica>,
): ShardingReport {
  const { committedConfiguration } = cluster.core;
  return {
    ...sharding,
    placementVersion: versionOf(committedConfiguration),
    holders: holdersOf(committedConfiguration),
    held: [...held]
      .map(([shard, replica]) => replicaReport(shard, replica))
      .sort((one, other) => one.shard - other.shard),
  };
}

function replicaReport(shard: ShardId, { core, engine }: RaftReplica): ReplicaReport {
  const { commitIndex, configuration, lastLogIndex, lastLogTerm, leader, role, term } = core;
  const { learners, voters, votersOutgoing } = configuration;
  return {
    shard,
    role,
    term,
    leader,
    commitIndex,
    lastApplied: core.appliedIndex,
    lastLogIndex,
    lastLogTerm,
    voters,
    learners,
    votersOutgoing,
    isRecovering: core.lost !== null,
    isCommitted: configuration === core.committedConfiguration,
    placementVersion: versionOf(configuration),
    dataBytes: engine.memory.dataBytes,
    snapshotBytesSent: core.snapshotsSent().reduce((bytes, { sentBytes }) => bytes + sentBytes, 0) || null,
  };
}
