/** Selecting a plan by flags, seeds and files. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Parser } from '@oclif/core';
import * as v from 'valibot';
import { afterAll, describe, expect, it } from 'vitest';
import { checkWritable } from '../../../../src/base/input/user-file.js';
import { writeTextFile } from '../../../../src/base/output/write-text-file.js';
import { FORMATS } from '../../../../src/contracts/versions/formats.js';
import { listBugs } from '../../../../src/ui/cli/sim/bugs-text.js';
import { planFileText, readPlanFile } from '../../../../src/ui/cli/sim/plan-file.js';
import {
  flagWords,
  type PlanFlags,
  parsePlanFlags,
  parseSeed,
  planFlags,
  planOf,
} from '../../../../src/ui/cli/sim/plan-flags.js';
import { planSchema } from '../../../../src/ui/cli/sim/plan-schema.js';
import { formatPlan } from '../../../../src/ui/cli/sim/replay-text.js';
import { chooseSeeds, seedFlags } from '../../../../src/ui/cli/sim/seeds.js';
import { hasUnicode } from '../../../../src/ui/terminal/glyphs.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { withSettings } from '../../../../src/verify/sim/driver/draw-settings.js';
import type { PlanChoices } from '../../../../src/verify/sim/plan.js';

const folder = mkdtempSync(join(tmpdir(), 'conclave-plans-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Parses `argv` as the command line would. */
async function typed(argv: readonly string[]): Promise<PlanFlags> {
  const { flags } = await Parser.parse([...argv], {
    flags: { ...planFlags, ...seedFlags },
    context: { argv } as never,
  });
  return flags;
}

describe('the flags of a plan', () => {
  it.each<[string[], string]>([
    [[], ''],
    [['--time', '10m'], ' --time 600s'],
    [['--time', '1500ms', '--nodes', '5'], ' --time 1500ms --nodes 5'],
    [['--faults', 'pause, crash,pause'], ' --faults crash,pause'],
    [['--faults', 'delay,kill,clock,drop'], ' --faults crash,loss,clock-drift,clock-jump,delay'],
    [['--faults', 'none'], ' --faults none'],
    [['--keep-connections', '--no-sync', '--lease-reads'], ' --lease-reads --no-sync --keep-connections'],
    [['--keep-connections', '--shards', '4'], ' --shards 4 --keep-connections'],
    [['--engine', 'raft'], ''],
    [['--engine', 'paxos', '--nodes', '3'], ' --engine paxos --nodes 3'],
    [['--bug', 'promise-not-persisted'], ' --bug promise-not-persisted'],
    [['--engine', 'paxos', '--bug', 'log-not-synced'], ' --engine paxos --bug log-not-synced'],
  ])('%j can be printed again and give the same plan', async (argv, words) => {
    const request = parsePlanFlags(await typed(argv));
    expect(flagWords(request)).toBe(words);
    const again = parsePlanFlags(await typed(words.split(' ').filter((word) => word !== '')));
    expect(again).toEqual(request);
    expect(planOf(3, again)).toEqual(planOf(3, request));
  });

  it('change only what they specify', () => {
    const plan = planOf(9, parsePlanFlags({ time: 5000, nodes: 4, faults: ['crash'] }));
    expect(plan).toEqual(
      drawPlan(9, {
        ...withSettings(9, {}),
        keepsConnections: false,
        durationMs: 5_000,
        nodeCount: 4,
        faults: ['crash'],
      }),
    );
    expect(planOf(9, parsePlanFlags({ faults: [] })).faults).toEqual([]);
  });

  it('default to the engine of the planted bug, or to Raft for disk bugs', () => {
    expect(planOf(3, parsePlanFlags({ bug: 'promise-not-persisted' })).engine).toBe('paxos');
    expect(planOf(3, parsePlanFlags({ bug: 'vote-not-persisted' })).engine).toBe('raft');
    expect(planOf(3, parsePlanFlags({ bug: 'log-not-synced' })).engine).toBe('raft');
    expect(planOf(3, parsePlanFlags({ bug: 'log-not-synced', engine: 'paxos' })).engine).toBe('paxos');
  });

  it('accept every planted bug', () => {
    for (const { name } of listBugs()) {
      expect(flagWords(parsePlanFlags({ bug: name }))).toBe(` --bug ${name}`);
    }
  });

  it.each<[string[], string, RegExp]>([
    [['--faults', 'crsh'], 'UNKNOWN_FAULT', /Did you mean crash\?/],
    [['--engine', 'raft', '--bug', 'promise-not-persisted'], 'WRONG_ENGINE', /Leave out --engine/],
    [['--engine', 'paxos', '--bug', 'vote-not-persisted'], 'WRONG_ENGINE', /Leave out --engine/],
    [['--no-sync', '--engine', 'paxos'], 'WRONG_ENGINE', /Leave out --no-sync/],
    [['--keep-connections', '--workload', 'locks'], 'USAGE', /Leave out --workload/],
    [['--faults', 'crash,'], 'UNKNOWN_FAULT', /Known: kill, .*client/],
    [['--faults', 'earthquake'], 'UNKNOWN_FAULT', /Known: kill/],
    [['--nodes', '0'], 'BAD_NUMBER', /^$/],
    [['--nodes', '10'], 'BAD_NUMBER', /^$/],
    [['--nodes', 'three'], 'BAD_NUMBER', /^$/],
    [['--time', 'soon'], 'BAD_DURATION', /10s/],
    [['--time', '0s'], 'BAD_DURATION', /10s/],
    [['--bug', 'votes-not-persisted'], 'UNKNOWN_BUG', /vote-not-persisted\? .*conclave sim bugs/],
    [['--bug', 'qqqqq'], 'UNKNOWN_BUG', /^List them: conclave sim bugs$/],
    [['--jobs', '0'], 'BAD_NUMBER', /^$/],
    [['--runs', '1.000'], 'BAD_NUMBER', /^$/],
    [['--seed', '-1'], 'BAD_NUMBER', /^$/],
  ])('%j are rejected', async (argv, code, hint) => {
    const error = await thrownBy(async () => parsePlanFlags(await typed(argv)));
    expect(error).toMatchObject({ code, kind: 'usage' });
    expect(error.hint ?? '').toMatch(hint);
  });
});

async function thrownBy(
  work: () => unknown,
): Promise<{ code: string; hint: string | null; message: string }> {
  try {
    await work();
  } catch (error) {
    return error as { code: string; hint: string | null; message: string };
  }
  throw new Error('nothing was thrown');
}

describe('seeds', () => {
  it('default to one run for a given seed, and to a hundred from a random seed', () => {
    expect(chooseSeeds(42, undefined)).toEqual({ seed: 42, runs: 1 });
    expect(chooseSeeds(42, 7)).toEqual({ seed: 42, runs: 7 });
    const drawn = Array.from({ length: 20 }, () => chooseSeeds(undefined, undefined));
    expect(new Set(drawn.map(({ seed }) => seed)).size).toBe(20);
    for (const { seed, runs } of drawn) {
      expect(Number.isSafeInteger(seed)).toBe(true);
      expect(runs).toBe(100);
    }
  });

  it.each(['-1', '1.5', 'abc', '', '9007199254740992', '1.000'])('%j is not a seed', async (text) => {
    expect(await thrownBy(() => parseSeed(text))).toMatchObject({ code: 'BAD_NUMBER', kind: 'usage' });
  });

  it('end at the largest safe integer', async () => {
    expect(chooseSeeds(Number.MAX_SAFE_INTEGER, 1).runs).toBe(1);
    expect(await thrownBy(() => chooseSeeds(Number.MAX_SAFE_INTEGER, 2))).toMatchObject({
      code: 'BAD_NUMBER',
    });
  });
});

describe('a plan file', () => {
  const plan = drawPlan(11, { nodeCount: 3 });
  const file = join(folder, 'plan.json');

  it('contains the complete plan', () => {
    const bug = listBugs()[0]?.name ?? null;
    for (const each of [bug, null]) {
      writeFileSync(file, planFileText({ plan, bug: each, invariant: 'election safety' }));
      expect(readPlanFile(file)).toEqual({ plan, bug: each, invariant: 'election safety' });
    }
    for (let seed = 0; seed < 100; seed += 1) {
      for (const engine of ['raft', 'paxos'] as const) {
        const plan = drawPlan(seed, { engine });
        expect(v.parse(planSchema, plan), `seed ${seed}`).toEqual(plan);
      }
    }
  });

  it.each([
    ['invalid JSON', '{'],
    ['an array', '[]'],
    ['null', 'null'],
    ['no plan', '{"version":1,"invariant":"x","bug":null}'],
    ['no version', JSON.stringify({ plan, bug: null, invariant: 'x' })],
    [
      'a tick length of 0',
      JSON.stringify({ version: 1, bug: null, invariant: 'x', plan: { ...plan, tickMs: 0 } }),
    ],
    [
      'an unknown fault',
      JSON.stringify({
        version: 1,
        bug: null,
        invariant: 'x',
        plan: { ...plan, faults: [{ name: 'flood', atMs: 1, untilMs: 2, target: 'leader', amount: 0 }] },
      }),
    ],
    [
      'the same node twice',
      JSON.stringify({ version: 1, bug: null, invariant: 'x', plan: { ...plan, nodes: ['n1', 'n1'] } }),
    ],
    ['a bug that is not a string', JSON.stringify({ version: 1, bug: 3, invariant: 'x', plan })],
  ])('is rejected if it contains %s', async (_, text) => {
    writeFileSync(file, text);
    expect(await thrownBy(() => readPlanFile(file))).toMatchObject({
      code: 'MALFORMED_PLAN',
      kind: 'usage',
      hint: expect.stringContaining('conclave sim shrink'),
    });
  });

  it.each<PlanChoices>([
    { faults: ['crash'] },
    { faults: ['delay'] },
    { workload: 'all' },
    { workload: 'cache' },
    { workload: 'expiry' },
    { workload: 'order' },
    { workload: 'failover' },
    { workload: 'connections' },
    { keepsConnections: true, noSync: true },
    { rareFault: 'recover' },
    { leaseReads: true },
    { adaptiveHeartbeat: true },
    { sharding: { shards: 4, replicas: 2 } },
  ])('has the newest version, and keeps lasting faults and %j', (choices) => {
    const lasting = { delayMs: 350, diskMs: 0 };
    const saved = { plan: { ...drawPlan(1, choices), lasting }, bug: null, invariant: 'x' };
    writeFileSync(file, planFileText(saved));
    expect(JSON.parse(readFileSync(file, 'utf8')).version).toBe(FORMATS.plan.version);
    expect(readPlanFile(file)).toEqual(saved);
  });

  it.each([1, 2, 3, 4, 5, 6])('of version %i keeps its shared random streams', (version) => {
    writeFileSync(file, JSON.stringify({ version, plan, bug: null, invariant: 'x' }));
    expect(readPlanFile(file).plan).toEqual({ ...plan, sharesStreams: true });
  });

  it('that asks for the nodes of an earlier release gets those of today', () => {
    const drawn = drawPlan(1, { workload: 'connections' });
    const links = { bufferBytes: 2048, splitChance: 0, stallChance: 0 };
    const rest = { resetsAtMs: [], strangersAtMs: [], links, queueBytesMax: 1000 };
    const withPeers = (peers: object): object => ({
      ...drawn,
      connections: { ...drawn.connections, peers: { ...rest, ...peers } },
    });
    const stored = {
      ...withPeers({ olderNodes: ['n1'], olderOffer: { protocol: 3, clusterVersion: 3 } }),
      lacksReceipts: true,
      lacksEvenPlacement: true,
    };
    writeFileSync(file, JSON.stringify({ version: 14, plan: stored, bug: null, invariant: 'x' }));
    expect(readPlanFile(file).plan).toEqual(withPeers({ floorNodes: [] }));
  });

  it('may have shards only under Raft', async () => {
    const sharded = drawPlan(1, { sharding: { shards: 4, replicas: 2 } });
    writeFileSync(file, planFileText({ plan: { ...sharded, engine: 'paxos' }, bug: null, invariant: 'x' }));
    expect(await thrownBy(() => readPlanFile(file))).toMatchObject({ code: 'MALFORMED_PLAN' });
  });

  it('is rejected if it has a newer version or an unknown bug', async () => {
    writeFileSync(file, JSON.stringify({ version: FORMATS.plan.version + 1 }));
    expect(await thrownBy(() => readPlanFile(file))).toMatchObject({ code: 'PLAN_TOO_NEW' });
    writeFileSync(file, planFileText({ plan, bug: 'of-tomorrow', invariant: 'x' }));
    expect(await thrownBy(() => readPlanFile(file))).toMatchObject({ code: 'UNKNOWN_BUG' });
  });

  it('that cannot be read or written causes a readable error', async () => {
    const missing = join(folder, 'missing', 'plan.json');
    expect((await thrownBy(() => readPlanFile(missing))).message).toMatch(
      /missing.* cannot be read: it does not exist/,
    );
    expect((await thrownBy(() => checkWritable(missing))).message).toMatch(/^Cannot write .*missing/);
    expect(await thrownBy(() => writeTextFile(folder, ''))).toMatchObject({
      code: 'FILE_FAILED',
      message: expect.stringMatching(/^Cannot write/),
    });
    checkWritable(join(folder, 'new.json'));
    expect(() => readFileSync(join(folder, 'new.json'))).toThrow();
  });
});

it.each<[NodeJS.ProcessEnv, boolean]>([
  [{ LANG: 'en_US.UTF-8' }, true],
  [{ LANG: 'C' }, false],
  [{}, false],
  [{ LC_ALL: 'C', LANG: 'en_US.UTF-8' }, false],
  [{ LC_ALL: '', LC_CTYPE: 'de_DE.utf8' }, true],
])('%j: the terminal supports Unicode: %s', (environment, expected) => {
  expect(hasUnicode(environment)).toBe(expected);
});

it('gives a plan read leases only on request, and only where there are any', () => {
  const request = parsePlanFlags({ 'lease-reads': true });
  expect(planOf(1, request).leaseMs).toBeGreaterThan(0);
  expect(flagWords(request)).toBe(' --lease-reads');
  expect(planOf(1, parsePlanFlags({ 'lease-reads': false })).leaseMs).toBeUndefined();
  expect(planOf(1, parsePlanFlags({ shards: 4, 'lease-reads': true })).leaseMs).toBeGreaterThan(0);
  expect(() => parsePlanFlags({ engine: 'paxos', 'lease-reads': true })).toThrow('Only Raft has');
});

it('gives a plan the adaptive heartbeat and quiet times only on request, and only under Raft', () => {
  const request = parsePlanFlags({ 'adaptive-heartbeat': true });
  const { idleHeartbeatMs, quietTimes } = planOf(1, request);
  expect([idleHeartbeatMs, quietTimes?.length].map(Boolean)).toEqual([true, true]);
  expect(flagWords(request)).toBe(' --adaptive-heartbeat');
  expect(Object.keys(planOf(1, parsePlanFlags({ 'adaptive-heartbeat': false })))).not.toContain(
    'idleHeartbeatMs',
  );
  expect(
    planOf(1, parsePlanFlags({ shards: 4, 'adaptive-heartbeat': true })).idleHeartbeatMs,
  ).toBeGreaterThan(0);
  expect(() => parsePlanFlags({ engine: 'paxos', 'adaptive-heartbeat': true })).toThrow(
    'has an adaptive heartbeat',
  );
});

describe('the settings of a run', () => {
  const plansOf = (flags: PlanFlags) =>
    Array.from({ length: 100 }, (_, seed) => planOf(seed, parsePlanFlags({ time: 2000, ...flags })));
  const OFF = { 'lease-reads': false, 'adaptive-heartbeat': false, 'keep-connections': false, sync: true };

  it('are mostly the defaults of real clusters, and sometimes the classic ones', () => {
    const plans = plansOf({});
    const usual = plans.filter((plan) => plan.leaseMs !== undefined && plan.idleHeartbeatMs !== undefined);
    expect(usual.length).toBeGreaterThan(60);
    expect(
      usual.filter((plan) => plan.proxy !== undefined && !plan.syncsInBackground).length,
    ).toBeGreaterThan(10);
    expect(usual.filter((plan) => plan.syncsInBackground).length).toBeGreaterThan(10);
    expect(plans.some((plan) => plan.leaseMs === undefined && plan.idleHeartbeatMs === undefined)).toBe(true);
    expect(plansOf({ engine: 'paxos' }).filter((plan) => plan.proxy !== undefined).length).toBeGreaterThan(
      10,
    );
  });

  it('are the classic ones with the flags that begin with --no, and with a planted bug', () => {
    const classic = Array.from({ length: 100 }, (_, seed) => drawPlan(seed, { durationMs: 2000 }));
    expect(plansOf(OFF)).toEqual(classic);
    expect(flagWords(parsePlanFlags(OFF))).toBe(
      ' --no-lease-reads --no-adaptive-heartbeat --sync --no-keep-connections',
    );
    const bug = 'vote-not-persisted';
    expect(plansOf({ bug })).toEqual(plansOf({ bug, ...OFF }));
  });

  it('leave a chosen workload alone, and may be turned off under Paxos too', () => {
    expect(plansOf({ workload: 'locks' }).every((plan) => plan.locks !== undefined)).toBe(true);
    expect(plansOf({ engine: 'paxos', ...OFF }).some((plan) => plan.proxy !== undefined)).toBe(false);
    expect(plansOf({ engine: 'paxos', 'keep-connections': true }).every((plan) => plan.proxy === 'p1')).toBe(
      true,
    );
  });
});

it('a replay names the settings that were drawn, and the proxy', () => {
  const flags = {
    nodes: 3,
    'lease-reads': true,
    'adaptive-heartbeat': true,
    sync: false,
    'keep-connections': true,
  };
  const text = formatPlan(planOf(1, parsePlanFlags({ ...flags, faults: [] })), null, (_, words) => words);
  expect(text).toContain('Seed 1: 3 nodes and a proxy,');
  expect(text).toContain('\nSettings: read leases, adaptive heartbeat, no syncs.\n');
});
