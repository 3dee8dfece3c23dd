/**
 * Measures an application's occasional large operations under `run --project`, in a project that `init` has just made. The rival is a Redis
 * with its default settings. Both start anew in each round.
 *
 * `npm run benchmark -- large-operations [--count 20000] [--rounds 3]`.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { redis } from '../../src/verify/bench/rivals/redis.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import { BenchmarkCluster, median, program, report, requireProgram } from './harness.js';
import { hasBullMq } from './load/rates.js';

const OPERATIONS = fileURLToPath(
  new URL('../../test/applications/programs/large-operations.js', import.meta.url),
);

/** Milliseconds by operation. */
type Times = Readonly<Record<string, number>>;

const { count, rounds } = parseArgs({
  args: process.argv.slice(3),
  options: { count: { type: 'string', default: '20000' }, rounds: { type: 'string', default: '3' } },
}).values;

requireProgram('redis-server');
if (hasBullMq()) await compare();

async function compare(): Promise<void> {
  const own: Times[] = [];
  const rival: Times[] = [];
  for (let round = 0; round < Number(rounds); round += 1) {
    own.push(await inProject());
    rival.push(await onRedis());
  }
  for (const title of Object.keys(own[0] ?? {})) {
    const middle = (runs: readonly Times[]): number => median(runs.map((times) => times[title] as number));
    report(`${title}, conclave and Redis`, [middle(own), middle(rival)], 'ms', 'at most 6');
  }
}

function inProject(): Promise<Times> {
  return BenchmarkCluster.run(async ({ home, launcher }) => {
    const project = join(home.folder, 'shop');
    mkdirSync(project);
    const environment = { ...process.env, CONCLAVE_HOME: home.folder };
    const conclave = (...words: string[]): Promise<string> =>
      program(process.execPath, [launcher, ...words], environment, project);
    await conclave('init');
    return JSON.parse(await conclave('run', '--project', '--', process.execPath, OPERATIONS, count));
  });
}

function onRedis(): Promise<Times> {
  const options = { isSpread: false, signal: new AbortController().signal };
  return withRival('redis', redis([]), options, async (system) => {
    const port = (await system?.target())?.servers[0]?.port;
    const environment = { ...process.env, REDIS_URL: `redis://127.0.0.1:${port}` };
    return JSON.parse(await program(process.execPath, [OPERATIONS, count], environment));
  });
}
