/** Watchers in the simulator. */
import { expect, it } from 'vitest';
import { changeSkippedAtSnapshot } from '../../../src/verify/sim/bugs/applications/change-skipped-at-snapshot.js';
import { simulate } from '../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../src/verify/sim/draw-plan.js';

it('watchers get every change through crashes and snapshots, and a change that is skipped is found', async () => {
  for (let seed = 1; seed <= 10; seed += 1) {
    const drawn = drawPlan(seed, { workload: 'watch', nodeCount: 3, durationMs: 2000 });
    const plan = { ...drawn, snapshotLogBytes: 2000 };
    const { violation } = await simulate(plan, { sabotage: changeSkippedAtSnapshot });
    if (violation === null) continue;
    expect(violation.invariant).toBe('watchers get every change');
    const sound = await simulate(plan);
    expect(sound.violation).toBeNull();
    expect(sound.watched).toBeGreaterThan(0);
    return;
  }
  expect.fail('the planted bug was not found');
});
