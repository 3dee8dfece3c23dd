/**
 * Compares this build with another one, on clusters of three nodes that sync: rates, memory, failover, the processor
 * time of idle nodes, and `down`. Both clusters run all the time, and take turns in each round.
 *
 * `npm run benchmark -- builds OTHER/bin/run.js [--rounds 5] [--only TEXT]`, where TEXT is part of a title. It needs redis-benchmark.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { alternately, BenchmarkCluster, report, requireProgram, timed } from './harness.js';
import { endpointGapMs, failoverMs } from './load/failover-time.js';
import { commandsPerSecond, hasBullMq, jobsPerSecond } from './load/rates.js';

const SET = `SET key:__rand_int__ ${'x'.repeat(256)}`;
const KEYS = 100_000;
const IDLE_MS = 5000;
const WRITE_LOADS = {
  'in pipelines of 16': { pipeline: 16, requests: 100_000 },
  'from 64 clients': { requests: 20_000 },
  'from one client': { clients: 1, requests: 2000 },
};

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
    (command: string, requests: number): Measure =>
    async (cluster) =>
      commandsPerSecond(await cluster.leaderPort(), command, { keys: KEYS, requests });
  for (const cluster of [own, other]) await cluster.conclave('up', '--nodes', '3', '--endpoint');
  await compare('failover', 'ms', 'at most 1', (cluster) => failoverMs(cluster, 0));
  for (const fault of ['kill', 'pause'] as const)
    await compare(`failover through the endpoint after a ${fault}`, 'ms', 'at most 1', (cluster) =>
      endpointGapMs(cluster, fault),
    );
  for (const place of ['the leader', 'a follower']) {
    for (const [title, load] of Object.entries(WRITE_LOADS))
      await compare(`SET ${title} at ${place}`, 'op/s', 'at least 0.97', async (cluster) => {
        const leaderPort = await cluster.leaderPort();
        const ports = cluster.members.map(({ clientPort }) => clientPort);
        const port = ports.find((each) => (each === leaderPort) === (place === 'the leader'));
        return commandsPerSecond(port ?? leaderPort, SET, { keys: KEYS, ...load });
      });
  }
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
    async (cluster) => (await cluster.total('used_memory_rss')) / 2 ** 20,
    1,
  );
  await compare('down of an idle cluster', 'ms', 'at most 1.1', downMs);
}

async function downMs(cluster: BenchmarkCluster): Promise<number> {
  await cluster.conclave('down', '--wipe', '--yes');
  await cluster.conclave('up', '--nodes', '3', '--endpoint');
  await sleep(1000);
  return timed(() => cluster.conclave('down'));
}

async function idleCpu(cluster: BenchmarkCluster): Promise<number> {
  await sleep(IDLE_MS);
  const before = await cluster.cpuSeconds();
  await sleep(IDLE_MS);
  return (1e6 * ((await cluster.cpuSeconds()) - before)) / IDLE_MS;
}
