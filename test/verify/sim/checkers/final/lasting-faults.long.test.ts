/** A cluster whose messages or disks stay slow replaces its leaders. */
import { expect, it } from 'vitest';
import { simulate } from '../../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan, PlanChoices } from '../../../../../src/verify/sim/plan.js';
import { IS_CAMPAIGN } from '../../../../seed.js';

const CLUSTERS: Readonly<Record<string, PlanChoices>> = {
  '3 nodes': { nodeCount: 3 },
  '5 nodes': { nodeCount: 5 },
  '4 nodes with shards': { nodeCount: 4, sharding: { shards: 3, replicas: 3 } },
};
const FAULTS = [
  { delayMs: 350, diskMs: 0 },
  { delayMs: 1_400, diskMs: 0 },
  { delayMs: 0, diskMs: 400 },
  { delayMs: 350, diskMs: 1_000 },
];
const SEEDS = IS_CAMPAIGN ? [1, 2] : [1];
/** As on real nodes. */
const TIMING = { tickMs: 10, heartbeatTicks: 5, electionTimeoutTicks: 30, requestTimeoutMs: 3_000 };

it.for(Object.keys(CLUSTERS))('%s elect new leaders under faults that last', async (name) => {
  for (const lasting of FAULTS) {
    for (const seed of SEEDS) {
      const drawn = drawPlan(seed, { ...CLUSTERS[name], faults: [], durationMs: 1_000, workload: 'strings' });
      const plan: Plan = { ...drawn, ...TIMING, snapshotLogBytes: 1_000_000, lasting };
      expect((await simulate(plan)).violation, `seed ${seed}, ${JSON.stringify(lasting)}`).toBeNull();
    }
  }
});
