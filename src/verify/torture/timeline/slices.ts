/** Cuts the run into slices of time, and sums up the operations that ended in each. */

import { roundToThousandth } from '../../../base/text/figures.js';
import type { RunOperation } from '../run.js';
import { OUTCOMES, type Slice } from './picture.js';

/** Fewer than the columns of a screen, but enough to see an election. */
const SLICES_MAX = 600;

/** Equal parts of the run; the last one may end after it. */
export class TimeSlices {
  /** A round number: 1, 2 or 5 times a power of ten. */
  readonly lengthMs: number;
  readonly count: number;

  constructor(durationMs: number) {
    let unitMs = 1;
    while (durationMs > 5 * unitMs * SLICES_MAX) unitMs *= 10;
    this.lengthMs = unitMs * ([1, 2].find((factor) => durationMs <= factor * unitMs * SLICES_MAX) ?? 5);
    this.count = Math.max(1, Math.ceil(durationMs / this.lengthMs));
  }

  /** The position of the slice; the last one for later times. */
  at(timeMs: number): number {
    return Math.min(Math.max(0, Math.floor(timeMs / this.lengthMs)), this.count - 1);
  }

  summarize(operations: readonly RunOperation[]): readonly Slice[] {
    const slices = Array.from({ length: this.count }, () => ({
      counts: OUTCOMES.map(() => 0),
      latenciesMs: [] as number[],
    }));
    for (const { endedMs, invokedMs, outcome } of operations) {
      const slice = slices[this.at(endedMs)];
      const place = OUTCOMES.indexOf(outcome);
      if (slice === undefined) continue;
      slice.counts[place] = (slice.counts[place] ?? 0) + 1;
      if (outcome === 'acknowledged') slice.latenciesMs.push(endedMs - invokedMs);
    }
    return slices.map(({ counts, latenciesMs }) => ({ counts, latencyMs: latencyOf(latenciesMs) }));
  }
}

/** Median, 99th percentile and maximum; null for an empty list. */
export function latencyOf(latenciesMs: readonly number[]): Slice['latencyMs'] {
  const sorted = Float64Array.from(latenciesMs).sort();
  const at = (fraction: number): number =>
    roundToThousandth(sorted[Math.ceil(fraction * sorted.length) - 1] ?? 0);
  return sorted.length === 0 ? null : [at(0.5), at(0.99), at(1)];
}
