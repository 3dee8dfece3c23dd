import { randomInt } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { CAMPAIGNS_ONLY } from './test/campaigns.js';
import { LongestFirst } from './test/longest-first.js';
import { NATIVE_SOURCES, nativeSources } from './test/native-sources.js';
import { RunReporter } from './test/run-reporter.js';
import { IS_CAMPAIGN, TEST_SEED } from './test/seed.js';

const SEED = IS_CAMPAIGN && !process.env.TEST_SEED ? randomInt(2 ** 31) : TEST_SEED;

/**
 * Shared by all projects, so that they run in parallel. Limited by the number of available ports. One more
 * than there are processors, because tests of clusters spend much time waiting for timeouts.
 */
const MAX_WORKERS = Math.min(availableParallelism() + 1, 16);

/** A busy machine makes everything slower, so all timeouts are long. */
const COMMON = {
  // Loading the product again for each file would take longer than many tests.
  isolate: false,
  env: { TEST_SEED: String(SEED) },
  server: { deps: { external: [NATIVE_SOURCES] } },
  setupFiles: ['test/setup.ts'],
  expect: { poll: { timeout: 30_000, interval: 20 } },
  testTimeout: 180_000,
  hookTimeout: 120_000,
};

/**
 * Tests that are slow by nature: most of those with real processes or terminals, every command combined with every kind of
 * failure, large data, long runs of random faults, and third-party test suites. One example is such a test itself.
 */
const LONG = ['test/**/*.long.test.ts', 'examples/**/*.test.js'];

/** The campaigns also repeat every test that depends on the seed, itself or through one of these helpers. */
const SEEDED_IMPORT = /from '(fast-check|.*\/(seed|kill-in-rounds|member-chaos|plans-with|random-runs)\.js)'/;

function seededTests(): string[] {
  return readdirSync('test', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts') && !file.includes('node_modules'))
    .map((file) => `test/${file}`)
    .filter((file) => SEEDED_IMPORT.test(readFileSync(file, 'utf8')));
}

/** The other projects leave these out, so that each file belongs to one project. */
const CAMPAIGNS = [...CAMPAIGNS_ONLY, ...(IS_CAMPAIGN ? seededTests() : [])];

/**
 * The size of batches, and whether heartbeats are on time, depend on the processor time that nodes get. So these long tests run
 * after the others, one at a time.
 */
const ALONE = [
  'test/process/full-load.long.test.ts',
  'test/process/scripts.long.test.ts',
  'test/process/write-costs.long.test.ts',
];

/** Coverage and watch mode follow the source files themselves. */
const plugins =
  process.argv.includes('run') && !process.argv.includes('--coverage') ? [await nativeSources()] : [];

/** Some tests and examples install packages, which bring tests of their own. */
const INSTALLED = '**/node_modules/**';

/** All others. */
const SHORT = ['test/**/*.test.ts'];

/**
 * A short test is over before optimized code pays off, and V8 spends much less time on that code without inlining. It also collects
 * garbage less often with a larger young generation, and its helper threads would find no free core.
 * The long tests, and all nodes and commands that tests start, run as they do for users.
 */
const SHORT_FLAGS = [
  '--no-turbo-inlining',
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--single-threaded-gc',
  // Nodes do the same, because they use `node:ffi`.
  '--disable-warning=ExperimentalWarning',
];

/**
 * `npm test` runs `short`, `npm run test:long` runs `long` and `alone`, and `npm run test:campaigns` the rest. Tests start real
 * nodes and commands, so all need `npm run build` first.
 */
export default defineConfig({
  test: {
    globalSetup: ['test/global-setup.ts'],
    maxWorkers: MAX_WORKERS,
    reporters: ['default', new RunReporter(`${IS_CAMPAIGN ? 'TEST_CAMPAIGN=1 ' : ''}TEST_SEED=${SEED}`)],
    sequence: { sequencer: LongestFirst },
    // Covers only this process, not the nodes and commands that tests start.
    coverage: { include: ['src/**'], reporter: ['text-summary', 'html'] },
    projects: [
      {
        plugins,
        test: {
          ...COMMON,
          name: 'short',
          execArgv: SHORT_FLAGS,
          include: SHORT,
          exclude: [...LONG, INSTALLED, ...CAMPAIGNS],
        },
      },
      {
        plugins,
        test: { ...COMMON, name: 'long', include: LONG, exclude: [...ALONE, INSTALLED, ...CAMPAIGNS] },
      },
      { plugins, test: { ...COMMON, name: 'campaigns', include: CAMPAIGNS } },
      {
        plugins,
        test: {
          ...COMMON,
          name: 'alone',
          include: ALONE,
          exclude: CAMPAIGNS,
          fileParallelism: false,
          sequence: { groupOrder: 1 },
        },
      },
    ],
  },
});
