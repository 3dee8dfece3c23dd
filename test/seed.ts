/** The seed of all random tests: a new one for each run, unless `TEST_SEED` repeats an earlier run. */
import { randomInt } from 'node:crypto';

export const TEST_SEED = Number(process.env.TEST_SEED || randomInt(2 ** 31));
