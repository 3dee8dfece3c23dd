/** The flags that choose a shard. */

import { custom } from '@oclif/core/flags';
import { readFrom } from '../../../base/errors/wrong-value.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { checkShardChoice, checkShardsChoice, chooseShard } from '../../../contracts/shards/shard-choice.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { ignored, WITHOUT_SHARDS } from '../flags/ignored-flags.js';
import { reading } from '../flags/value-flags.js';

/** A number or a key, for `shardOf`. */
export const shardChoiceFlag = custom<string>({
  parse: reading((text) => {
    checkShardChoice(text);
    return text;
  }),
  helpValue: 'SHARD',
});

/** For the commands about leaders. */
export const shardFlag = shardChoiceFlag({
  description: 'Shard, by its number or as key=KEY (default: the metadata group, which has no keys).',
  ...ignored(WITHOUT_SHARDS),
});

/** Also takes `all`, which `shardOf` refuses. */
export const shardsFlag = shardChoiceFlag({
  parse: reading((text) => {
    checkShardsChoice(text);
    return text;
  }),
  description: 'Shard, by its number or as key=KEY, or all (default: the metadata group, which has no keys).',
  ...ignored(WITHOUT_SHARDS),
});

/** Undefined if none was typed, and in a cluster without shards, which is its own shard 0. Throws usage errors. */
export function shardOf(typed: string | undefined, { sharding }: Backend): ShardId | undefined {
  if (typed === undefined) return undefined;
  const shard = readFrom('--shard', typed, (text) => chooseShard(text, sharding?.shards ?? 1));
  return sharding === null ? undefined : shard;
}
