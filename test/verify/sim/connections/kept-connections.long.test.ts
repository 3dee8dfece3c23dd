/** Runs with the proxy of `keep-connections`, an application that streams through it, and one fault. */
import { expect, test } from 'vitest';
import { fitSchedule } from '../../../../src/ui/cli/sim/fit-schedule.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { RunOptions } from '../../../../src/verify/sim/driver/simulation.js';
import type { FaultTarget, Plan, PlanChoices } from '../../../../src/verify/sim/plan.js';
import { TEST_SEED } from '../../../seed.js';

const KEPT = { keepsConnections: true, nodeCount: 3 } as const;
const OF_INIT = { noSync: true, leaseReads: true, adaptiveHeartbeat: true } as const;
const STRIKE_MS = 800;

function planOf(choices: PlanChoices, faults: Plan['faults']): Plan {
  const plan = drawPlan(TEST_SEED, { ...KEPT, durationMs: 3000, faults: [], ...choices });
  const applications = [{ habit: 'streams', usesEndpoint: true } as const];
  const others = { deafClients: 0, operations: undefined, programs: [], tools: [] };
  return { ...plan, faults, connections: { ...plan.connections!, ...others, applications } };
}

const strike = (name: string, target: FaultTarget) => [
  { name, atMs: STRIKE_MS, untilMs: 2400, target, amount: 0 },
];

test.each<[title: string, choices: PlanChoices, faults: Plan['faults']]>([
  ['the leader is killed, with the settings of init', OF_INIT, strike('crash', 'leader')],
  ['the leader is paused', {}, strike('pause', 'leader')],
  ['a leader of shards is cut off', { sharding: { shards: 2, replicas: 3 } }, strike('partition', 'leader')],
  ['the proxy is killed, and returns', {}, strike('crash', ['p1'])],
])('%s', async (_, choices, faults) => {
  expect((await simulate(planOf(choices, faults))).violation).toBeNull();
});

test.each(['crash', 'pause', 'stop', 'partition'])(
  'under Paxos, the clients notice no %s of an acceptor',
  async (name) => {
    let repliesMeanwhile = 0;
    const onStep: RunOptions['onStep'] = (step) => {
      const isMeanwhile = step.timeMs > STRIKE_MS && step.timeMs < 1500;
      if (isMeanwhile && step.type === 'completed' && step.client.startsWith('a1')) repliesMeanwhile += 1;
    };
    const plan = { ...planOf({ engine: 'paxos' }, strike(name, ['n1'])), durationMs: 1500 };
    expect((await simulate(plan, { onStep })).violation).toBeNull();
    expect(repliesMeanwhile).toBeGreaterThan(0);
  },
);

test.each([0, 1])(
  'the clients leave a paused proxy if its chance to get their sockets is %d',
  async (handoverChance) => {
    let repliesMeanwhile = 0;
    const onStep: RunOptions['onStep'] = (step) => {
      const isMeanwhile = step.timeMs > STRIKE_MS + 400 && step.timeMs < 2400;
      if (isMeanwhile && step.type === 'completed' && step.client.startsWith('a1')) repliesMeanwhile += 1;
    };
    const plan = planOf({}, strike('pause', ['p1']));
    const links = { ...plan.connections!.links, stallChance: 0 };
    const connections = { ...plan.connections!, handoverChance, links };
    expect((await simulate({ ...plan, connections }, { onStep })).violation).toBeNull();
    expect(repliesMeanwhile).toBeGreaterThan(0);
  },
);

test('a Paxos run ends although a client observes a lock that nobody has taken', async () => {
  const plan = planOf({ engine: 'paxos', durationMs: 50 }, []);
  const connections = { ...plan.connections!, applications: [], programs: ['locks' as const] };
  expect((await simulate({ ...plan, connections })).violation).toBeNull();
});

test('a closed connection is caught, unless the faults were too much', async () => {
  const outcome = async (target: FaultTarget) => {
    let isClosed = false;
    const onLook: RunOptions['onLook'] = (timeMs, node) => {
      if (isClosed || timeMs < STRIKE_MS + 100 || node.id !== 'p1') return;
      isClosed = true;
      node.plan(0, () => node.kill());
    };
    const plan = { ...planOf({}, strike('crash', target)), durationMs: 1200 };
    return (await simulate(plan, { onLook })).violation?.invariant;
  };
  expect(await outcome(['n1'])).toBe('connections stay open');
  expect(await outcome(['n1', 'n2'])).toBeUndefined();
});

test('a schedule strikes the proxy only by its name', async () => {
  const schedule = await fitSchedule('400ms kill all\n500ms start all\n600ms kill proxy\n', KEPT);
  const killed: string[] = [];
  const { violation } = await simulate(
    planOf({ durationMs: 700 }, drawPlan(1, { ...KEPT, schedule }).faults),
    {
      onStep: (step) => step.type === 'process' && step.change === 'killed' && killed.push(step.node),
    },
  );
  expect([violation, killed]).toEqual([null, ['n1', 'n2', 'n3', 'p1']]);
});
