/**
 * Measures what a web application pays under `dev`, in a project that `init` has just made. Every measurement starts new processes, and all
 * contenders take turns in each round. The rival is a new Redis with its default settings.
 *
 * `npm run benchmark -- page-view [--before OTHER/bin/run.js] [--rounds 5] [--pause MS]`. `--before` compares only with another build, with the
 * file of its own `init`. `--pause` puts a time between two pages. The rows with slow syncs need Linux and cc.
 * `--heartbeat` compares only with a project that has turned the adaptive heartbeat off, and leaves Redis out.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../src/base/errors/user-error.js';
import { redis } from '../../src/verify/bench/rivals/redis.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import {
  BenchmarkCluster,
  FIXED_HEARTBEAT,
  median,
  program,
  RUN,
  report,
  requireProgram,
} from './harness.js';

const PAGE_VIEW = fileURLToPath(new URL('../../test/benchmarks/load/page-view.js', import.meta.url));
const SLOW_DISK = fileURLToPath(new URL('../../test/benchmarks/slow-disk.c', import.meta.url));
/** About what a sync takes on Apple's laptops. */
const SYNC_DELAY_MS = 18;

const REDIS = 'Redis';
const OWN = 'this build';
const OTHER = 'the other build';
const NO_LEASES = 'with --no-lease-reads';
const FIXED = `with ${FIXED_HEARTBEAT}`;
const UNSYNCED = 'with --no-sync';
const UNKEPT = 'with --no-keep-connections';
const ONE_NODE = 'with --nodes 1';
const SLOW = 'with slow syncs';
const SLOW_UNSYNCED = 'with slow syncs and --no-sync';

/** The microseconds for one command. */
type Times = Readonly<Record<'read' | 'write' | 'all', number>>;

const { values } = parseArgs({
  args: process.argv.slice(3),
  options: {
    before: { type: 'string' },
    heartbeat: { type: 'boolean' },
    rounds: { type: 'string', default: '5' },
    pause: { type: 'string', default: '0' },
  },
});

requireProgram('redis-server');
const folder = mkdtempSync(join(tmpdir(), 'conclave-benchmark-'));
try {
  printResults(await measure(await chooseContenders()));
} finally {
  rmSync(folder, { recursive: true, force: true });
}

async function chooseContenders(): Promise<Record<string, () => Promise<Times>>> {
  const { before, heartbeat } = values;
  const own = { [OWN]: () => underDev([]) };
  if (heartbeat) return { ...own, [FIXED]: () => underDev([FIXED_HEARTBEAT]) };
  const others = before === undefined ? await otherSettings() : { [OTHER]: () => underDev([], {}, before) };
  return { [REDIS]: onRedis, ...own, ...others };
}

async function otherSettings(): Promise<Record<string, () => Promise<Times>>> {
  const slowDisk = await buildSlowDisk();
  return {
    [NO_LEASES]: () => underDev(['--no-lease-reads']),
    [UNSYNCED]: () => underDev(['--no-sync']),
    [UNKEPT]: () => underDev(['--no-keep-connections']),
    [ONE_NODE]: () => underDev(['--nodes', '1']),
    ...(slowDisk !== null && {
      [SLOW]: () => underDev([], slowDisk),
      [SLOW_UNSYNCED]: () => underDev(['--no-sync'], slowDisk),
    }),
  };
}

/** The variables that slow the syncs of a program; null where that is impossible. */
async function buildSlowDisk(): Promise<NodeJS.ProcessEnv | null> {
  const library = join(folder, 'slow-disk.so');
  try {
    if (process.platform !== 'linux') throw new Error('this is not Linux');
    await program('cc', [
      '-shared',
      '-fPIC',
      `-DDELAY_MS=${SYNC_DELAY_MS}`,
      '-o',
      library,
      SLOW_DISK,
      '-ldl',
    ]);
    return { LD_PRELOAD: library };
  } catch (error) {
    console.log(`Skipped "${SLOW}" and "${SLOW_UNSYNCED}", which need Linux and cc: ${errorMessage(error)}`);
    return null;
  }
}

async function measure(contenders: Record<string, () => Promise<Times>>): Promise<Map<string, Times>> {
  const runs = Object.entries(contenders).map(([name, run]) => ({ name, run, times: [] as Times[] }));
  for (let round = 0; round < Number(values.rounds); round += 1)
    for (const { run, times } of runs) times.push(await run());
  return new Map(
    runs.map(({ name, times }) => {
      const middle = (kind: keyof Times): number => median(times.map((one) => one[kind]));
      return [name, { read: middle('read'), write: middle('write'), all: middle('all') }];
    }),
  );
}

function printResults(medians: ReadonlyMap<string, Times>): void {
  console.log(`Microseconds for a command, as the median of ${values.rounds}:`);
  for (const [name, { all, read, write }] of medians) {
    const baseline = medians.get(REDIS);
    const ratio = baseline ? `, ratio to Redis ${(all / baseline.all).toFixed(1)}` : '';
    console.log(`${name}: read ${read.toFixed(0)}, write ${write.toFixed(0)}, all ${all.toFixed(0)}${ratio}`);
  }
  const compare = (kind: keyof Times, one: string, other: string, goal: string): void => {
    const [first, second] = [medians.get(one), medians.get(other)];
    if (first && second) report(`${kind}, ${one} and ${other}`, [first[kind], second[kind]], 'µs', goal);
  };
  compare('all', OWN, OTHER, 'at most 1.1');
  compare('all', OWN, FIXED, 'at most 1.1');
  compare('read', OWN, ONE_NODE, 'at most 1.15');
  compare('read', OWN, NO_LEASES, 'at most 0.67');
  compare('all', OWN, UNKEPT, 'at most 1.5');
  compare('all', SLOW_UNSYNCED, UNSYNCED, 'at most 1.2');
  if ((medians.get(SLOW)?.write ?? Number.POSITIVE_INFINITY) < 1000 * SYNC_DELAY_MS)
    throw new Error(
      'The library has not slowed the syncs of the nodes, so the rows with slow syncs are wrong.',
    );
}

function onRedis(): Promise<Times> {
  const options = { isSpread: false, signal: new AbortController().signal };
  return withRival('redis', redis([]), options, async (system) => {
    const port = (await system?.target())?.servers[0]?.port;
    const environment = { ...process.env, REDIS_URL: `redis://127.0.0.1:${port}` };
    return JSON.parse(await program(process.execPath, [PAGE_VIEW, values.pause], environment));
  });
}

function underDev(
  flags: readonly string[],
  variables: NodeJS.ProcessEnv = {},
  launcher = RUN,
): Promise<Times> {
  return BenchmarkCluster.run(async ({ home, launcher }) => {
    const project = join(home.folder, 'shop');
    mkdirSync(project);
    const environment = { ...process.env, ...variables, CONCLAVE_HOME: home.folder };
    const conclave = (...words: string[]): Promise<string> =>
      program(process.execPath, [launcher, ...words], environment, project);
    await conclave('init');
    return JSON.parse(await conclave('dev', ...flags, '--', process.execPath, PAGE_VIEW, values.pause));
  }, launcher);
}
