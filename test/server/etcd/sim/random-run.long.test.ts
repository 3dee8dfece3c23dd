/** Many random runs of gateways. To repeat one, give its seed as TEST_SEED, and choose its test with -t. */
import { expect, test } from 'vitest';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { randomRun } from './random-run.js';

const SEEDS = Array.from({ length: IS_CAMPAIGN ? 2000 : 50 }, (_, at) => TEST_SEED + at);

test.each(SEEDS)('gateways keep their promises under the faults of seed %i', async (seed) => {
  const { operations } = await randomRun(seed);
  expect(operations).toBeGreaterThan(0);
});
