import { expect, test } from 'vitest';
import type { LoadResult } from '../../../../src/verify/bench/load/load-task.js';
import { costsBetween } from '../../../../src/verify/bench/measurement/costs.js';
import {
  isLimitedByGenerator,
  mediansOf,
  typicalRound,
} from '../../../../src/verify/bench/measurement/result.js';
import { systemWith } from './sample-result.js';

test('costs are differences, per request or per put', () => {
  const usage = (cpuMs: number, fsyncs: number) => ({
    nodes: [
      { id: 'n1', cpuMs, rssBytes: 1000 },
      { id: 'n2', cpuMs: 2 * cpuMs, rssBytes: 2000 },
    ],
    replication: { fsyncs, messages: 2 * fsyncs, bytes: 100 * fsyncs },
  });
  const load = { requests: 1000, puts: 500 } as LoadResult;
  expect(costsBetween(usage(100, 10), usage(200, 60), load)).toEqual({
    nodes: [
      { id: 'n1', cpuSeconds: 0.1, cpuMicrosecondsPerRequest: 100, rssBytes: 1000 },
      { id: 'n2', cpuSeconds: 0.2, cpuMicrosecondsPerRequest: 200, rssBytes: 2000 },
    ],
    cpuMicrosecondsPerRequest: expect.closeTo(300),
    ...{ fsyncsPerPut: 0.1, messagesPerPut: 0.2, bytesPerPut: 10 },
  });
});

test('what is not known is null, not zero', () => {
  const unknown = { nodes: [], replication: null };
  expect(costsBetween(unknown, unknown, { requests: 10, puts: 10 } as LoadResult)).toEqual({
    nodes: [],
    cpuMicrosecondsPerRequest: null,
    ...{ fsyncsPerPut: null, messagesPerPut: null, bytesPerPut: null },
  });
});

test('a median does not follow a single bad round, and that of two rounds is between them', () => {
  expect(mediansOf(systemWith('a', [900, 10, 1000])).requestsPerSecond).toBe(900);
  expect(mediansOf(systemWith('a', [800, 1000])).requestsPerSecond).toBe(900);
  expect(typicalRound(systemWith('a', [900, 10, 1000]))?.load.requestsPerSecond).toBe(900);
});

test('a rate near that of the generator alone is suspicious', () => {
  expect(isLimitedByGenerator({ ...systemWith('a', [600]), generatorPerSecond: 1000 })).toBe(false);
  expect(isLimitedByGenerator({ ...systemWith('a', [800]), generatorPerSecond: 1000 })).toBe(true);
});
