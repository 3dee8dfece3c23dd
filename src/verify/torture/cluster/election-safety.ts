/**
 * Finds terms with two leaders (Raft, Figure 3: Election Safety). Clients may not notice, since a leader without a majority
 * can do little, but it only takes bad luck until they do.
 */
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import type { Finding } from '../run.js';

export function findSharedTerms(events: readonly ClusterEvent[]): readonly Finding[] {
  const leaders = new Map<number, Set<string>>();
  for (const event of events) {
    if (event.type !== 'roleChanged' || event.to !== 'leader') continue;
    leaders.set(event.term, (leaders.get(event.term) ?? new Set()).add(event.node));
  }
  return [...leaders].flatMap(([term, nodes]): Finding[] => {
    if (nodes.size < 2) return [];
    const message = `${[...nodes].sort().join(' and ')} both won the election of term ${term}.`;
    return [{ type: 'two leaders', term, message }];
  });
}
