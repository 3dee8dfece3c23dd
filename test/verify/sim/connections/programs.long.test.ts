/** Short runs with only the further programs. Each test takes the first seeds whose plans have the faults that its programs should meet. */
import { expect, test } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { PROGRAM_NAMES } from '../../../../src/verify/sim/connections/programs/programs.js';
import { promisesOf } from '../../../../src/verify/sim/connections/promises.js';
import type { Plan, PlanChoices } from '../../../../src/verify/sim/plan.js';
import { plansWith as allPlansWith, type Trait } from '../plans-with.js';

const DURATION_MS = 9000;
/** With more nodes than replicas, the changes of some shard come from another node. */
const SHARDS = { sharding: { shards: 3, replicas: 3 }, nodeCount: 5 };

const gentle: Trait = (plan) => promisesOf(plan).failsNoRequest;
const often =
  (name: string, msMin = 0): Trait =>
  (plan) =>
    !gentle(plan) &&
    plan.faults.filter((fault) => fault.name === name && fault.untilMs - fault.atMs >= msMin).length > 1;

const SITUATIONS: [title: string, runs: number, choices: PlanChoices, trait: Trait, programs: string[]][] = [
  ['holders of locks lose their nodes', 1, {}, often('pause', 1500), ['locks']],
  ['watchers and followers lose their nodes', 3, {}, often('crash'), ['watches', 'events', 'keys', 'drains']],
  [
    'the changes of a shard are held up between nodes',
    1,
    SHARDS,
    often('clogged-link', 1500),
    ['watches', 'subscribers'],
  ],
  [
    'messages pass from shards to the proxy',
    1,
    { ...SHARDS, keepsConnections: true },
    often('crash'),
    ['subscribers'],
  ],
  ['nodes stop under locks and subscribers', 1, {}, gentle, ['locks', 'subscribers']],
  ['clients pause their node', 2, { faults: [] }, gentle, ['pauses', 'rude clients']],
  ['tools look for an application', 1, { faults: [] }, gentle, ['inspector', 'keys']],
  ['keys are decided by Paxos', 1, { engine: 'paxos', faults: [] }, gentle, ['keys', 'databases', 'ballots']],
  [
    'databases and scripts cover several shards',
    1,
    { ...SHARDS, faults: [] },
    gentle,
    ['databases', 'scripts'],
  ],
];

function plansWith(choices: PlanChoices, has: Trait, programs: readonly string[]): Generator<Plan, never> {
  const alone = {
    applications: [],
    tools: [],
    deafClients: 0,
    operations: undefined,
    peers: undefined,
    programs,
  };
  return allPlansWith(
    { nodeCount: 3, ...choices, workload: 'connections', durationMs: DURATION_MS },
    [has],
    (plan) => ({ ...plan, connections: { ...plan.connections!, ...alone } }),
  );
}

test.each(SITUATIONS)('%s', async (_, runs, choices, has, programs) => {
  const plans = plansWith(choices, has, programs);
  for (let run = 0; run < runs; run += 1) {
    const { plan, violation } = await simulate(plans.next().value);
    expect(violation, `seed ${plan.seed}`).toBeNull();
  }
});

test('these runs have every program', () => {
  expect(new Set(SITUATIONS.flatMap(([, , , , programs]) => programs))).toEqual(new Set(PROGRAM_NAMES));
});

test('all programs together give the same run twice', async () => {
  const plan = { ...plansWith({ faults: [] }, gentle, PROGRAM_NAMES).next().value, durationMs: 1500 };
  expect((await simulate(plan)).digest).toBe((await simulate(plan)).digest);
});
