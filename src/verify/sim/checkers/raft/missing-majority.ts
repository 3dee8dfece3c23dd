/** Names the majority that a decision lacks. */
import { majorityOf } from '../../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId } from '../../../../protocols/consensus/types.js';

/** For example `without a majority of the new voters n1, n4, n5 (it has only n1)`. */
export function withoutMajority(
  { voters, votersOutgoing }: Configuration,
  holds: (voter: NodeId) => boolean,
): string {
  const halves: Record<string, readonly NodeId[]> =
    votersOutgoing.length === 0 ? { voters } : { 'old voters': votersOutgoing, 'new voters': voters };
  const missing = Object.entries(halves).flatMap(([name, half]) => {
    const holders = half.filter(holds);
    if (holders.length >= majorityOf(half.length)) return [];
    return `the ${name} ${half.join(', ')} (it has ${holders.length === 0 ? 'none' : `only ${holders.join(', ')}`})`;
  });
  return `without a majority of ${missing.join(' or of ')}`;
}
