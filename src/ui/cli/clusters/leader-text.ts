/** The output of the commands about leaders. */
import type { Backend } from '../../../cluster/api/backend.js';
import type { Leadership } from '../../../cluster/api/status.js';
import type { ShardId } from '../../../contracts/shards/slots.js';

export function formatLeadership(
  { leader, term }: Leadership,
  { sharding }: Backend,
  shard: ShardId | undefined,
): string {
  const group = shard === undefined ? ' the metadata group' : ` shard ${shard}`;
  return `${leader} leads${sharding === null ? '' : group} in term ${term}\n`;
}
