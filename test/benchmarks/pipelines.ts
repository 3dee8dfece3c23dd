/**
 * Compares the pipelines of this build with those of another, with shards and under Paxos, where a node has to keep the order of writes that
 * are decided independently. Both clusters have the same settings, run all the time, and take turns.
 *
 * `npm run benchmark -- pipelines OTHER/bin/run.js [--rounds 7] [--scale 0.1] [--only TEXT]`, where TEXT is part of a title. It needs
 * redis-benchmark.
 */
import { parseArgs } from 'node:util';
import { BenchmarkCluster, median, report, requireProgram } from './harness.js';
import { commandsPerSecond } from './load/rates.js';

const SET = `SET key:__rand_int__ ${'x'.repeat(64)}`;
const GET = 'GET key:__rand_int__';
const SHARED_FLAGS = ['--nodes', '3', '--sync', '--no-keep-connections', '--timeout', '60s'];
const CLUSTERS = [
  { name: 'shards', flags: ['--shards', '4', '--lease-reads', '--adaptive-heartbeat'], requests: 60_000 },
  { name: 'Paxos', flags: ['--engine', 'paxos'], requests: 16_000 },
];
/** The commands of a load run at the same time, each from clients of its own. */
const LOADS = [
  { name: 'SET', commands: [SET] },
  { name: 'GET', commands: [GET] },
  { name: 'SET beside GET', commands: [SET, GET] },
];
const WARM_UP_ROUNDS = 2;

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '7' },
    scale: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
  },
});
const [launcher] = positionals;
if (launcher === undefined) {
  console.error('Expected the bin/run.js of another build.');
  process.exit(2);
}
requireProgram('redis-benchmark');

for (const { flags, name, requests } of CLUSTERS) {
  const titleOf = (load: { readonly name: string }): string => `${name}, ${load.name}`;
  const loads = LOADS.filter((load) => titleOf(load).includes(values.only));
  const compare = async (own: BenchmarkCluster, other: BenchmarkCluster): Promise<void> => {
    for (const cluster of [own, other]) await cluster.conclave('up', ...SHARED_FLAGS, ...flags);
    for (const load of loads) {
      const ours: Run[] = [];
      const theirs: Run[] = [];
      while (ours.length < WARM_UP_ROUNDS + Number(values.rounds)) {
        ours.push(await run(own, load.commands, requests));
        theirs.push(await run(other, load.commands, requests));
      }
      const medians = (figure: keyof Run): [number, number] => [
        medianOf(ours, figure),
        medianOf(theirs, figure),
      ];
      report(titleOf(load), medians('rate'), 'op/s', 'at least 0.8');
      report('  processor time', medians('cpuMicroseconds'), 'µs', 'at most 1.25');
    }
  };
  if (loads.length > 0)
    await BenchmarkCluster.run((own) => BenchmarkCluster.run((other) => compare(own, other), launcher));
}

interface Run {
  /** Of all commands together, until the last has ended. */
  readonly rate: number;
  /** Of all nodes, for one command. */
  readonly cpuMicroseconds: number;
}

async function run(cluster: BenchmarkCluster, commands: readonly string[], total: number): Promise<Run> {
  const port = cluster.members[0]?.clientPort ?? 0;
  const requests = Math.ceil((total * Number(values.scale)) / commands.length);
  const options = { clients: 8, keys: 10_000, pipeline: 32, requests };
  const before = await cluster.cpuSeconds();
  const rates = await Promise.all(commands.map((command) => commandsPerSecond(port, command, options)));
  const cpuSeconds = (await cluster.cpuSeconds()) - before;
  return {
    rate: commands.length * Math.min(...rates),
    cpuMicroseconds: (1e6 * cpuSeconds) / (commands.length * requests),
  };
}

function medianOf(runs: readonly Run[], figure: keyof Run): number {
  return median(runs.slice(WARM_UP_ROUNDS).map((each) => each[figure]));
}
