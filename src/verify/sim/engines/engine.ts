/**
 * What differs between engines in a simulation: how to open a replica, its invariants, and when the cluster
 * has recovered.
 */
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { Loss } from '../../../server/wal/loss.js';
import type { Plan } from '../plan.js';
import type { ShardCounts } from '../shards/shard-counts.js';
import type { SimulatedNode } from '../simulated-node.js';
import type { OpenReplica, Sabotage, SimulatedReplica } from './open-replica.js';

/** Checks one run. All methods but `forget` may throw `ViolationError`. */
export interface EngineChecker {
  /** The number of committed entries or chosen values. */
  readonly committedCount: number;
  readonly shardCounts?: ShardCounts;
  /** Called for each event of a node. */
  recorded?(event: ReplicaEvent): void;
  /** Called after each step of a node. */
  stepped(node: NodeId, replica: SimulatedReplica): void;
  /** Called for each message that a node sends. */
  sent(message: ReplicaMessage, replica: SimulatedReplica): void;
  /** Called when the process of a node has ended. */
  forget(node: NodeId): void;
  /** Called when a node may have lost acknowledged data. */
  damaged(node: NodeId): void;
}

export interface SimulatedEngine {
  /** The kinds of data loss that a node can recover from. */
  readonly recoversFrom: readonly Loss['of'][];
  openReplica(plan: Plan, id: NodeId, sabotage: Sabotage): OpenReplica;
  checker(plan: Plan): EngineChecker;
  /** The time after the last fault within which the cluster must recover. */
  recoveryMs(plan: Plan): number;
  /** The nodes that are members now, as far as it is final. */
  membersAmong(nodes: readonly SimulatedNode[]): readonly SimulatedNode[];
  /** Whether the cluster of these members has recovered. Throws `ViolationError` if it never can. */
  hasRecovered(members: readonly SimulatedNode[]): boolean;
  /** What the cluster still has to do once it has recovered, as a clause in the past tense; null if nothing. */
  unfinishedWork?(members: readonly SimulatedNode[]): string | null;
}
