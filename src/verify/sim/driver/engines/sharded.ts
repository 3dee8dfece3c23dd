/** The Raft engine with shards in simulations. */

import { PLACEMENT_ALGORITHM, placementIn } from '../../../../contracts/shards/placement.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { ShardedReplica } from '../../../../server/replica/engines/shards/sharded-replica.js';
import { ShardChecker } from '../../checkers/shards/shard-checker.js';
import { foundersOf, nodeZonesOf, type PlannedSharding } from '../../plan.js';
import { replicaOf } from '../../world/replicas.js';
import type { SimulatedNode } from '../../world/simulated-node.js';
import type { SimulatedEngine } from './engine.js';
import { haveSameState, raftEngine, raftSettingsOf } from './raft.js';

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
        firstPlacementAlgorithm: PLACEMENT_ALGORITHM,
        zones: plan.zones,
        zoneDelay: plan.zoneDelay,
      };
      return (host, clock, survivor) =>
        ShardedReplica.open({ ...settings, ...survivor }, host, {
          ...shardRules,
          ...(makeCore && { makeCore: makeCore(clock) }),
        });
    },
    checker: (plan, nowMs) =>
      new ShardChecker(foundersOf(plan), sharding, PLACEMENT_ALGORITHM, nodeZonesOf(plan), nowMs),
    unfinishedWork: (members) => unsettledShard(members, sharding),
  };
}

/** What is still wrong with a shard, as a clause; null if nothing. The members must agree on the metadata group. */
function unsettledShard(members: readonly SimulatedNode[], sharding: PlannedSharding): string | null {
  const [first] = members;
  if (first === undefined) return null;
  for (const [shard, planned] of placementIn(first.configuration, sharding).entries()) {
    const problem = problemOf(shard, planned, members);
    if (problem !== null) return `shard ${shard} ${problem}`;
  }
  return null;
}

function problemOf(
  shard: ShardId,
  planned: readonly NodeId[],
  members: readonly SimulatedNode[],
): string | null {
  const replicas = members.flatMap(({ replica }) => replicaOf(replica, shard) ?? []);
  const leader = replicas.find(({ core }) => core.role === 'leader')?.core;
  if (leader === undefined) return 'had no leader';
  const { committedConfiguration: configuration } = leader;
  const isPlanned = (nodes: readonly NodeId[]): boolean =>
    nodes.length === planned.length && nodes.every((node) => planned.includes(node));
  if (!isPlanned(configuration.voters) || !isPlanned(membersOf(configuration)))
    return `did not move from ${membersOf(configuration).join(', ')} to ${planned.join(', ')}`;
  const former = members.find(
    (node) =>
      !planned.includes(node.id) &&
      (replicaOf(node.replica, shard) !== null || node.storage.hasFilesOf(shard)),
  );
  if (former !== undefined) return `was not deleted on ${former.id}`;
  const isComplete = replicas.length === planned.length && leader.commitIndex === leader.lastLogIndex;
  return isComplete && haveSameState(replicas) ? null : 'did not reach the same state on all its nodes';
}
