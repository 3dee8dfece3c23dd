/** One process of `npm run reach`. It takes every seed from `TEST_SEED` in steps of `REACH_STEP`, until `REACH_END_MS`. */
import { expect, test } from 'vitest';
import { simulate } from '../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../src/verify/sim/driver/draw-plan.js';
import { TEST_SEED } from '../seed.js';
import { mixedChoices } from '../verify/sim/mixed-runs.js';

test('the campaign violates no invariant', async () => {
  const step = Number(process.env.REACH_STEP);
  let runs = 0;
  for (let seed = TEST_SEED; Date.now() < Number(process.env.REACH_END_MS); seed += step) {
    const choices = mixedChoices(seed);
    const { violation } = await simulate(drawPlan(seed, choices));
    expect.soft(violation, `seed ${seed} with ${JSON.stringify(choices)}`).toBeNull();
    runs += 1;
  }
  console.log(`${runs} runs`);
});
