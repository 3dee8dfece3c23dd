import { Parser } from '@oclif/core';
import { expect, test } from 'vitest';
import { painter, visibleWidth } from '../../../../src/base/text/paint.js';
import { comparisonToJson } from '../../../../src/ui/cli/compare/compare-json.js';
import { formatComparison } from '../../../../src/ui/cli/compare/compare-text.js';
import { parseEngines } from '../../../../src/ui/cli/compare/engine-names.js';
import { type CompareFlags, compareFlags, planOf } from '../../../../src/ui/cli/compare/plan-flags.js';
import { ASCII, UNICODE } from '../../../../src/ui/terminal/glyphs.js';
import type { Costs, EngineRun } from '../../../../src/verify/compare/engine-run.js';
import { scheduleOf } from '../../../../src/verify/compare/plan.js';

const FLAGS: CompareFlags = {
  nodes: 3,
  clients: 2,
  time: 1000,
  reads: 0,
  keys: 5,
  seed: 1,
  fault: 'pause',
};
const PLAN = planOf(FLAGS);

const COSTS: Costs = {
  operations: 100,
  operationsPerSecond: 333.4,
  medianMs: 3.21,
  p99Ms: 12.7,
  messagesPerOperation: 6.012,
  bytesPerOperation: 380.4,
  fsyncsPerOperation: null,
};

/** Client 0 is served all the time; client 1, at the victim, is not served from 350 ms to 800 ms. */
const RUN: EngineRun = {
  engine: 'raft',
  durationMs: 1000,
  oneClient: COSTS,
  steady: COSTS,
  steadyGaps: { othersMs: 12, victimsMs: 14, anybodyMs: 6 },
  fault: {
    victim: 'n2',
    wasLeader: true,
    clientsAtVictim: 1,
    clientsElsewhere: 1,
    beganAtMs: 350.2,
    liftedAtMs: 700,
    pace: { operationsPerSecond: 40, medianMs: 5, p99Ms: 9 },
    gaps: { othersMs: 31, victimsMs: null, anybodyMs: 30 },
    allServedAfterMs: null,
  },
  outcomes: { acknowledged: 60, refused: 1, unknown: 2 },
  completions: Array.from({ length: 20 }, (_, at) => ({
    client: 0,
    startedMs: at * 50,
    endedMs: at * 50 + 9,
    outcome: 'acknowledged' as const,
  })),
  readBack: { keys: 10, broken: [] },
};

const view = { width: 80, glyphs: UNICODE, cores: 2, paint: painter(false) };

test('shows plots on the same axes, then the figures side by side', () => {
  const paxos: EngineRun = {
    ...RUN,
    engine: 'paxos',
    fault: { ...RUN.fault!, victim: 'n1', wasLeader: false },
  };
  const text = formatComparison(PLAN, [RUN, paxos], view);
  expect(text).toContain('3 nodes, 2 clients, writes, 1 s, seed 1.');
  expect(text).toContain('raft  n2 (the leader) paused from 0.4 s to 0.7 s, with 1 of 2 clients\n');
  expect(text).toContain('paxos  n1 (no leader) paused from 0.4 s to 0.7 s');
  expect(text).toMatch(/▲ fault on n2 +▲ lifted/);
  expect(text).toMatch(/messages per write, all nodes +6.01 +6.01\n/);
  expect(text).toMatch(/fsyncs per write, all nodes +- +-\n/);
  expect(text).toMatch(/longest gap for clients of other nodes +31 ms +31 ms\n/);
  expect(text).toContain('kept raft: all 10 keys hold their last acknowledged value');
  expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
});

test('mentions no fault without one, uses only ASCII if asked to, and keeps its width with colours', () => {
  const plan = planOf({ ...FLAGS, fault: undefined, reads: 25 });
  const run = { ...RUN, fault: null };
  const text = formatComparison(plan, [run], { ...view, glyphs: ASCII });
  expect(text).toContain('75 % writes, 25 % reads');
  expect(text).toContain('messages per operation');
  expect(text).not.toMatch(/fault/);
  expect(text).toMatch(/^[\n -~]*$/);
  const coloured = formatComparison(plan, [run], { ...view, glyphs: ASCII, paint: painter(true) });
  expect(coloured.split('\n').map(visibleWidth)).toEqual(text.split('\n').map(visibleWidth));
});

test('lists lost writes, up to a limit', () => {
  const broken = Array.from({ length: 12 }, (_, at) => ({ key: `k${at}`, acknowledged: 'v', found: null }));
  const text = formatComparison(PLAN, [{ ...RUN, readBack: { keys: 12, broken } }], view);
  expect(text).toContain('broken raft: 12 of 12 keys do not hold their last acknowledged value');
  expect(text).toContain('k9: expected v, found no value\n  and 2 more\n');
  expect(text).not.toContain('k10');
});

test('JSON contains the figures and a series instead of single operations', () => {
  const json = comparisonToJson(PLAN, [RUN]) as { engines: Record<string, unknown>[] };
  expect(json).toMatchObject({ seed: 1, nodes: 3, clients: 2, fault: 'pause', durationMs: 1000 });
  expect(json.engines[0]).toMatchObject({
    engine: 'raft',
    steady: { medianMs: 3.21 },
    fault: { beganAtMs: 350.2 },
  });
  expect(json.engines[0]).not.toHaveProperty('completions');
  expect(json.engines[0]!.series).toMatchObject({ bucketMs: 10 });
});

test('measures both engines unless one is named, and rejects duplicates', () => {
  expect(parseEngines([])).toEqual(['raft', 'paxos']);
  expect(parseEngines(['Paxos'])).toEqual(['paxos']);
  expect(() => parseEngines(['raft', 'raft'])).toThrow('raft is named twice');
  expect(() => parseEngines(['pasox'])).toThrow(
    expect.objectContaining({ hint: 'Did you mean paxos?', kind: 'usage' }),
  );
});

test('rejects a fault with too few nodes and suggests a number', () => {
  expect(() => planOf({ ...FLAGS, nodes: 2 })).toThrow(
    expect.objectContaining({ kind: 'usage', hint: 'Use --nodes 3 or more.' }),
  );
});

test.each([
  ['--nodes', '0'],
  ['--clients', '0'],
  ['--clients', 'x'],
  ['--duration', '10ms'],
  ['--duration', '1h'],
  ['--reads', '101'],
])('%s %s is rejected', async (...argv) => {
  await expect(Parser.parse(argv, { flags: compareFlags, context: { argv } as never })).rejects.toThrow(
    expect.objectContaining({ kind: 'usage', message: expect.stringContaining(argv[0]) }),
  );
});

test('a fault begins at 35 % of the measurement and is lifted at 70 %, unless it kills the node', () => {
  expect(scheduleOf({ ...PLAN, durationMs: 10_000 })).toMatchObject({ faultAtMs: 3500, liftAtMs: 7000 });
  expect(scheduleOf({ ...PLAN, fault: 'kill-leader' })).toMatchObject({ faultAtMs: 350, liftAtMs: null });
  expect(scheduleOf({ ...PLAN, fault: null })).toMatchObject({ faultAtMs: null, liftAtMs: null });
});

test('with zones, it shows the latency in each and where the leader is, and refuses etcd', () => {
  const flags = { ...FLAGS, reads: 50, zones: 'a,b', 'zone-delay': '35ms' };
  const pace = (medianMs: number) => ({ ...COSTS, medianMs });
  const zones = [
    { name: 'a', hasLeader: false, writes: pace(140), reads: pace(141) },
    { name: 'b', hasLeader: true, writes: pace(70), reads: pace(71) },
  ];
  expect(formatComparison(planOf(flags), [{ ...RUN, zones }], view)).toMatch(
    /zone of the leader +b\n +writes in a +140 ms\n +writes in b +70 ms\n +reads in a +141 ms\n +reads in b +71 ms/,
  );
  expect(() => planOf(flags, ['raft', 'etcd'])).toThrow('Zones need Raft or Paxos');
});
