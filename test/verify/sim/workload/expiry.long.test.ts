/** Hash fields that expire, in the simulator. */
import { expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';

it.each([
  ['Raft', {}],
  ['Raft with leases', { leaseReads: true }],
  ['shards', { sharding: { shards: 2, replicas: 3 } }],
  ['Paxos', { engine: 'paxos' }],
] as const)('fields expire on time under %s', async (_, choices) => {
  const seen = new Set<unknown>();
  for (let seed = TEST_SEED; seed < TEST_SEED + (IS_CAMPAIGN ? 50 : 2); seed += 1) {
    const plan = drawPlan(seed, { ...choices, workload: 'expiry', nodeCount: 3, durationMs: 5000 });
    const { violation } = await simulate(plan, {
      onStep: (step) => {
        if (step.type === 'completed' && step.client.startsWith('x') && Array.isArray(step.reply))
          seen.add(step.reply[0]);
      },
    });
    expect(violation, `seed ${seed}`).toBeNull();
  }
  expect([...seen]).toEqual(expect.arrayContaining(['v', null]));
});
