/** Key to slot to shard. This never changes during the life of a cluster, so no key moves between shards. */
import { keySlot, SLOT_COUNT } from '../../base/resp/key-slot.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { GROUP_ID, type GroupId } from '../../protocols/consensus/types.js';

/** Counted from 0, in the order of the slots. */
export type ShardId = number;

/** What commands without a key cover: one shard, all shards, or those that the node or its master leads. */
export type ShardScope = ShardId | 'ALL' | 'LED';

export const SHARDS_MAX = 64;
export const DEFAULT_REPLICAS = 3;

/** Fixed when a cluster is created. */
export interface Sharding {
  /** 1 to `SHARDS_MAX`. */
  readonly shards: number;
  /** Of each shard. A cluster with fewer voters has one replica on each. */
  readonly replicas: number;
  /** Nodes answer `MOVED` for the keys of shards that they do not lead, instead of forwarding. */
  readonly redirects: boolean;
}

/** The first and the last slot. */
export type SlotRange = readonly [first: number, last: number];

export function shardIds(shards: number): readonly ShardId[] {
  return Array.from({ length: shards }, (_, shard) => shard);
}

export function shardOfSlot(slot: number, shards: number): ShardId {
  return Math.floor((slot * shards) / SLOT_COUNT);
}

export function shardOfKey(key: BinaryString, shards: number): ShardId {
  return shardOfSlot(keySlot(key), shards);
}

/** Some key that belongs to the shard: the first of `prefix` and a number, counting up from `from`. */
export function keyInShard(shard: ShardId, shards: number, prefix = '', from = 0): BinaryString {
  let number = from;
  while (shardOfKey(`${prefix}${number}`, shards) !== shard) number += 1;
  return `${prefix}${number}`;
}

export function slotsOf(shard: ShardId, shards: number): SlotRange {
  const firstOf = (id: ShardId): number => Math.ceil((id * SLOT_COUNT) / shards);
  return [firstOf(shard), firstOf(shard + 1) - 1];
}

/** The groups of the shards follow that of all nodes. */
export function groupOf(shard: ShardId): GroupId {
  return GROUP_ID + 1 + shard;
}

/** Null for the metadata group. */
export function shardOfGroup(group: GroupId): ShardId | null {
  return group === GROUP_ID ? null : group - GROUP_ID - 1;
}
