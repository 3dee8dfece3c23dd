/** What a run tells the checker of its engine, which checks the invariants after every step. */
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { SimulatedReplica } from '../world/replicas.js';
import type { ShardCounts } from './shard-counts.js';

/** The end of a log that a power failure has lost, in virtual milliseconds since the start. */
export interface LostStretch {
  /** When the first lost entry was committed. No earlier reply has depended on the loss. */
  readonly keptUntilMs: number;
  /** When the last kept entry was created. No later request has left a trace. */
  readonly lostFromMs: number;
  readonly failedMs: number;
}

/** Checks one run. All methods but `forget` may throw `ViolationError`. */
export interface EngineChecker {
  /** The number of committed entries or chosen values. */
  readonly committedCount: number;
  readonly shardCounts?: ShardCounts;
  /** In the order of their times. `shard` is null for the metadata group. */
  lostStretchesOf?(shard: ShardId | null): readonly LostStretch[];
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
  /** Called before all nodes lose power without having synced. They must keep what was committed by `syncedMs`. */
  lostPower?(syncedMs: number): void;
  /** Called before one of the intact nodes continues alone. Returns whether it must keep all that was acknowledged. */
  recovering(intact: readonly SimulatedReplica[]): boolean;
}
