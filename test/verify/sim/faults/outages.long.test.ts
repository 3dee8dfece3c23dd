/** Runs with `recover`, with power failures without syncs, and with damaged files. Each takes the first seeds whose plans have its situation. */
import { expect, test } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { REAL_TIMES } from '../../../../src/verify/sim/faults/slowness.js';
import type { Plan, PlanChoices } from '../../../../src/verify/sim/plan.js';
import { planWith } from '../driver/shard-plans.js';
import { fault, plansWith, type Trait } from '../plans-with.js';

const RECOVERS = { rareFault: 'recover', durationMs: 2500, nodeCount: 3, workload: 'strings' } as const;
const NO_SYNC = { noSync: true, durationMs: 3000, nodeCount: 3, faults: ['power-loss'] } as const;

/** Without other faults, the leader that is cut off is the only reason why logs differ. */
const only = (plan: Plan): Plan => ({
  ...plan,
  lasting: undefined,
  faults: plan.faults.filter(({ atMs, name, untilMs }, _, all) => {
    const recovery = all.find((each) => each.name === 'recover')!;
    return untilMs === recovery.untilMs || (name === 'members' && atMs > recovery.atMs);
  }),
});
const logsDiffer: Trait = ({ electionTimeoutTicks, faults, tickMs }) =>
  faults.some(
    ({ amount, atMs, name, untilMs }) =>
      name === 'long-log' && amount > 5 && atMs > 500 && untilMs - atMs > 3 * electionTimeoutTicks * tickMs,
  );
const loses =
  (count: number): Trait =>
  ({ faults }) =>
    faults.some(
      ({ name, target }) =>
        name === 'recover' && ['n1', 'n2', 'n3'].filter((node) => !target.includes(node)).length === count,
    );
const busy: Trait = ({ workload }) => workload.pauseMsMax <= 100;

test.each<[title: string, runs: number, choices: PlanChoices, traits: Trait[]]>([
  ['the newest log, not the longest', 2, {}, [logsDiffer, loses(0)]],
  [
    'the newest copy of each shard, not the longest',
    2,
    { sharding: { shards: 2, replicas: 3 } },
    [logsDiffer, loses(0)],
  ],
  ['what a minority has, and new nodes join', 1, {}, [loses(2), fault('members')]],
  [
    'the shards of a minority, and new nodes join',
    1,
    { sharding: { shards: 3, replicas: 2 } },
    [loses(2), fault('members')],
  ],
  ['the newest value of each key under Paxos', 2, { engine: 'paxos' }, [fault('partition'), loses(0), busy]],
  [
    'what a minority has under Paxos, and new nodes join',
    1,
    { engine: 'paxos' },
    [loses(2), fault('members')],
  ],
])('recover keeps %s', async (_, runs, choices, traits) => {
  const plans = plansWith({ ...RECOVERS, ...choices }, traits, only);
  for (let run = 0; run < runs; run += 1) {
    const steps: Step[] = [];
    const { plan, violation } = await simulate(plans.next().value, { onStep: (step) => steps.push(step) });
    expect(violation, `seed ${plan.seed}`).toBeNull();
    expect(steps.some((step) => step.type === 'fault' && step.fault.name === 'recover')).toBe(true);
  }
});

const SHARDS = { sharding: { shards: 2, replicas: 3 } };
const fewSnapshots: Trait = ({ snapshotLogBytes }) => snapshotLogBytes > 10_000;
const lateFailure: Trait = ({ faults }) => faults.every(({ atMs }) => atMs > 2000);

test.each<[title: string, runs: number, choices: PlanChoices, traits: Trait[]]>([
  ['all but the last second', 3, { workload: 'all' }, [fewSnapshots, lateFailure, busy]],
  ['every lock', 3, { workload: 'locks' }, [fewSnapshots, lateFailure]],
  [
    'what snapshots have',
    4,
    { workload: 'strings' },
    [(plan) => !fewSnapshots(plan) && plan.faults.length > 2, busy],
  ],
  ['a prefix of each shard', 2, { ...SHARDS, workload: 'strings' }, [fewSnapshots, lateFailure, busy]],
  ['every lock of a shard', 1, { ...SHARDS, workload: 'locks' }, [fewSnapshots, lateFailure]],
  ['a prefix of what applications wrote', 1, { workload: 'connections' }, []],
])('a power failure without syncs keeps %s', async (_, runs, choices, traits) => {
  const plans = plansWith({ ...NO_SYNC, ...choices }, traits);
  for (let run = 0; run < runs; run += 1) {
    const { linearizability, plan, violation } = await simulate(plans.next().value);
    expect([violation, linearizability], `seed ${plan.seed}`).toEqual([null, 'Ok']);
  }
});

test('nodes that sync too late are caught', async () => {
  const plans = plansWith({ ...NO_SYNC, workload: 'strings' }, [fewSnapshots, lateFailure, busy]);
  const { violation } = await simulate(plans.next().value, {
    // No fault tells the checker that the timers are slow.
    onLook: (timeMs, { clock }) => clock.setRate(timeMs < 2000 ? 0.25 : 1),
  });
  expect(violation).toMatchObject({ invariant: 'leader completeness' });
});

test('so are those with shards', async () => {
  const drawn = planWith();
  const plan: Plan = {
    ...drawn,
    durationMs: 4000,
    syncsInBackground: true,
    snapshotLogBytes: 1_000_000,
    // More writes would fill a segment, which is synced then.
    workload: { ...drawn.workload, sessions: 1, readers: 0, pauseMsMax: 200 },
    faults: [{ name: 'power-loss', atMs: 3900, untilMs: 3910, target: ['n1'], amount: 0 }],
  };
  expect((await simulate(plan)).violation).toBeNull();
  const { violation } = await simulate(plan, {
    onLook: (timeMs, { clock }) => clock.setRate(timeMs > 400 && timeMs < 3900 ? 0.05 : 1),
  });
  expect(violation?.message).toMatch(/^in shard \d, .*committed/);
});

test('a move finishes after a power failure at any of its steps', async () => {
  const moving = { ...planWith([['n2'], 0]), sleeps: true, syncsInBackground: true } as const;
  const failuresMs = new Set<number>();
  for (let amount = 0; amount < 24; amount += 4) {
    const failure = {
      name: 'power-loss',
      atMs: 500,
      untilMs: 510,
      target: 'moving replica',
      amount,
    } as const;
    const { shardCounts, violation } = await simulate(
      { ...moving, faults: [...moving.faults, failure] },
      {
        onStep: (step) =>
          step.type === 'process' && step.change === 'lost power' && failuresMs.add(step.timeMs),
      },
    );
    expect([violation, shardCounts?.moves], `step ${amount}`).toEqual([null, 4]);
  }
  expect(failuresMs.size).toBe(6);
});

test.each<[title: string, choices: PlanChoices]>([
  ['Raft', {}],
  ['shards', SHARDS],
])('a damaged file is noticed or harmless under %s', async (_, choices) => {
  const plan = drawPlan(1, { ...choices, durationMs: 6000, faults: [], nodeCount: 3, workload: 'strings' });
  const faults = Array.from({ length: 18 }, (_, at) => {
    const atMs = 600 + 300 * at;
    return { name: 'bit-rot', atMs, untilMs: atMs + 1, target: [plan.nodes[at % 3]!], amount: 0 };
  });
  let refusals = 0;
  const { violation } = await simulate(
    {
      ...plan,
      ...REAL_TIMES,
      faults,
      snapshotLogBytes: 1000,
      workload: { ...plan.workload, sessions: 2, pauseMsMax: 100 },
    },
    { onStep: (step) => (refusals += Number(step.type === 'process' && step.change === 'failed')) },
  );
  expect(violation).toBeNull();
  expect(refusals).toBeGreaterThan(2);
});
