/** Runs a campaign under Vitest's coverage on all cores, and prints the share of each module's branches that it has reached. */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { startVitest } from 'vitest/node';
import { formatDuration, parseDuration } from '../../src/base/text/duration.js';
import { formatTable } from '../../src/base/text/table.js';
import { compileSources } from '../native-sources.js';

const MODULES = [
  'protocols/raft',
  'protocols/paxos',
  'server/replica/engines/raft',
  'server/replica/engines/shards',
  'server/replica/engines/paxos',
  'server/redis/connections',
  'server/wal',
  'server/peers',
  'server/past',
  'door/admission',
  'door/handover',
  'cluster/endpoint',
  'cluster/client',
];
/** These only wrap real sockets, files or processes, for which the simulator has its own. */
const REAL = [
  'cluster/endpoint/process/**',
  'server/past/process/**',
  'server/wal/{clock,examine-data,newer-data}.js',
  'server/wal/wipe-last-batch.js',
  'server/wal/files/{boot-id,counted-syncs,folder-lock,node-file-system,node-machine-disk}.js',
];
/** Under Vitest's own loader, the simulator would be several times slower. */
const COMPILED = 'dist/modules';
const REPORTS = 'coverage/reach';

interface Count {
  readonly covered: number;
  readonly total: number;
}

const durationMs = parseDuration(process.argv[2] ?? '10m');
const firstSeed = Number(process.env.TEST_SEED || randomInt(2 ** 31));
const processes = availableParallelism();
console.log(
  `Simulating for ${formatDuration(durationMs)} in ${processes} processes, with TEST_SEED=${firstSeed}.`,
);

await compileSources(['test/reach/campaign.ts']);
const env = { REACH_STEP: String(processes), REACH_END_MS: String(Date.now() + durationMs) };
const vitest = await startVitest('test', [], {
  config: false,
  watch: false,
  maxWorkers: processes,
  projects: Array.from({ length: processes }, (_, at) => ({
    test: {
      name: `process ${at + 1}`,
      include: [`${COMPILED}/test/reach/campaign.js`],
      experimental: { viteModuleRunner: false, nodeLoader: false },
      env: { ...env, TEST_SEED: String(firstSeed + at) },
      testTimeout: 0,
    },
  })),
  coverage: {
    enabled: true,
    include: MODULES.map((name) => `${COMPILED}/src/${name}/**/*.js`),
    exclude: REAL.map((name) => `${COMPILED}/src/${name}`),
    reporter: ['json-summary', 'json', 'html'],
    reportsDirectory: REPORTS,
    reportOnFailure: true,
  },
});
await vitest.close();

const summary: Record<string, { readonly branches: Count; readonly functions: Count }> = JSON.parse(
  readFileSync(`${REPORTS}/coverage-summary.json`, 'utf8'),
);
const files = Object.entries(summary).map(([path, counts]) => ({ path: relative('src', path), ...counts }));
const rows = MODULES.map((name) => {
  const own = files.filter(({ path }) => path.startsWith(`${name}/`));
  const sum = (field: keyof Count): number => own.reduce((count, { branches }) => count + branches[field], 0);
  return [name, `${Math.floor((100 * sum('covered')) / sum('total'))} %`, String(sum('total'))];
});
const neverRun = files.filter(({ functions }) => functions.total > 0 && functions.covered === 0);
console.log(
  formatTable(
    [{ title: 'MODULE' }, { title: 'REACHED', alignRight: true }, { title: 'BRANCHES', alignRight: true }],
    rows,
  ),
);
console.log(`Files that never ran:${neverRun.map(({ path }) => `\n  ${path}`).join('') || ' none'}`);
console.log(`\nEach branch is in ${REPORTS}/index.html.`);
