/** How a user names a shard: by its number, or by one of its keys. */
import { usageError } from '../../base/errors/user-error.js';
import { quoted, shortened } from '../../base/errors/wrong-value.js';
import { toBinary } from '../../base/text/binary-text.js';
import { type ShardId, shardOfKey } from './slots.js';

const KEY_PREFIX = /^key=/i;

/**
 * The shard that `3`, `key=user:1001` or `user:1001` stands for. `shards`: their number; 1 for a cluster without shards. Throws
 * usage errors.
 */
export function chooseShard(text: string, shards: number): ShardId {
  checkShardChoice(text);
  if (/^\s*[+-]?\d+\s*$/.test(text)) return requireShard(text.trim(), shards);
  return shardOfKey(toBinary(text.replace(KEY_PREFIX, '')), shards);
}

export function meansAllShards(text: string | undefined): boolean {
  return text?.trim().toLowerCase() === 'all';
}

/** Needs no cluster. Several shards must not pass for a key, which would choose the wrong nodes. */
export function checkShardChoice(text: string): void {
  if (KEY_PREFIX.test(text) || (text.trim() !== '' && !text.includes(',') && !meansAllShards(text))) return;
  throw usageError(
    'UNKNOWN_SHARD',
    `${quoted(text)} does not name one shard.`,
    `Use a number, such as 3, or a key, such as key=${meansAllShards(text) ? text.trim() : 'user:1001'}.`,
  );
}

/** Like `checkShardChoice`, where `all` is allowed. */
export function checkShardsChoice(text: string): void {
  if (!meansAllShards(text)) checkShardChoice(text);
}

function requireShard(digits: string, shards: number): ShardId {
  const shard = Number(digits);
  if (shard >= 0 && shard < shards) return Math.abs(shard);
  const known = shards === 1 ? 'the cluster has only shard 0' : `the shards are 0 to ${shards - 1}`;
  throw usageError(
    'UNKNOWN_SHARD',
    `There is no shard ${shortened(digits)}: ${known}.`,
    `For the shard of a key with this name, use key=${shortened(digits)}.`,
  );
}
