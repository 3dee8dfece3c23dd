/**
 * What large collections cost on etcd, on local clusters of three nodes that sync. It needs etcd, redis-benchmark and BullMQ.
 *
 * `npm run benchmark -- etcd-collections [SECTION...] [--other OTHER/bin/run.js] [--type TYPE] [--rounds 3] [--scale 1]`
 *
 * - `bytes`: the keys and values that one member stores for a small write.
 * - `time`: small writes and reads at two sizes, from one gateway and from two in turn.
 * - `queue`: an aged BullMQ queue against a new one and against Raft, and the bytes per job.
 * - `rates`: SET on etcd and HSET under Raft, against the other build.
 * - `first`: a new gateway's first command on a million elements, of a hash unless `--type` is given.
 *
 * `--scale` multiplies all sizes and counts.
 */
import { once } from 'node:events';
import { get } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { alternately, BenchmarkCluster, median, RUN, report, requireProgram, timed } from './harness.js';
import { COLLECTION_TYPES, type CollectionType, element, fillCommands } from './load/collections.js';
import { commandsPerSecond, hasBullMq, keptJobsPerSecond } from './load/rates.js';

type Command = readonly (string | number)[];

interface Running {
  readonly cluster: BenchmarkCluster;
  /** Of the leader, so that rivals have equally long ways. */
  readonly port: number;
  readonly redis: Redis;
  readonly second: Redis;
}

interface SmallCommands {
  /** The write of each step changes something, and the size stays about the same. */
  write(key: string, size: number, step: number): Command;
  read(key: string, position: number): Command;
}

const WORDS_PER_TRANSACTION = 10_000;
const scattered = (step: number, size: number): number => (step * 7919) % size;
const SMALL: Readonly<Record<string, SmallCommands>> = {
  hash: {
    write: (key, size, step) => ['HSET', key, element(scattered(step, size)), step],
    read: (key, position) => ['HGET', key, element(position)],
  },
  list: {
    write: (key) => ['RPOPLPUSH', key, key],
    read: (key, position) => ['LINDEX', key, position],
  },
  set: {
    write: (key, size, step) => [
      step % 2 === 0 ? 'SREM' : 'SADD',
      key,
      element(Math.floor(step / 2) + (step % 2) * size),
    ],
    read: (key, position) => ['SISMEMBER', key, element(position)],
  },
  zset: {
    write: (key, size, step) => ['ZINCRBY', key, 1000, element(scattered(step, size))],
    read: (key, position) => ['ZSCORE', key, element(position)],
  },
  stream: {
    write: (key, size, step) => ['XADD', key, 'MAXLEN', size, '*', 'field', element(step)],
    read: (key) => ['XREVRANGE', key, '+', '-', 'COUNT', 1],
  },
};
const SECTIONS = { bytes, time, queue, rates, first };

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    other: { type: 'string' },
    type: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    scale: { type: 'string', default: '1' },
  },
});
const rounds = Number(values.rounds);
const scaled = (count: number): number => Math.ceil(count * Number(values.scale));
const types = COLLECTION_TYPES.filter(({ name }) => name === (values.type ?? name));
if (types.length === 0 || positionals.some((name) => !(name in SECTIONS))) {
  console.error(
    `The sections are ${Object.keys(SECTIONS).join(', ')}. The types are ${Object.keys(SMALL).join(', ')}.`,
  );
  process.exit(2);
}
requireProgram('etcd');
requireProgram('redis-benchmark');
for (const [name, section] of Object.entries(SECTIONS)) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;
  const durationMs = await timed(() => withCluster('etcd', section));
  console.log(`(${name} took ${Math.round(durationMs / 1000)} s)`);
}

/**
 * Single writes would need minutes to reach the rare write that stores a collection anew. So the long run, with one write for each
 * element, uses transactions, and a sample of single writes adds the cost that those share. The sum counts the change itself twice.
 */
async function bytes({ cluster, redis }: Running): Promise<void> {
  const singles = scaled(200);
  for (const type of types) {
    for (const size of [10_000, 100_000].map(scaled)) {
      const { nextWrite } = await filled(redis, type, size);
      const atStart = await putBytes(cluster);
      await inTransactions(redis, Array.from({ length: size }, nextWrite));
      const afterRun = await putBytes(cluster);
      for (let count = 0; count < singles; count += 1) await send(redis, nextWrite());
      const single = Math.round(((await putBytes(cluster)) - afterRun) / singles);
      const longRun = Math.round((afterRun - atStart) / size);
      console.log(
        `${type.name} of ${size}: ${single + longRun} bytes a write, ${single} alone and ${longRun} in the long run (goal: at most 10000)`,
      );
    }
  }
}

async function time({ redis, second }: Running): Promise<void> {
  const steps = 2 * scaled(10 * rounds);
  for (const type of types) {
    const large = await filled(redis, type, scaled(100_000));
    const small = await filled(redis, type, scaled(1000));
    for (const gateways of [[redis], [redis, second]]) {
      for (const gateway of gateways) for (const { read } of [large, small]) await send(gateway, read());
      for (const kind of ['write', 'read']) {
        const microseconds = (collection: typeof large) => {
          let turn = 0;
          return async (): Promise<number> => {
            const writer = gateways[turn % gateways.length]!;
            turn += 1;
            const writeMs = await timed(() => send(writer, collection.nextWrite()));
            if (kind === 'write') return 1000 * writeMs;
            // Each read follows a write, so a second gateway has to catch up.
            return 1000 * (await timed(() => send(gateways[turn % gateways.length]!, collection.read())));
          };
        };
        const way = gateways.length === 1 ? 'one gateway' : 'two gateways';
        const medians = await alternately(microseconds(large), microseconds(small), steps);
        report(
          `${type.name}, ${kind} at ${large.size} and ${small.size}, ${way}`,
          medians,
          'µs',
          'at most 2',
        );
      }
    }
  }
}

async function queue(etcd: Running): Promise<void> {
  if (!hasBullMq()) return;
  const [age, jobs] = [scaled(40_000), scaled(200)];
  await inTransactions(etcd.redis, ageCommands('aged', age));
  const onEtcd = async (name: string) => {
    const before = await putBytes(etcd.cluster);
    const rate = await keptJobsPerSecond(etcd.port, name, jobs);
    return { rate, bytes: ((await putBytes(etcd.cluster)) - before) / jobs };
  };
  await withCluster('raft', async (raft) => {
    for (const { port } of [etcd, raft]) await keptJobsPerSecond(port, 'warm-up', jobs);
    const results = [];
    for (let round = 0; round < rounds; round += 1) {
      const name = `new${round}`;
      results.push({
        aged: await onEtcd('aged'),
        fresh: await onEtcd(name),
        onRaft: await keptJobsPerSecond(raft.port, name, jobs),
      });
    }
    const newRate = median(results.map(({ fresh }) => fresh.rate));
    const title = `a queue of age ${age} and a new one`;
    report(title, [median(results.map(({ aged }) => aged.rate)), newRate], 'jobs/s', 'at least 0.8');
    report(
      'a new queue on etcd and Raft',
      [newRate, median(results.map(({ onRaft }) => onRaft))],
      'jobs/s',
      'at least 0.5',
    );
    const agedBytes = results.reduce((sum, { aged }) => sum + aged.bytes / rounds, 0);
    const newBytes = results.reduce((sum, { fresh }) => sum + fresh.bytes / rounds, 0);
    report(title, [agedBytes, newBytes], 'bytes a job', 'none');
  });
}

/** Two keys grow with the age of a queue: its completed jobs, and its last 10,000 events. */
function* ageCommands(name: string, age: number): Iterable<Command> {
  for (let id = 1; id <= age; id += 1) {
    yield ['ZADD', `bull:${name}:completed`, id, id];
    if (id > age - 10_000) yield ['XADD', `bull:${name}:events`, '*', 'event', 'completed', 'jobId', id];
  }
  yield ['SET', `bull:${name}:id`, age];
}

async function rates(etcd: Running): Promise<void> {
  if (values.other === undefined) {
    console.log('To compare rates, name another build: --other OTHER/bin/run.js');
    return;
  }
  await compareBuilds(etcd, 'etcd', 'SET key:__rand_int__ value');
  await withCluster('raft', (raft) => compareBuilds(raft, 'raft', 'HSET hash field:__rand_int__ value'));
}

function compareBuilds(ours: Running, engine: string, command: string): Promise<void> {
  const rateOf =
    ({ port }: Running) =>
    () =>
      commandsPerSecond(port, command, { keys: 10_000, requests: scaled(15_000) });
  const compare = async (theirs: Running): Promise<void> => {
    // The first round warms up the compilers.
    await alternately(rateOf(ours), rateOf(theirs), 1);
    const medians = await alternately(rateOf(ours), rateOf(theirs), rounds);
    report(
      `${command.split(' ')[0]} on ${engine}, this build and the other`,
      medians,
      'requests/s',
      'at least 0.97',
    );
  };
  return withCluster(engine, compare, values.other);
}

async function first({ cluster, redis, second }: Running): Promise<void> {
  const type = types[0]!;
  const { id } = cluster.members.find(({ clientPort }) => clientPort === second.options.port)!;
  const { read, size } = await filled(redis, type, scaled(1_000_000));
  await cluster.conclave('node', 'restart', id);
  await cluster.conclave('wait', '--for', 'healthy');
  const mebibytes = async (): Promise<number> =>
    Math.round(figure(await second.info('memory'), 'used_memory_rss') / 2 ** 20);
  const before = await mebibytes();
  const durationMs = Math.round(await timed(() => send(second, read())));
  console.log(
    `first read of a ${type.name} of ${size}: ${durationMs} ms, resident memory from ${before} to ${await mebibytes()} MiB`,
  );
}

function withCluster(
  engine: string,
  work: (running: Running) => Promise<void>,
  launcher = RUN,
): Promise<void> {
  return BenchmarkCluster.run(async (cluster) => {
    const { leader } = JSON.parse(await cluster.conclave('up', '--engine', engine, '--json'));
    const port = cluster.members.find(({ id }) => id === leader)!.clientPort;
    const otherPort = cluster.members.find(({ id }) => id !== leader)!.clientPort;
    const options = { host: '127.0.0.1', lazyConnect: true };
    const [redis, second] = [new Redis(port, options), new Redis(otherPort, options)];
    try {
      await work({ cluster, port, redis, second });
    } finally {
      redis.disconnect();
      second.disconnect();
    }
  }, launcher);
}

/** Creates a collection, and returns small commands on it. */
async function filled(redis: Redis, type: CollectionType, size: number) {
  const key = `${type.name}:${size}`;
  const { read, write } = SMALL[type.name]!;
  await inTransactions(redis, fillCommands(type, key, size));
  let step = 0;
  return { size, nextWrite: () => write(key, size, step++), read: () => read(key, scattered(step, size)) };
}

function send(redis: Redis, [name, ...words]: Command): Promise<unknown> {
  return redis.call(String(name), words);
}

/** Throws if a command fails. */
async function inTransactions(redis: Redis, commands: Iterable<Command>): Promise<void> {
  let [transaction, wordCount] = [redis.multi(), 0];
  const commit = async (): Promise<void> => {
    for (const [error] of (await transaction.exec()) ?? []) if (error !== null) throw error;
    [transaction, wordCount] = [redis.multi(), 0];
  };
  for (const [name, ...words] of commands) {
    if (wordCount >= WORDS_PER_TRANSACTION) await commit();
    transaction.call(String(name), words);
    wordCount += 1 + words.length;
  }
  await commit();
}

/** The bytes of all keys and values that a member has put so far. Unlike the size of the database, compaction does not lower it. */
async function putBytes(cluster: BenchmarkCluster): Promise<number> {
  const totals = cluster.members.map(async ({ id }) => {
    const [response] = await once(
      get({ socketPath: cluster.etcdSocketOf(id), path: '/metrics' }),
      'response',
    );
    return figure(await textOf(response), 'etcd_debugging_mvcc_total_put_size_in_bytes');
  });
  // A follower may lag behind.
  return Math.max(...(await Promise.all(totals)));
}

function figure(text: string, name: string): number {
  const found = new RegExp(`^${name}[ :](\\S+)`, 'm').exec(text);
  if (found === null) throw new Error(`The server does not report ${name}.`);
  return Number(found[1]);
}
