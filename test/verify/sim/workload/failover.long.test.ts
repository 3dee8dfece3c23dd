/** No request fails while a majority lives, and no write happens twice, in the simulator. */
import { expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';

it.each([
  ['Raft', {}],
  ['Raft with leases', { leaseReads: true, adaptiveHeartbeat: true }],
  ['shards', { sharding: { shards: 2, replicas: 3 } }],
] as const)('single failures fail no request under %s', async (_, choices) => {
  let runs = 0;
  for (let seed = TEST_SEED; runs < (IS_CAMPAIGN ? 50 : 1); seed += 1) {
    const plan = drawPlan(seed, { ...choices, workload: 'failover', nodeCount: 4, durationMs: 6000 });
    if (!plan.keepsMajority) continue;
    runs += 1;
    const { operations, violation } = await simulate(plan);
    expect(violation, `seed ${seed}`).toBeNull();
    expect(operations).toBeGreaterThan(0);
  }
});
