/** Results of benchmarks that never ran. */
import type { SystemResult } from '../../../../src/verify/bench/measurement/result.js';

/** A system with a round for each rate. */
export function systemWith(name: string, rates: readonly number[]): SystemResult {
  return {
    name,
    description: 'a sample',
    generatorPerSecond: 100_000,
    rounds: rates.map((requestsPerSecond) => ({
      load: {
        ...{ durationMs: 1000, requests: requestsPerSecond, puts: requestsPerSecond, requestsPerSecond },
        latency: { p50Ms: 1, p90Ms: 2, p99Ms: 3, p999Ms: 4, maxMs: 5 },
        histogram: [{ fromMs: 1, toMs: 2, requests: requestsPerSecond }],
        throughput: { bucketMs: 500, requestsPerSecond: [requestsPerSecond, requestsPerSecond] },
        errors: {},
      },
      costs: {
        nodes: [{ id: 'n1', cpuSeconds: 0.5, cpuMicrosecondsPerRequest: 50, rssBytes: 2 ** 26 }],
        cpuMicrosecondsPerRequest: 50,
        ...{ fsyncsPerPut: 0.1, messagesPerPut: 0.2, bytesPerPut: 600 },
      },
    })),
  };
}
