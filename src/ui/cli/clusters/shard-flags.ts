/** The flags that split a new cluster into shards. `shardingOf` checks them against each other. */
import { boolean } from '@oclif/core/flags';
import { NODES_MAX } from '../../../cluster/api/clusters.js';
import { DEFAULT_REPLICAS, SHARDS_MAX } from '../../../contracts/shards/slots.js';
import { wholeFlag } from '../flags/value-flags.js';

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
