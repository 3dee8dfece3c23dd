/** Counts requests over time, in a limited number of buckets: when they are full, two become one. */

const BUCKETS_MAX = 64;
const BUCKET_MS_MIN = 20;

export class ThroughputSeries {
  private bucketMs = BUCKET_MS_MIN;
  private counts: number[] = [0];
  /** The end of the last bucket, so that most requests need a single comparison. */
  private endMs: number;

  constructor(private readonly startMs: number) {
    this.endMs = startMs + BUCKET_MS_MIN;
  }

  count(nowMs: number): void {
    while (nowMs >= this.endMs) this.extend();
    this.counts[this.counts.length - 1] = (this.counts.at(-1) ?? 0) + 1;
  }

  /** Leaves out the last bucket, which is not complete, unless there is no other. */
  summary(): { readonly bucketMs: number; readonly requestsPerSecond: readonly number[] } {
    const { bucketMs, counts } = this;
    const complete = counts.length > 1 ? counts.slice(0, -1) : counts;
    return { bucketMs, requestsPerSecond: complete.map((count) => (1000 * count) / bucketMs) };
  }

  private extend(): void {
    if (this.counts.length === BUCKETS_MAX) {
      const pairs = Array.from({ length: BUCKETS_MAX / 2 }, (_, pair) => 2 * pair);
      this.counts = pairs.map((at) => (this.counts[at] ?? 0) + (this.counts[at + 1] ?? 0));
      this.bucketMs *= 2;
    }
    this.counts.push(0);
    this.endMs = this.startMs + this.counts.length * this.bucketMs;
  }
}
