/**
 * Tells a retry from an application that sends the same request several times by design. Nodes cannot: both look alike. But a retry
 * makes one request more than a run without faults has, provided that those runs agree with each other.
 */
import type { Repeats } from '../../../../contracts/faults/repeats.js';
import type { RecordedRequest } from '../../../../contracts/recording/recording.js';
import type { AppliedTwice } from './exploration.js';
import { wasCarriedOut } from './resends.js';

/** `usual`: see `usualCount`, for each run without faults. Undefined if it takes a second such run to tell. */
export function appliedTwice(
  { applied, identical }: Pick<Repeats, 'applied' | 'identical'>,
  usual: readonly number[],
): AppliedTwice | undefined {
  const [first = 0, second] = usual;
  if (applied === 0) return 'no';
  if (first <= 1) return 'yes';
  if (identical === first) return 'no';
  if (identical < first) return 'unclear';
  if (second === undefined) return undefined;
  return second === first ? 'yes' : 'unclear';
}

/**
 * How often a run without faults carried out the struck request; infinite if too often to count. `alike`: its requests of that kind.
 * If the struck one is not among them, as with random IDs, the most frequent one stands in for it.
 */
export function usualCount(alike: readonly RecordedRequest[], struck: RecordedRequest | undefined): number {
  const counts = new Map<string, number>();
  for (const { digest } of alike.filter(wasCarriedOut)) counts.set(digest, (counts.get(digest) ?? 0) + 1);
  const count = counts.get(struck?.digest ?? '') ?? Math.max(0, ...counts.values());
  return count > 1 && alike.some(({ isLastNoted }) => isLastNoted) ? Number.POSITIVE_INFINITY : count;
}
