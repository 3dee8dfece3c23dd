/**
 * Measures what a test suite pays: the time of `run -- true`, and that of a program which sends one command at a time to a
 * cluster that has just started. The rival is a new Redis with its default settings. All take turns in each round.
 *
 * `npm run benchmark -- test-suite [--before OTHER/bin/run.js] [--rounds 5] [-- COMMAND]`. `--before` adds another build. COMMAND
 * replaces `load/one-at-a-time.js`; it finds the server in REDIS_URL, and prints its time as the last line.
 */
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { redis } from '../../src/verify/bench/rivals/redis.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import { BenchmarkCluster, median, program, RUN, requireProgram, summary, timed } from './harness.js';

const ONE_AT_A_TIME = fileURLToPath(new URL('../../test/benchmarks/load/one-at-a-time.js', import.meta.url));

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: { before: { type: 'string' }, rounds: { type: 'string', default: '5' } },
});
const command = positionals.length > 0 ? positionals : [process.execPath, ONE_AT_A_TIME];
const builds = Object.entries({
  'this build': RUN,
  ...(values.before && { 'the other build': values.before }),
});

requireProgram('redis-server');
await compare([
  ['Redis', onRedis],
  ...builds.flatMap(([name, launcher]): Contender[] => [
    [`${name}, one node`, () => onCluster(launcher, '--nodes', '1')],
    [`${name}, three nodes`, () => onCluster(launcher, '--nodes', '3')],
  ]),
  ['this build, one node with --sync', () => onCluster(RUN, '--nodes', '1', '--sync')],
  ['this build, three nodes with --sync', () => onCluster(RUN, '--nodes', '3', '--sync')],
]);
await compare(
  builds.toReversed().map(([name, launcher]) => [`${name}, start and end`, () => startMs(launcher)]),
);

type Contender = readonly [name: string, measure: () => Promise<number>];

/** The ratios are those to the first contender. */
async function compare(contenders: readonly Contender[]): Promise<void> {
  const times = contenders.map((): number[] => []);
  for (let round = 0; round < Number(values.rounds); round += 1)
    for (const [at, [, measure]] of contenders.entries()) times[at]?.push(await measure());
  for (const [at, [name]] of contenders.entries()) {
    const own = times[at] ?? [];
    console.log(`${name}: ${summary(own, 'ms')}, ratio ${(median(own) / median(times[0] ?? [])).toFixed(2)}`);
  }
}

function onRedis(): Promise<number> {
  const options = { isSpread: false, signal: new AbortController().signal };
  return withRival('redis', redis([]), options, async (system) => {
    const port = (await system?.target())?.servers[0]?.port;
    const [file = '', ...words] = command;
    return printedTime(
      await program(file, words, { ...process.env, REDIS_URL: `redis://127.0.0.1:${port}` }),
    );
  });
}

async function onCluster(launcher: string, ...flags: string[]): Promise<number> {
  const words = ['run', ...flags, '--', ...command];
  return printedTime(await BenchmarkCluster.run((cluster) => cluster.conclave(...words), launcher));
}

function startMs(launcher: string): Promise<number> {
  return BenchmarkCluster.run((cluster) => timed(() => cluster.conclave('run', '--', 'true')), launcher);
}

function printedTime(output: string): number {
  return Number(output.trim().split('\n').at(-1));
}
