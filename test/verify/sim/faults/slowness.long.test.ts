/** A slow or paused machine fails no request and causes no election, while real faults still do. */
import { expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { FaultTarget, Plan, PlanChoices, PlannedFault } from '../../../../src/verify/sim/plan.js';

const PERIOD = { atMs: 1500, untilMs: 6500 };
const PAUSE: PlannedFault = {
  name: 'machine-pause',
  ...PERIOD,
  target: [],
  amount: 0,
  words: ['machine-pause'],
};
const slow = (target: FaultTarget, amount = 4000): PlannedFault => ({
  name: 'slow-node',
  ...PERIOD,
  target,
  amount,
});

function planOf(faults: readonly PlannedFault[], choices: PlanChoices = {}): Plan {
  const plan = drawPlan(1, {
    faults: ['slow-node'],
    nodeCount: 3,
    durationMs: 7000,
    workload: 'strings',
    ...choices,
  });
  return { ...plan, faults, workload: { ...plan.workload, sessions: 6, readers: 2, pauseMsMax: 300 } };
}

/** `electedMs`: the times of the elections since the faults began. */
async function run(plan: Plan) {
  const electedMs: number[] = [];
  const { violation } = await simulate(plan, {
    onStep(step) {
      const isElection =
        step.type === 'event' && step.event.type === 'roleChanged' && step.event.to === 'leader';
      if (isElection && step.timeMs > PERIOD.atMs) electedMs.push(step.timeMs);
    },
  });
  return { violation, electedMs };
}

const CLUSTERS: [string, PlanChoices][] = [
  ['Raft', {}],
  ['leases and the adaptive heartbeat', { leaseReads: true, adaptiveHeartbeat: true }],
  ['shards', { sharding: { shards: 2, replicas: 2 } }],
  ['Paxos', { engine: 'paxos' }],
];

it.each(CLUSTERS)('%s: slowness is only slow', async (_, choices) => {
  // A little slowness before the pause makes sure that requests are open when it begins.
  const before = { ...slow(['n1', 'n2', 'n3'], 20), atMs: 1200, untilMs: 1490 };
  for (const faults of [[before, PAUSE], [slow(['n1', 'n2'])], [slow(['n2', 'n3'])], [slow(['n1', 'n3'])]])
    expect(await run(planOf(faults, choices)), JSON.stringify(faults)).toEqual({
      violation: null,
      electedMs: [],
    });
});

it.each(['crash', 'pause', 'partition'])(
  'a slow leader is replaced in the usual time after a %s',
  async (name) => {
    const fault: PlannedFault = { name, atMs: 3000, untilMs: 6500, target: 'leader', amount: 0 };
    const { electedMs, violation } = await run(planOf([slow('leader'), fault]));
    expect(violation).toBeNull();
    expect(electedMs[0]).toBeGreaterThan(3000);
    expect(electedMs[0]).toBeLessThan(3650);
  },
);

it('a request that fails in such a run is a violation', async () => {
  const { violation } = await run({ ...planOf([]), requestTimeoutMs: 1 });
  expect(violation?.invariant).toBe('slowness fails no request');
});

it('a leader that stays starved is replaced after two minutes', async () => {
  const plan = planOf([{ ...slow('leader', 123_000), untilMs: 2000 }], { durationMs: 125_000 });
  const { electedMs } = await run({ ...plan, quietTimes: [{ atMs: 1000, untilMs: 125_000 }] });
  expect(electedMs[0]).toBeGreaterThan(120_000);
  expect(electedMs[0]).toBeLessThan(124_000);
});
