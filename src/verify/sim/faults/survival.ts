/** Keeps the loss of acknowledged data within what the cluster and each shard can survive. */
import { type ShardId, shardIds } from '../../../contracts/shards/slots.js';
import { isQuorum, membersOf } from '../../../protocols/consensus/quorum.js';
import type { Configuration } from '../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../protocols/raft/core.js';
import type { PlannedSharding } from '../plan.js';
import { currentConfigurations, replicaOf } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';

/** A smaller group needs every voter. */
export const VOTERS_MIN = 3;

/**
 * Whether the placement that follows from these nodes leaves each shard a majority without any one of them. Leaders move
 * replicas by themselves, perhaps before they have learned that a node has lost data.
 */
export function hasSpareVoter({ voters }: Configuration, { replicas }: PlannedSharding): boolean {
  return Math.min(voters.length, replicas) >= VOTERS_MIN;
}

/** Consensus survives only while other nodes still have the data. So only one node at a time may lose it, and only if the others are a majority. */
export function mayLoseData(node: SimulatedNode, nodes: readonly SimulatedNode[]): boolean {
  if (!node.isDeployed || node.storage.survivesWith !== null) return false;
  const others = nodes.filter((other) => other.isDeployed && other !== node);
  const areOthersEnough = [node, ...others].every(({ configuration }) =>
    isQuorum(configuration, (id) => id !== node.id),
  );
  if (!areOthersEnough || others.some(({ storage }) => storage.isDamaged)) return false;
  return node.sharding === undefined || shardsSurviveLossOf(node, nodes, node.sharding);
}

function shardsSurviveLossOf(
  { id }: SimulatedNode,
  nodes: readonly SimulatedNode[],
  sharding: PlannedSharding,
): boolean {
  const placements = coresOf(nodes, null).flatMap((core) => [
    core.configuration,
    core.committedConfiguration,
  ]);
  return (
    placements.every((configuration) => hasSpareVoter(configuration, sharding)) &&
    shardIds(sharding.shards).every((shard) =>
      coresOf(nodes, shard).every(({ configuration }) => isQuorum(configuration, (voter) => voter !== id)),
    )
  );
}

/** Whether a node has recovered for good in every shard of which it is a member. */
export function hasRecoveredShards(
  node: SimulatedNode,
  nodes: readonly SimulatedNode[],
  { shards }: PlannedSharding,
): boolean {
  return shardIds(shards).every((shard) => {
    const members = currentConfigurations(coresOf(nodes, shard)).flatMap(membersOf);
    const isWhole = replicaOf(node.lastReplica, shard)?.core.lost === null && !node.storage.keepsLoss(shard);
    return isWhole || !members.includes(node.id);
  });
}

/** Also those of nodes that are down. */
function coresOf(nodes: readonly SimulatedNode[], shard: ShardId | null): readonly RaftCore[] {
  return nodes.flatMap((node) => (node.isDeployed ? (replicaOf(node.lastReplica, shard)?.core ?? []) : []));
}
