/** The flags that split a new cluster into shards, and the one that chooses a shard. */

import { boolean, custom } from '@oclif/core/flags';
import { readFrom } from '../../../base/errors/wrong-value.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { NODES_MAX } from '../../../cluster/api/clusters.js';
import { checkShardChoice, chooseShard } from '../../../contracts/shards/shard-choice.js';
import { DEFAULT_REPLICAS, SHARDS_MAX, type ShardId } from '../../../contracts/shards/slots.js';
import { reading, wholeFlag } from '../flags/value-flags.js';

/** `shardingOf` checks them against each other. */
export const shardFlags = {
  shards: wholeFlag(
    1,
    SHARDS_MAX,
  )({
    description: `Split the keys of a new cluster into this many shards, each a Raft group on some of the nodes; 1 to ${SHARDS_MAX}.`,
    helpValue: 'COUNT',
  }),
  replicas: wholeFlag(
    1,
    NODES_MAX,
  )({
    description: `With --shards, the number of nodes that have each shard (default: ${DEFAULT_REPLICAS}).`,
    helpValue: 'COUNT',
  }),
  redirects: boolean({
    description: 'With --shards, answer MOVED as Redis Cluster does, instead of forwarding.',
  }),
};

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
});

/** Undefined if none was typed, and in a cluster without shards, which is its own shard 0. Throws usage errors. */
export function shardOf(typed: string | undefined, { sharding }: Backend): ShardId | undefined {
  if (typed === undefined) return undefined;
  const shard = readFrom('--shard', typed, (text) => chooseShard(text, sharding?.shards ?? 1));
  return sharding === null ? undefined : shard;
}
