/** Sorts the operations of a run by how much they explain. A picture may have room for only a few of them. */
import type { RunOperation } from '../run.js';
import type { Incident } from './incidents.js';
import { spread } from './spread.js';

/** Operations this close to an incident or to one of unknown outcome may have something to do with it. */
const NEAR_MS = 5;

/**
 * First the operations of incidents, then those of unknown outcome, those near either, and refused ones. Any beginning of
 * the rest is an even sample.
 */
export function* byInterest(
  operations: readonly RunOperation[],
  incidents: readonly Incident[],
): Generator<RunOperation> {
  const isUnknown = ({ outcome }: RunOperation): boolean => outcome === 'unknown';
  const nearIncident = nearnessTo(incidents.map(({ atMs }) => atMs));
  const nearUnknown = nearnessTo(
    operations.filter(isUnknown).flatMap(({ invokedMs, endedMs }) => [invokedMs, endedMs]),
  );
  const criteria: readonly ((operation: RunOperation) => boolean)[] = [
    (operation) => incidents.some(({ contradicting }) => contradicting.has(operation)),
    (operation) => incidents.some(({ related }) => related.has(operation)),
    nearIncident,
    isUnknown,
    nearUnknown,
    ({ outcome }) => outcome === 'refused',
    () => true,
  ];
  const ranks: RunOperation[][] = criteria.map(() => []);
  for (const operation of operations) {
    ranks[criteria.findIndex((holds) => holds(operation))]?.push(operation);
  }
  for (const rank of ranks) yield* spread(rank);
}

function nearnessTo(momentsMs: readonly number[]): (operation: RunOperation) => boolean {
  const sorted = Float64Array.from(momentsMs).sort();
  return ({ invokedMs, endedMs }) => {
    let [least, most] = [0, sorted.length];
    while (least < most) {
      const middle = (least + most) >>> 1;
      if ((sorted[middle] ?? 0) < invokedMs - NEAR_MS) least = middle + 1;
      else most = middle;
    }
    return (sorted[least] ?? Number.POSITIVE_INFINITY) <= endedMs + NEAR_MS;
  };
}
