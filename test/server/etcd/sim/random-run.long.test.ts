/**
 * Many random runs of gateways. To repeat the run of seed 731:
 *
 *     TEST_SEED=731 npx vitest run etcd/sim/random-run.long -t 'seed 731$'
 */
import { expect, test } from 'vitest';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { randomRun } from './random-run.js';

const SEEDS = Array.from({ length: IS_CAMPAIGN ? 2000 : 50 }, (_, at) => TEST_SEED + at);

test.each(SEEDS)('gateways keep their promises under the faults of seed %i', async (seed) => {
  const { operations } = await randomRun(seed);
  expect(operations).toBeGreaterThan(0);
});
