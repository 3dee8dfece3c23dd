/** Watchers in the simulator. */
import { expect, it } from 'vitest';
import { changeSkippedAtSnapshot } from '../../../../src/verify/sim/bugs/applications/change-skipped-at-snapshot.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan } from '../../../../src/verify/sim/plan.js';

const drawn = drawPlan(1, { workload: 'strings', nodeCount: 3, faults: [], durationMs: 3000 });

/** The others take snapshots while n3 is down. */
const plan: Plan = {
  ...drawn,
  tickMs: 20,
  heartbeatTicks: 1,
  electionTimeoutTicks: 3,
  snapshotLogBytes: 500,
  snapshotChunkBytesMax: 100_000,
  latency: { minMs: 0.1, maxMs: 0.5 },
  workload: { ...drawn.workload, sessions: 2, readers: 0, pauseMsMax: 50 },
  watchers: 12,
  faults: [{ name: 'crash', atMs: 300, untilMs: 1000, target: ['n3'], amount: 0 }],
};

it('watchers get every change although a node crashes and catches up from a snapshot', async () => {
  const { violation, watched } = await simulate(plan);
  expect(violation).toBeNull();
  expect(watched).toBeGreaterThan(20);
});

it('finds a change that is skipped at a snapshot', async () => {
  const { violation } = await simulate(plan, { sabotage: changeSkippedAtSnapshot });
  expect(violation?.invariant).toBe('watchers get every change');
});
