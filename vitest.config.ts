import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { LongestFirst } from './test/longest-first.js';
import { NATIVE_SOURCES, nativeSources } from './test/native-sources.js';

/**
 * Shared by all projects, so that they run in parallel. Limited by the number of available ports. One more
 * than there are processors, because tests of clusters spend much time waiting for timeouts.
 */
const MAX_WORKERS = Math.min(availableParallelism() + 1, 16);

/** A busy machine makes everything slower, so all timeouts are long. */
const COMMON = {
  // Loading the product again for each file would take longer than many tests.
  isolate: false,
  server: { deps: { external: [NATIVE_SOURCES] } },
  setupFiles: ['test/setup.ts'],
  expect: { poll: { timeout: 30_000, interval: 20 } },
  testTimeout: 180_000,
  hookTimeout: 120_000,
};

/**
 * Tests that are slow by nature: most of those with real processes or terminals, every command combined with every kind of
 * failure, large data, long runs of random faults, and third-party test suites.
 */
const LONG = 'test/**/*.long.test.ts';

/** Long tests that repeat one trial many times, or in many set-ups. Together they would take CI past 40 minutes, so it runs them on request. */
const CAMPAIGNS = [
  'test/commands/move.long.test.ts',
  'test/commands/torture-shards.long.test.ts',
  'test/process/operations/every-step.long.test.ts',
  'test/process/kill-rounds*.long.test.ts',
  'test/process/redis-suite.long.test.ts',
  'test/protocols/paxos/member-chaos.long.test.ts',
  'test/server/etcd/faults.long.test.ts',
  'test/server/etcd/topology.long.test.ts',
  'test/verify/torture/bugs/planted-bugs.long.test.ts',
];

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

/** All others, and an example that is a test itself. */
const SHORT = ['test/**/*.test.ts', 'examples/**/*.test.js'];

/**
 * `npm test` runs `short`, and `npm run test:long` runs the others. Tests start real nodes and commands, so all
 * need `npm run build` first.
 */
export default defineConfig({
  test: {
    maxWorkers: MAX_WORKERS,
    sequence: { sequencer: LongestFirst },
    // Covers only this process, not the nodes and commands that tests start.
    coverage: { include: ['src/**'], reporter: ['text-summary', 'html'] },
    projects: [
      { plugins, test: { ...COMMON, name: 'short', include: SHORT, exclude: [LONG, INSTALLED] } },
      {
        plugins,
        test: { ...COMMON, name: 'long', include: [LONG], exclude: [...ALONE, INSTALLED, ...CAMPAIGNS] },
      },
      { plugins, test: { ...COMMON, name: 'campaigns', include: CAMPAIGNS } },
      {
        plugins,
        test: {
          ...COMMON,
          name: 'alone',
          include: ALONE,
          fileParallelism: false,
          sequence: { groupOrder: 1 },
        },
      },
    ],
  },
});
