/**
 * Measures what applications need, on three nodes with 64 clients, beside one Redis with `appendfsync always`: writes to
 * collections, a script, BullMQ, and collections of 1,000,000 elements. Each line ends with its goal.
 *
 * `npm run benchmark -- applications [--scale 0.01]`. `--scale` shrinks all work, for a quick trial.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { redis } from '../../src/verify/bench/rivals/redis.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import { alternately, BenchmarkCluster, program, report, requireProgram } from './harness.js';
import {
  COLLECTION_TYPES,
  type CollectionType,
  fillCommands,
  sendCommands,
  writeCommands,
} from './load/collections.js';
import { longestPing } from './load/longest-ping.js';
import { commandsPerSecond, hasBullMq, jobsPerSecond } from './load/rates.js';
import { storedBytes } from './load/store-memory.js';

const { scale } = parseArgs({
  args: process.argv.slice(3),
  options: { scale: { type: 'string', default: '1' } },
}).values;
const scaled = (count: number): number => Math.ceil(count * Number(scale));

const REQUESTS = scaled(25_000);
const JOBS = scaled(5000);
const KEYS = 100_000;
const SMALL = 1000;
const LARGE = scaled(1_000_000);
const PLAIN = ['SET key:__rand_int__ value', 'GET key:__rand_int__'];
const SCRIPT = "local n = redis.call('INCR', KEYS[1]); redis.call('PEXPIRE', KEYS[1], 60000); return n";

/** The ports of the leader and of Redis. */
interface Servers {
  readonly cluster: BenchmarkCluster;
  readonly own: number;
  readonly rival: number;
}

for (const name of ['redis-server', 'redis-benchmark', 'redis-cli']) requireProgram(name);
const rivalOptions = { isSpread: false, signal: new AbortController().signal };
await withRival('redis', redis(), rivalOptions, async (system) => {
  const rival = (await system?.target())?.servers[0]?.port ?? 0;
  await BenchmarkCluster.run(async (cluster) => {
    await cluster.conclave('up', '--nodes', '3');
    const servers = { cluster, own: await cluster.leaderPort(), rival };
    await compareCommands(servers);
    await compareQueues(servers);
    for (const type of COLLECTION_TYPES) await measureLarge(servers, type);
  });
});

async function compareCommands({ own, rival }: Servers): Promise<void> {
  const compare = async (title: string, command: string, goal: string): Promise<void> => {
    const rates = await alternately(
      () => throughput(own, command),
      () => throughput(rival, command),
    );
    report(`${title}, conclave and Redis`, rates, 'op/s', goal);
    for (const port of [own, rival]) await call(port, 'DEL', 'growing');
  };
  for (const command of PLAIN) await compare(command.slice(0, 3), command, 'none');
  for (const { write } of COLLECTION_TYPES) await compare(write.split(' ')[0] ?? '', write, 'at least 0.4');
  await call(rival, 'SCRIPT', 'LOAD', SCRIPT);
  await compare(
    'script on a hot key',
    `EVALSHA ${await call(own, 'SCRIPT', 'LOAD', SCRIPT)} 1 hot`,
    'at least 0.3',
  );
}

async function compareQueues({ own, rival }: Servers): Promise<void> {
  if (!hasBullMq()) return;
  report(
    'BullMQ, conclave and Redis',
    [await jobsPerSecond(own, JOBS), await jobsPerSecond(rival, JOBS)],
    'jobs/s',
    'at least 0.3',
  );
}

async function measureLarge({ cluster, rival }: Servers, type: CollectionType): Promise<void> {
  const file = join(cluster.home.folder, 'commands');
  writeCommands(file, fillCommands(type, 'small', SMALL));
  await sendCommands(file, await cluster.leaderPort());
  writeCommands(file, fillCommands(type, 'large', LARGE));
  const own = await cluster.leaderPort();
  const { term } = await cluster.leader();
  const fillMs = await longestPingDuring(cluster, () => sendCommands(file, own));
  const rates = await alternately(
    () => throughput(own, type.change('large', LARGE), LARGE),
    () => throughput(own, type.change('small', SMALL), SMALL),
  );
  const snapshotMs = await longestPingDuring(cluster, () => cluster.conclave('snapshot'));
  const deleteMs = await longestPingDuring(cluster, async () => {
    await call(own, 'DEL', 'large', 'small');
    await cluster.conclave('wait', '--for', 'healthy');
  });
  const elections = (await cluster.leader()).term - term;
  report(`${type.name}, ${LARGE} and ${SMALL} elements`, rates, 'op/s', 'at least 0.5');
  console.log(
    `${type.name}, longest PING: filled ${fillMs} ms, saved ${snapshotMs} ms, deleted ${deleteMs} ms, ${elections} elections (goal: 100 ms, 0)`,
  );
  await sendCommands(file, rival);
  const rivalBytes = Number(await call(rival, 'MEMORY', 'USAGE', 'large', 'SAMPLES', '0'));
  await call(rival, 'DEL', 'large');
  const ownBytes = await storedBytes(fillCommands(type, 'large', LARGE));
  report(
    `${type.name}, memory of conclave and Redis`,
    [ownBytes / LARGE, rivalBytes / LARGE],
    'bytes each',
    'at most 1.5',
  );
}

/** Of any node, in milliseconds. */
async function longestPingDuring(cluster: BenchmarkCluster, work: () => Promise<unknown>): Promise<number> {
  let isDone = false;
  const pings = Promise.all(cluster.members.map((member) => longestPing(cluster, member, () => isDone)));
  await work().finally(() => {
    isDone = true;
  });
  return Math.round(Math.max(...(await pings)));
}

function throughput(port: number, command: string, keys = KEYS): Promise<number> {
  return commandsPerSecond(port, command, { requests: REQUESTS, keys });
}

async function call(port: number, ...command: string[]): Promise<string> {
  return (await program('redis-cli', ['-e', '-p', String(port), ...command])).trim();
}
