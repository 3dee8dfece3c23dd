import { expect, test } from 'vitest';
import { IS_CAMPAIGN, TEST_SEED } from '../../../../seed.js';
import { failPower } from './power-failures.js';

const SEEDS = IS_CAMPAIGN ? 2000 : 30;

test(`after power failures in ${SEEDS} seeds, the replicas serve and have the same prefix of the writes`, async () => {
  const total = { lossy: 0, nearSnapshots: 0 };
  for (let seed = TEST_SEED; seed < TEST_SEED + SEEDS; seed += 1) {
    const { lossy, nearSnapshots } = await failPower(seed).catch((error) => {
      error.message = `seed ${seed}: ${error.message}`;
      throw error;
    });
    total.lossy += lossy;
    total.nearSnapshots += nearSnapshots;
  }
  // Otherwise the runs would show little.
  expect(total.lossy).toBeGreaterThan(SEEDS / 3);
  expect(total.nearSnapshots).toBeGreaterThan(SEEDS / 3);
}, 900_000);
