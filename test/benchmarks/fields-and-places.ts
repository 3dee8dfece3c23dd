/**
 * Shows that hashes without expiring fields cost what they do in another build, and that HEXPIRE and GEOSEARCH hardly depend on the size of
 * their key. It uses clusters of one node that does not sync, so that neither replication nor the disk hides what a command costs.
 *
 * `npm run benchmark -- fields-and-places OTHER/bin/run.js [--rounds 7]`. It needs redis-benchmark.
 */
import { parseArgs } from 'node:util';
import { Random } from '../../src/base/random/random.js';
import { ErrorReply, type Reply } from '../../src/base/resp/reply.js';
import { alternately, BenchmarkCluster, report, requireProgram, timed } from './harness.js';
import { commandsPerSecond } from './load/rates.js';

const LARGE = 1_000_000;
const SMALL = 1000;
const REQUESTS = 1000;
const RESULTS = 10;
const CALL_MS_MAX = 60_000;
const HASH_LOAD = { keys: 10_000, pipeline: 16, requests: 100_000 };
/** Both sets cover the same square of one degree. */
const SIDE_METERS = 111_226;

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '7' } },
});
if (positionals.length !== 1) {
  console.error('Usage: npm run benchmark -- fields-and-places OTHER/bin/run.js [--rounds 7]');
  process.exit(2);
}
const random = new Random(1, 'places');

type Call = (text: string) => Promise<Reply>;

/** A first round warms both sides up, and does not count. */
async function inPairs<Side>(
  one: Side,
  other: Side,
  measure: (side: Side) => Promise<number>,
): Promise<[number, number]> {
  for (const side of [one, other]) await measure(side);
  return alternately(
    () => measure(one),
    () => measure(other),
    Number(values.rounds),
  );
}

async function compareBuilds(own: BenchmarkCluster, other: BenchmarkCluster): Promise<void> {
  for (const cluster of [own, other]) await cluster.conclave('up', '--nodes', '1', '--no-sync');
  for (const [title, target] of [
    ['small hashes', 'user:__rand_int__ name'],
    ['one large hash', 'users __rand_int__'],
  ]) {
    for (const command of [`HSET ${target} value`, `HGET ${target}`]) {
      const rates = await inPairs(own, other, async (cluster) =>
        commandsPerSecond(await cluster.leaderPort(), command, HASH_LOAD),
      );
      report(`${command.slice(0, 4)} in ${title}, this build and the other`, rates, 'op/s', 'at least 0.97');
    }
  }
}

function position(): string {
  return `${random.integer(0, 1e7) / 1e7} ${random.integer(0, 1e7) / 1e7}`;
}

async function fill(call: Call, size: number): Promise<void> {
  for (let start = 0; start < size; start += SMALL) {
    const names = Array.from({ length: SMALL }, (_, at) => `m${start + at}`);
    await call(`HSETEX hash:${size} EX 9000 FIELDS ${SMALL} ${names.map((name) => `${name} v`).join(' ')}`);
    await call(`GEOADD places:${size} ${names.map((name) => `${position()} ${name}`).join(' ')}`);
  }
}

async function compareSizes(call: Call): Promise<void> {
  for (const size of [SMALL, LARGE]) await fill(call, size);
  const search = (size: number): string => `GEOSEARCH places:${size} FROMLONLAT ${position()} BYRADIUS`;
  const requests: Record<string, (size: number) => string> = {
    HEXPIRE: (size) =>
      `HEXPIRE hash:${size} ${random.integer(5000, 9000)} FIELDS 1 m${random.integer(0, size - 1)}`,
    'GEOSEARCH in a circle with about ten members': (size) =>
      `${search(size)} ${SIDE_METERS * Math.sqrt(RESULTS / size / Math.PI)} m ASC`,
    'GEOSEARCH for the nearest ten of all members': (size) => `${search(size)} 200 km ASC COUNT ${RESULTS}`,
  };
  for (const [title, request] of Object.entries(requests)) {
    const times = await inPairs(LARGE, SMALL, async (size) => {
      const totalMs = await timed(async () => {
        for (let sent = 0; sent < REQUESTS; sent += 1) await call(request(size));
      });
      return (1000 * totalMs) / REQUESTS;
    });
    report(`${title}, among a million and a thousand`, times, 'µs', 'at most 2');
  }
}

requireProgram('redis-benchmark');
await BenchmarkCluster.run(async (own) => {
  await BenchmarkCluster.run((other) => compareBuilds(own, other), positionals[0]);
  const client = await own.connect(own.members[0]!);
  await compareSizes(async (text) => {
    const reply = await client.call(text.split(' '), CALL_MS_MAX);
    if (reply instanceof ErrorReply) throw new Error(reply.message);
    return reply;
  }).finally(() => client.close());
});
