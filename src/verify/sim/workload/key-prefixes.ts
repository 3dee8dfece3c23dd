/** The prefixes that put the clients' keys into chosen shards. */
import { Random } from '../../../base/random/random.js';
import { type ShardId, shardIds, shardOfKey } from '../../../contracts/shards/slots.js';
import type { Operation } from '../../check/history.js';
import type { Plan } from '../plan.js';

/** Clients use only a few shards, so that their operations still conflict. The others stay idle. */
const USED_SHARDS_MAX = 3;

/** Each set of the clients' keys begins with one of these, which keeps it within one slot. */
export function keyPrefixesOf({ seed, sharding }: Plan): readonly string[] {
  if (sharding === undefined) return [''];
  const { shards } = sharding;
  const used = new Random(seed, 'used shards').sample(shardIds(shards), USED_SHARDS_MAX);
  return used.map((shard) => tagOf(shard, shards));
}

/** One prefix for the keys of each shard. */
export function everyPrefixOf({ sharding }: Plan): readonly string[] {
  return sharding === undefined ? [''] : shardIds(sharding.shards).map((id) => tagOf(id, sharding.shards));
}

/** The operations on the keys of each shard. Those under `null` name no key, or there are no shards. */
export function historyByGroup(
  plan: Plan,
  history: readonly Operation[],
): ReadonlyMap<ShardId | null, readonly Operation[]> {
  if (plan.sharding === undefined) return new Map([[null, history]]);
  const prefixes = everyPrefixOf(plan);
  const groups = new Map<ShardId | null, Operation[]>();
  for (const operation of history) {
    const { command } = operation;
    const words = command.kind === 'single' ? command.words : command.commands.flat();
    const place = prefixes.findIndex((prefix) => words.some((word) => word.startsWith(prefix)));
    const shard = place < 0 ? null : place;
    if (groups.get(shard)?.push(operation) === undefined) groups.set(shard, [operation]);
  }
  return groups;
}

function tagOf(shard: ShardId, shards: number): string {
  let number = 0;
  while (shardOfKey(`{t${number}}`, shards) !== shard) number += 1;
  return `{t${number}}`;
}
