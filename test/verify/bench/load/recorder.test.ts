/** Latencies and throughput, as they are reported. */
import { expect, test } from 'vitest';
import { Recorder } from '../../../../src/verify/bench/load/recorder.js';
import { ThroughputSeries } from '../../../../src/verify/bench/load/throughput-series.js';

test('percentiles are those of all latencies, precise to a thousandth', () => {
  const recorder = new Recorder();
  recorder.start(0);
  for (let ms = 1; ms <= 1000; ms += 1) recorder.succeeded(ms % 2 === 0, 0, ms);
  const { latency, puts, requests, requestsPerSecond } = recorder.result();
  expect({ puts, requests, requestsPerSecond }).toEqual({
    puts: 500,
    requests: 1000,
    requestsPerSecond: 1000,
  });
  const expected = { p50Ms: 500, p90Ms: 900, p99Ms: 990, p999Ms: 999, maxMs: 1000 };
  for (const [name, ms] of Object.entries(expected)) {
    expect(Math.abs(latency![name as keyof typeof expected] / ms - 1), name).toBeLessThan(0.001);
  }
});

test('the histogram contains every request, and has no gaps', () => {
  const recorder = new Recorder();
  recorder.start(0);
  for (const ms of [0.1, 1, 1.01, 50]) recorder.succeeded(true, 0, ms);
  const { histogram } = recorder.result();
  expect(histogram.reduce((sum, { requests }) => sum + requests, 0)).toBe(4);
  expect(histogram[0]!.fromMs).toBeLessThanOrEqual(0.1);
  expect(histogram.at(-1)!.toMs).toBeGreaterThan(50);
  expect(histogram.slice(1).map(({ fromMs }) => fromMs)).toEqual(
    histogram.slice(0, -1).map(({ toMs }) => toMs),
  );
});

test('without a success there is no latency, only errors by kind', () => {
  const recorder = new Recorder();
  recorder.failed('ECONNREFUSED');
  recorder.start(0);
  recorder.failed('CLUSTERDOWN', 2);
  expect(recorder.result()).toMatchObject({
    requests: 0,
    requestsPerSecond: 0,
    latency: null,
    histogram: [],
    errors: { ECONNREFUSED: 1, CLUSTERDOWN: 2 },
  });
});

test('throughput over time keeps its shape in a limited number of buckets', () => {
  const series = new ThroughputSeries(0);
  // A request each millisecond, then a pause, then two each millisecond.
  for (let ms = 0; ms < 30_000; ms += 1) {
    if (ms < 10_000) series.count(ms);
    if (ms >= 20_000) for (const _ of [1, 2]) series.count(ms);
  }
  const { bucketMs, requestsPerSecond } = series.summary();
  expect(requestsPerSecond.length).toBeLessThanOrEqual(64);
  const at = (ms: number): number | undefined => requestsPerSecond[Math.floor(ms / bucketMs)];
  expect([at(5000), at(15_000), at(25_000)]).toEqual([1000, 0, 2000]);
});
