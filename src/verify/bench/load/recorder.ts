/** Records the outcome of every request of a run. */
import { LatencyHistogram } from './latency-histogram.js';
import type { LoadResult } from './load-task.js';
import { ThroughputSeries } from './throughput-series.js';

export class Recorder {
  requests = 0;
  /** When the last request succeeded; before that, when the load began. */
  lastMs = 0;
  private startMs = 0;
  private puts = 0;
  private readonly errors = new Map<string, number>();
  private readonly histogram = new LatencyHistogram();
  private series = new ThroughputSeries(0);

  /** Failures to connect may have been recorded before. */
  start(nowMs: number): void {
    this.startMs = nowMs;
    this.lastMs = nowMs;
    this.series = new ThroughputSeries(nowMs);
  }

  succeeded(isPut: boolean, dueMs: number, nowMs: number): void {
    this.requests += 1;
    if (isPut) this.puts += 1;
    this.lastMs = nowMs;
    this.histogram.record(nowMs - dueMs);
    this.series.count(nowMs);
  }

  failed(kind: string, count = 1): void {
    this.errors.set(kind, (this.errors.get(kind) ?? 0) + count);
  }

  result(): LoadResult {
    const { puts, requests } = this;
    const durationMs = this.lastMs - this.startMs;
    return {
      durationMs,
      requests,
      puts,
      requestsPerSecond: requests === 0 ? 0 : (1000 * requests) / durationMs,
      latency: this.histogram.latency(),
      histogram: this.histogram.buckets(),
      throughput: this.series.summary(),
      errors: Object.fromEntries(this.errors),
    };
  }
}
