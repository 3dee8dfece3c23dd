/** The seed of all random tests. It is fixed, so that a commit has one verdict; `npm run test:campaigns` sets a fresh one. */
export const TEST_SEED = Number(process.env.TEST_SEED || 1);

/** In a campaign, tests that repeat a trial do so many more times. */
export const IS_CAMPAIGN = process.env.TEST_CAMPAIGN === '1';
