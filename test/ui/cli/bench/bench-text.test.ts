/** What `conclave bench` prints, from results that never ran. */
import { expect, test } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import type { BenchPlan } from '../../../../src/ui/cli/bench/bench-flags.js';
import { benchToJson } from '../../../../src/ui/cli/bench/bench-json.js';
import { formatBench } from '../../../../src/ui/cli/bench/bench-text.js';
import type { BenchRun } from '../../../../src/ui/cli/bench/run-bench.js';
import { UNICODE } from '../../../../src/ui/terminal/glyphs.js';
import { systemWith } from '../../../verify/bench/measurement/sample-result.js';

const PLAN: BenchPlan = {
  workload: {
    ...{ clients: 64, pipeline: 1, valueBytes: 256, keys: 1000, putShare: 0.8 },
    ...{ durationMs: 10_000, requests: null, ratePerSecond: null },
  },
  ...{ isSpread: false, rivals: [], rounds: 1, keepsKeys: false },
};
const RUN: BenchRun = {
  systems: [systemWith('conclave', [2000])],
  missing: [],
  keyPrefix: 'bench:000',
  keysLeft: null,
};
const view = { glyphs: UNICODE, paint: painter(false) };

test('the cluster alone: plots, latency, nodes and the cost of a put', () => {
  const text = formatBench(PLAN, RUN, view);
  expect(text).toContain('64 clients, 80 % puts, values of 256 bytes, 1000 keys, 10 s\n');
  expect(text).toMatch(/^ +2000 ┤██$/m);
  expect(text).toMatch(/^ +2000 +1 ms +2 ms +3 ms +4 ms +5 ms$/m);
  expect(text).toMatch(/^n1 +0.5 s +50 µs +64 MiB$/m);
  expect(text).toContain('Each put costs the cluster 0.1 fsyncs, 0.2 messages between nodes, 600 bytes');
  expect(text).toContain('ok conclave: the generator alone reaches 100000/s\n');
  expect(text).not.toContain('RATIO');
});

test('with rivals, a table compares medians', () => {
  const systems = [systemWith('conclave', [2000, 1, 3000]), systemWith('etcd', [1000, 1000, 9])];
  const text = formatBench({ ...PLAN, rounds: 3 }, { ...RUN, systems, missing: ['redis'] }, view);
  expect(text).toMatch(/^MEDIANS +CONCLAVE +ETCD +RATIO$/m);
  expect(text).toMatch(/^requests per second +2000 +1000 +2\.00$/m);
  expect(text).toContain('left out redis: it is not installed\n');
});

test('what makes a result doubtful is said', () => {
  const slow = { ...systemWith('conclave', [2000]), generatorPerSecond: 2100 };
  const [round] = slow.rounds;
  const load = { ...round!.load, errors: { CLUSTERDOWN: 7 } };
  const workload = { ...PLAN.workload, ratePerSecond: 5000 };
  const systems = [{ ...slow, rounds: [{ ...round!, load }] }];
  const text = formatBench({ ...PLAN, workload }, { ...RUN, systems, keysLeft: 'No quorum.' }, view);
  expect(text).toContain('failed conclave: 7 times CLUSTERDOWN\n');
  expect(text).toContain('behind conclave reached 2000 of 5000 requests a second\n');
  expect(text).toContain('limited conclave: the generator alone reaches 2100/s, so it may be');
  expect(text).toContain('kept some keys: No quorum. They start with bench:000\n');
});

test('JSON has the plan, and medians and rounds of each system', () => {
  expect(benchToJson(PLAN, RUN)).toMatchObject({
    ...{ clients: 64, putShare: 0.8, at: 'leader', rounds: 1, missing: [], keysLeft: null },
    systems: [
      {
        name: 'conclave',
        generatorPerSecond: 100_000,
        medians: { requestsPerSecond: 2000, p50Ms: 1, maxMs: 5, cpuMicrosecondsPerRequest: 50 },
        rounds: [{ requests: 2000, errors: {}, costs: { nodes: [{ id: 'n1' }], fsyncsPerPut: 0.1 } }],
      },
    ],
  });
});
