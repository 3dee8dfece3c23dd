/** Records latencies in constant time and memory, precise to a thousandth. */
// The main file of the package would add a compressor and WebAssembly, which are not needed.
import { constructorFromBucketSize } from 'hdr-histogram-js/dist/JsHistogramFactory.js';
import type { Latency, LatencyBucket } from './load-task.js';

const Histogram = constructorFromBucketSize(32);
const DIGITS = 3;
const MICROSECONDS_MAX = 3_600_000_000;
/** Each bucket of the summary ends at this many times its start. */
const BUCKET_FACTOR = 2 ** (1 / 4);

export class LatencyHistogram {
  private readonly histogram = new Histogram(1, MICROSECONDS_MAX, DIGITS);

  record(ms: number): void {
    this.histogram.recordValue(Math.min(MICROSECONDS_MAX, Math.max(1, Math.round(1000 * ms))));
  }

  /** Null if nothing was recorded. */
  latency(): Latency | null {
    if (this.histogram.totalCount === 0) return null;
    const at = (percentile: number): number => this.histogram.getValueAtPercentile(percentile) / 1000;
    return { p50Ms: at(50), p90Ms: at(90), p99Ms: at(99), p999Ms: at(99.9), maxMs: at(100) };
  }

  /** From the smallest to the largest latency, with the empty buckets between them. */
  buckets(): readonly LatencyBucket[] {
    const counts = new Map<number, number>();
    for (let index = 0; index < this.histogram.countsArrayLength; index += 1) {
      const count = this.histogram.getCountAtIndex(index);
      if (count === 0) continue;
      const bucket = Math.floor(Math.log(this.histogram.valueFromIndex(index)) / Math.log(BUCKET_FACTOR));
      counts.set(bucket, (counts.get(bucket) ?? 0) + count);
    }
    if (counts.size === 0) return [];
    const first = Math.min(...counts.keys());
    const startMs = (bucket: number): number => BUCKET_FACTOR ** bucket / 1000;
    return Array.from({ length: Math.max(...counts.keys()) - first + 1 }, (_, position) => ({
      fromMs: startMs(first + position),
      toMs: startMs(first + position + 1),
      requests: counts.get(first + position) ?? 0,
    }));
  }
}
