/**
 * Compares Pub/Sub with four shards between this build and the previous release. ioredis publishes through the endpoint, each client with one
 * request at a time, and a run ends when a subscriber there has every message. The two clusters run all the time, and take turns.
 *
 * `npm run benchmark -- messages [OTHER/bin/run.js] [--rounds 5] [--only TEXT]`. Without another build, it needs the Git history.
 */
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { releasedProgram } from '../compatibility/previous-release.js';
import { BenchmarkCluster, median, report } from './harness.js';

const CHANNEL = 'news';
const SCRIPT = `redis.call('SET', KEYS[1], 1) return redis.call('PUBLISH', '${CHANNEL}', 'hello')`;
const RUN_MS = 1000;
const WARM_UP_ROUNDS = 2;

type Send = (redis: Redis, key: string) => Promise<unknown>;
const publish: Send = (redis) => redis.publish(CHANNEL, 'hello');
const transaction: Send = (redis, key) => redis.multi().set(key, 1).publish(CHANNEL, 'hello').exec();
const script: Send = (redis, key) => redis.eval(SCRIPT, 1, key);
const LOADS: [title: string, send: Send, prefix: string][] = [
  ['PUBLISH', publish, ''],
  ['transactions in one shard', transaction, '{jobs}'],
  ['scripts in one shard', script, '{jobs}'],
  ['transactions in all shards', transaction, ''],
  ['scripts in all shards', script, ''],
];

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '5' }, only: { type: 'string', default: '' } },
});
const launcher = positionals[0] ?? (await releasedProgram());
await BenchmarkCluster.run((own) => BenchmarkCluster.run((other) => compareAll([own, other]), launcher));

async function compareAll(clusters: readonly BenchmarkCluster[]): Promise<void> {
  const urls: string[] = [];
  for (const cluster of clusters) {
    await cluster.conclave('up', '--shards', '4', '--endpoint');
    urls.push(JSON.parse(await cluster.conclave('env', '--json')).REDIS_URL);
  }
  for (const [name, send, prefix] of LOADS) {
    for (const clients of [1, 50]) {
      const title = `${name}, ${clients} at a time`;
      if (!title.includes(values.only)) continue;
      const rates = urls.map((): number[] => []);
      for (let round = 0; round < WARM_UP_ROUNDS + Number(values.rounds); round += 1)
        for (const [at, url] of urls.entries()) rates[at]?.push(await rateOf(url, clients, send, prefix));
      const [ours = 0, theirs = 0] = rates.map((each) => median(each.slice(WARM_UP_ROUNDS)));
      report(title, [ours, theirs], 'op/s', 'at least 0.8');
    }
  }
}

async function rateOf(url: string, count: number, send: Send, prefix: string): Promise<number> {
  const [subscriber, clients] = [new Redis(url), Array.from({ length: count }, () => new Redis(url))];
  await Promise.all([subscriber.subscribe(CHANNEL), ...clients.map((redis) => redis.ping())]);
  let [sent, received] = [0, 0];
  subscriber.on('message', () => {
    received += 1;
  });
  const startMs = performance.now();
  await Promise.all(
    clients.map(async (redis) => {
      while (performance.now() - startMs < RUN_MS) await send(redis, `${prefix}key:${sent++ % 1000}`);
    }),
  );
  while (received < sent) await once(subscriber, 'message');
  const seconds = (performance.now() - startMs) / 1000;
  for (const redis of [subscriber, ...clients]) redis.disconnect();
  return sent / seconds;
}
