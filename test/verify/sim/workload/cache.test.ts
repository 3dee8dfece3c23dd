/** Client-side caches in the simulator. */
import { expect, it } from 'vitest';
import { cutOffNodeKeepsCaches } from '../../../../src/verify/sim/bugs/applications/cut-off-node-keeps-caches.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan } from '../../../../src/verify/sim/plan.js';

const drawn = drawPlan(1, { workload: 'cache', nodeCount: 3, faults: [], durationMs: 5000 });

/** A partition separates the leader from the others, which elect a new one. */
const plan: Plan = {
  ...drawn,
  tickMs: 50,
  heartbeatTicks: 1,
  electionTimeoutTicks: 3,
  snapshotLogBytes: 1_000_000,
  latency: { minMs: 0.1, maxMs: 0.5 },
  workload: { ...drawn.workload, sessions: 1, readers: 0, pauseMsMax: 500 },
  faults: [
    { name: 'isolate', atMs: 1000, untilMs: 5000, target: [], amount: 0, words: ['isolate', 'leader'] },
  ],
};

it('caches are invalidated although their node is cut off', async () => {
  const { violation, cached } = await simulate(plan);
  expect(violation).toBeNull();
  expect(cached).toBeGreaterThan(100);
});

it('finds a node that is cut off and lets its clients keep their caches', async () => {
  const { violation } = await simulate(plan, { sabotage: cutOffNodeKeepsCaches });
  expect(violation?.invariant).toBe('caches are invalidated');
});
