/** The output of the commands about leaders. */
import { formatCount } from '../../../base/text/count.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { Leadership, ShardTransfer } from '../../../cluster/api/status.js';
import type { ShardId } from '../../../contracts/shards/slots.js';

export function formatLeadership(
  { leader, term }: Leadership,
  { sharding }: Backend,
  shard: ShardId | undefined,
): string {
  const group = shard === undefined ? ' the metadata group' : ` shard ${shard}`;
  return `${leader} leads${sharding === null ? '' : group} in term ${term}\n`;
}

/** A line for each of the chosen nodes that leads shards now. */
export function formatTransfers(transfers: readonly ShardTransfer[]): string {
  const done = transfers.filter(({ outcome }) => outcome !== 'failed');
  const lines = [...Map.groupBy(done, ({ leader }) => leader)].map(
    ([leader, led]) =>
      `${leader} leads ${led.length === 1 ? 'shard' : 'shards'} ${led.map(({ shard }) => shard).join(', ')}\n`,
  );
  const moved = done.filter(({ outcome }) => outcome === 'moved').length;
  const sorted = lines.sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
  return `${sorted.join('')}Transferred ${moved} of ${formatCount(transfers.length, 'shard')}${moved < done.length ? `; ${done.length - moved} needed no transfer` : ''}.\n`;
}
