/**
 * The slots of a shard pass to another master, as in a resharding of Redis Cluster. Only what clients are told changes: the keys stay in
 * their group, whose leadership is transferred at the end.
 */

import type { BinaryString } from '../../base/resp/reply.js';
import { murmur3 } from '../../protocols/ring/hashes/murmur3.js';
import type { ShardId } from '../shards/slots.js';

/** It names no source, because that is whichever node leads the shard. So an election needs no change of the rule. */
export interface MigrationRule {
  readonly shard: ShardId;
  readonly target: string;
  readonly forMs: number;
}

/** The last key moves before the end, so that each key gets ASK for some time. */
const MOVING_SHARE = 0.9;

/** After which share of the time the key moves, the same on every node. The keys of one slot move at different times. */
export function movesAt(key: BinaryString): number {
  return (MOVING_SHARE * murmur3(key)) / 2 ** 32;
}

/** As shown in the status of a node. */
export function describeMigrationRule({ shard, target }: MigrationRule): string {
  return `shard ${shard} migrates to ${target}`;
}
