/**
 * Compares the rates of this build with those of 39aee077, the release that was fastest before the features grew. Small losses add up
 * unnoticed if each change is only compared with the one before it. Two clusters of three nodes that sync run all the time, and take turns.
 *
 * `npm run benchmark -- fastest-release [OTHER/bin/run.js] [--rounds 9] [--only TEXT]`, where TEXT is part of a title. It needs
 * redis-benchmark. Without another build, it also needs the Git history.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildRelease } from '../compatibility/build-release.js';
import { BenchmarkCluster, median, report, requireProgram } from './harness.js';
import { commandsPerSecond } from './load/rates.js';

const RELEASE = '39aee077';
const KEYS = 100_000;
const VALUE = 'x'.repeat(256);
const SET = `SET key:__rand_int__ ${VALUE}`;
/** Node.js goes on optimizing the code of a load for about this many runs. */
const WARM_UP_ROUNDS = 3;
/** Each run takes about two seconds. The first load writes nearly all keys. */
const LOADS = [
  { title: 'SET in pipelines of 16', command: SET, pipeline: 16, requests: 80_000, goal: 1.05 },
  { title: 'SET from 64 clients', command: SET, requests: 20_000, goal: 1.05 },
  { title: 'SET from one client', command: SET, clients: 1, requests: 1500, goal: 1.05 },
  { title: 'GET from 64 clients', command: 'GET key:__rand_int__', requests: 40_000, goal: 1.05 },
  {
    title: 'HSET from 64 clients',
    command: `HSET myhash element:__rand_int__ ${VALUE}`,
    requests: 15_000,
    goal: 1.2,
  },
];

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '9' }, only: { type: 'string', default: '' } },
});

for (const name of ['redis-benchmark', 'redis-cli']) requireProgram(name);
if (positionals.length === 0) console.log(`The other build is ${RELEASE}. It is built first if need be.`);
const launcher = positionals[0] ?? join(await buildRelease(RELEASE), 'bin/run.js');
await BenchmarkCluster.run((own) => BenchmarkCluster.run((other) => compareAll(own, other), launcher));

interface Run {
  readonly rate: number;
  /** Of all nodes, for one command. */
  readonly cpuMicroseconds: number;
}

async function compareAll(own: BenchmarkCluster, other: BenchmarkCluster): Promise<void> {
  for (const cluster of [own, other]) await cluster.conclave('up', '--nodes', '3');
  for (const load of LOADS.filter(({ title }) => title.includes(values.only))) {
    const ours: Run[] = [];
    const theirs: Run[] = [];
    while (ours.length < WARM_UP_ROUNDS + Number(values.rounds)) {
      ours.push(await run(own, load));
      theirs.push(await run(other, load));
    }
    const medians = (figure: keyof Run): [number, number] => [
      medianOf(ours, figure),
      medianOf(theirs, figure),
    ];
    report(load.title, medians('rate'), 'op/s', `at least ${load.goal}`);
    report('  processor time', medians('cpuMicroseconds'), 'µs', 'at most 1');
  }
}

async function run(cluster: BenchmarkCluster, load: (typeof LOADS)[number]): Promise<Run> {
  const port = await cluster.leaderPort();
  const before = await cluster.cpuSeconds();
  const rate = await commandsPerSecond(port, load.command, { keys: KEYS, ...load });
  return { rate, cpuMicroseconds: (1e6 * ((await cluster.cpuSeconds()) - before)) / load.requests };
}

function medianOf(runs: readonly Run[], figure: keyof Run): number {
  return median(runs.slice(WARM_UP_ROUNDS).map((each) => each[figure]));
}
