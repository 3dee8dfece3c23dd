/**
 * Finds terms with two leaders (Raft, Figure 3: Election Safety). Clients may not notice, since a leader without a majority
 * can do little, but it only takes bad luck until they do.
 */
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import type { Finding } from '../run.js';

export function findSharedTerms(events: readonly ClusterEvent[]): readonly Finding[] {
  return [...new Set(events.map(({ shard }) => shard))].flatMap((shard) => findInGroup(events, shard));
}

/** Each shard has terms of its own. */
function findInGroup(events: readonly ClusterEvent[], shard: ShardId | undefined): readonly Finding[] {
  const leaders = new Map<number, Set<string>>();
  for (const event of events) {
    if (event.type !== 'roleChanged' || event.to !== 'leader' || event.shard !== shard) continue;
    leaders.set(event.term, (leaders.get(event.term) ?? new Set()).add(event.node));
  }
  return [...leaders].flatMap(([term, nodes]): Finding[] => {
    if (nodes.size < 2) return [];
    const place = shard === undefined ? '' : ` in shard ${shard}`;
    const message = `${[...nodes].sort().join(' and ')} both won the election of term ${term}${place}.`;
    return [{ type: 'two leaders', shard, term, message }];
  });
}
