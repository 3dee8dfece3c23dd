/**
 * Compares this build with another one, on clusters of three nodes that sync: rates with 64 clients, memory, failover and the processor
 * time of idle nodes. Both clusters run all the time, and take turns in each round.
 *
 * `npm run benchmark -- builds OTHER/bin/run.js [--rounds 5] [--only TEXT]`, where TEXT is part of a title. It needs redis-benchmark.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { alternately, BenchmarkCluster, program, report, requireProgram } from './harness.js';
import { endpointGapMs, failoverMs } from './load/failover-time.js';
import { commandsPerSecond, hasBullMq, jobsPerSecond } from './load/rates.js';

const SET = `SET key:__rand_int__ ${'x'.repeat(256)}`;
const KEYS = 100_000;
const IDLE_MS = 5000;

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '5' }, only: { type: 'string', default: '' } },
});
if (positionals.length !== 1) {
  console.error('Usage: npm run benchmark -- builds OTHER/bin/run.js [--rounds 5] [--only TEXT]');
  process.exit(2);
}

for (const name of ['redis-benchmark', 'redis-cli']) requireProgram(name);
await BenchmarkCluster.run((own) => BenchmarkCluster.run((other) => compareAll(own, other), positionals[0]));

type Measure = (cluster: BenchmarkCluster) => Promise<number>;

async function compareAll(own: BenchmarkCluster, other: BenchmarkCluster): Promise<void> {
  const compare = async (
    title: string,
    unit: string,
    goal: string,
    measure: Measure,
    rounds = Number(values.rounds),
  ) =>
    title.includes(values.only) &&
    report(
      `${title}, this build and the other`,
      await alternately(
        () => measure(own),
        () => measure(other),
        rounds,
      ),
      unit,
      goal,
    );
  const rate =
    (command: string, requests: number, pipeline = 1): Measure =>
    async (cluster) =>
      commandsPerSecond(await cluster.leaderPort(), command, { keys: KEYS, pipeline, requests });
  for (const cluster of [own, other]) await cluster.conclave('up', '--nodes', '3', '--endpoint');
  await compare('failover', 'ms', 'at most 1', (cluster) => failoverMs(cluster, 0));
  for (const fault of ['kill', 'pause'] as const)
    await compare(`failover through the endpoint after a ${fault}`, 'ms', 'at most 1', (cluster) =>
      endpointGapMs(cluster, fault),
    );
  await compare('SET in pipelines of 16', 'op/s', 'at least 1', rate(SET, 150_000, 16));
  await compare('SET', 'op/s', 'at least 1', rate(SET, 20_000));
  await compare('GET', 'op/s', 'at least 1', rate('GET key:__rand_int__', 40_000));
  if (hasBullMq())
    await compare('BullMQ', 'jobs/s', 'at least 1', async (cluster) =>
      jobsPerSecond(await cluster.leaderPort(), 1500),
    );
  await compare('processor time when idle', 'ms/s', 'at most 1', idleCpu, 1);
  await compare(
    'memory of all nodes',
    'MB',
    'at most 1',
    async (cluster) => (await total(cluster, 'used_memory_rss')) / 2 ** 20,
    1,
  );
}

async function idleCpu(cluster: BenchmarkCluster): Promise<number> {
  const cpuSeconds = async (): Promise<number> =>
    (await total(cluster, 'used_cpu_user')) + (await total(cluster, 'used_cpu_sys'));
  await sleep(IDLE_MS);
  const before = await cpuSeconds();
  await sleep(IDLE_MS);
  return (1e6 * ((await cpuSeconds()) - before)) / IDLE_MS;
}

/** The sum of a field of INFO over all nodes. */
async function total(cluster: BenchmarkCluster, field: string): Promise<number> {
  let sum = 0;
  for (const { clientPort } of cluster.members) {
    const info = await program('redis-cli', ['-p', String(clientPort), 'INFO', 'cpu', 'memory']);
    sum += Number(new RegExp(`^${field}:([\\d.]+)`, 'm').exec(info)?.[1]);
  }
  return sum;
}
