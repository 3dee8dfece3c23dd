/** Divides a measurement into buckets of equal length, to plot it over time. */
import { acknowledgedIn, type Completion, quantile } from './figures.js';

export interface Series {
  readonly bucketMs: number;
  /** One number per bucket; null if nothing was acknowledged in it. */
  readonly operationsPerSecond: readonly number[];
  readonly medianMs: readonly (number | null)[];
  readonly p99Ms: readonly (number | null)[];
  readonly maxMs: readonly (number | null)[];
}

const BUCKETS_MS = [10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000];

/** The shortest round length that divides the duration into at most `bucketsMax` buckets. */
export function chooseBucketMs(durationMs: number, bucketsMax: number): number {
  const fits = BUCKETS_MS.find((bucketMs) => durationMs / bucketMs <= bucketsMax);
  return fits ?? Math.ceil(durationMs / bucketsMax);
}

/** A latency belongs to the bucket in which its operation was acknowledged. */
export function seriesOf(completions: readonly Completion[], durationMs: number, bucketMs: number): Series {
  const buckets: number[][] = Array.from({ length: Math.ceil(durationMs / bucketMs) }, () => []);
  for (const { startedMs, endedMs } of acknowledgedIn(completions, { fromMs: 0, toMs: durationMs })) {
    buckets[Math.floor(endedMs / bucketMs)]?.push(endedMs - startedMs);
  }
  const lengthMs = (at: number): number => Math.min(bucketMs, durationMs - at * bucketMs);
  return {
    bucketMs,
    operationsPerSecond: buckets.map((latencies, at) => (1000 * latencies.length) / lengthMs(at)),
    medianMs: buckets.map((latencies) => quantile(latencies, 0.5)),
    p99Ms: buckets.map((latencies) => quantile(latencies, 0.99)),
    maxMs: buckets.map((latencies) => quantile(latencies, 1)),
  };
}
