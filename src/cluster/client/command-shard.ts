/** Which shard a command is for, as its client can tell. */
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { keysOf } from '../../base/resp/catalog/command-keys.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { type ShardId, type Sharding, shardOfKey } from '../../contracts/shards/slots.js';

/** The other keys of a valid command are in the same slot. */
export function firstKeyOf(command: readonly BinaryString[]): BinaryString | undefined {
  const description = describedCommand(command[0] ?? '');
  return description && keysOf(description, command)[0];
}

/** Null without shards, or if the command names no key. */
export function shardOfCommand(
  command: readonly BinaryString[],
  sharding: Sharding | null | undefined,
): ShardId | null {
  if (!sharding) return null;
  const key = firstKeyOf(command);
  return key === undefined ? null : shardOfKey(key, sharding.shards);
}
