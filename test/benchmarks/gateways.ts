/**
 * Three machines, each with a BullMQ worker and a producer, on one gateway or on three. It needs etcd, redis-benchmark and BullMQ.
 *
 * `npm run benchmark -- gateways [SECTION...] [--other OTHER/bin/run.js] [--rounds 5] [--seconds 8] [--concurrency 4]`
 *
 * - `commands`: GET, SET and SET EX on one gateway, from 1 and from 20 clients, also against the other build.
 * - `pipelines`: pipelines of SET EX and of INCR on one gateway, against the other build.
 * - `shared`: the queue on three gateways, against the other build.
 * - `queue`: jobs a second on three gateways against one, and the lost races for each job.
 * - `adds`: the slowest `add` on three gateways, beside a backlog and beside a producer that adds in bulk.
 * - `holder`: the longest wait after the holder of a turn is paused or killed.
 * - `rates`: one gateway, and three on separate keys, against the other build.
 * - `mixed`: one queue on gateways of both builds.
 *
 * The gateways are attached to an etcd of one member that syncs.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { ETCD_QUOTA_BYTES, ETCD_REQUEST_BYTES_MAX } from '../../src/base/resp/limits.js';
import { pollUntil } from '../../src/base/system/poll.js';
import { freePorts } from '../../src/verify/bench/rivals/rival.js';
import { EtcdCluster } from '../server/etcd/etcd-cluster.js';
import { alternately, BenchmarkCluster, median, RUN, report, requireProgram, timed } from './harness.js';
import { commandsPerSecond, hasBullMq, reportOf } from './load/rates.js';

interface Gateway {
  readonly port: number;
  readonly redis: Redis;
}

interface MachineReport {
  readonly completed: number;
  readonly added: number;
  readonly slowestAddMs: number;
  readonly errors: readonly string[];
}

const SECTIONS = { commands, pipelines, shared, queue, adds, holder, rates, mixed };
/** Those of a local cluster, whose members cannot be attached. */
const LIMITS = [
  '--max-txn-ops=131072',
  `--max-request-bytes=${ETCD_REQUEST_BYTES_MAX}`,
  `--quota-backend-bytes=${ETCD_QUOTA_BYTES}`,
];
const THREE = [RUN, RUN, RUN];
const BACKLOG = 20_000;
const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    other: { type: 'string' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '8' },
    concurrency: { type: 'string', default: '4' },
  },
});
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)];
const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
let names = 0;

if (positionals.some((name) => !(name in SECTIONS))) {
  console.error(`The sections are ${Object.keys(SECTIONS).join(', ')}.`);
  process.exit(2);
}
requireProgram('etcd');
requireProgram('redis-benchmark');
if (!hasBullMq()) process.exit(1);
if (values.other === undefined)
  console.log('To compare with another build, name it: --other OTHER/bin/run.js');
for (const [name, section] of Object.entries(SECTIONS)) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;
  const etcd = EtcdCluster.start(await freePorts(4), { options: LIMITS });
  try {
    const { endpoint } = etcd.nodes[0]!;
    await pollUntil({ timeoutMs: 10_000 }, () =>
      fetch(`${endpoint}/health`).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    await section(endpoint);
  } finally {
    await etcd.stop();
  }
}

async function commands(etcd: string): Promise<void> {
  await withGateways(etcd, [RUN], ([ours]) =>
    withGateways(etcd, [values.other ?? []].flat(), async ([theirs]) => {
      // GET comes after SET, so that it finds its keys.
      for (const command of [
        'SET key:__rand_int__ VALUE',
        'GET key:__rand_int__',
        'SET key:__rand_int__ VALUE EX 3600',
      ]) {
        for (const [clients, requestsPerSecond] of [
          [1, 200],
          [20, 1500],
        ] as const) {
          const rateAt = ({ port }: Gateway): Promise<number> =>
            commandsPerSecond(port, command.replace('VALUE', 'v'.repeat(100)), {
              clients,
              keys: 1000,
              requests: Math.ceil(requestsPerSecond * seconds),
            });
          const title = `${command.replace(/ key\S*( VALUE)?/, '')} from ${clients} ${clients === 1 ? 'client' : 'clients'}`;
          if (theirs === undefined) {
            const measured: number[] = [];
            while (measured.length <= rounds) measured.push(await rateAt(ours!));
            console.log(`${title}: ${Math.round(median(measured.slice(1)))} a second`);
          } else {
            const both = await afterWarmingUp(
              () => rateAt(ours!),
              () => rateAt(theirs),
            );
            report(`${title}, this build and the other`, both, 'a second', 'at least 0.95');
          }
        }
      }
    }),
  );
}

async function pipelines(etcd: string): Promise<void> {
  const { other } = values;
  if (other === undefined) return;
  const loads = [
    { clients: 1, pipeline: 16, requests: 2000 * seconds },
    { clients: 16, pipeline: 16, requests: 6000 * seconds },
    { clients: 1, pipeline: 1000, requests: 6000 * seconds },
  ];
  await withGateways(etcd, [RUN], ([ours]) =>
    withGateways(etcd, [other], async ([theirs]) => {
      for (const [name, command, goal] of [
        ['SET EX', `SET key:__rand_int__ ${'v'.repeat(100)} EX 3600`, 'at least 0.7'],
        ['INCR', 'INCR count:__rand_int__', 'none'],
      ] as const) {
        for (const load of loads) {
          const rateAt = ({ port }: Gateway) => commandsPerSecond(port, command, { ...load, keys: 10_000 });
          const both = await afterWarmingUp(
            () => rateAt(ours!),
            () => rateAt(theirs!),
          );
          const title = `${name} in ${load.clients} pipelines of ${load.pipeline}, this build and the other`;
          report(title, both, 'a second', goal);
        }
      }
    }),
  );
}

async function shared(etcd: string): Promise<void> {
  const { other } = values;
  if (other === undefined) return;
  await withGateways(etcd, THREE, (ours) =>
    withGateways(etcd, [other, other, other], async (theirs) => {
      const both = await afterWarmingUp(
        async () => (await work(ours)).rate,
        async () => (await work(theirs)).rate,
      );
      report('one queue on three gateways, this build and the other', both, 'jobs/s', 'at least 0.9');
    }),
  );
}

async function queue(etcd: string): Promise<void> {
  for (const build of [RUN, values.other ?? []].flat()) {
    await withGateways(etcd, [build, build, build], (three) =>
      withGateways(etcd, [build], async (one) => {
        const lostRaces: number[] = [];
        const onThree = async (): Promise<number> => {
          const { lostPerJob, rate } = await work(three);
          lostRaces.push(lostPerJob);
          return rate;
        };
        const title = `three gateways and one of ${build === RUN ? 'this' : 'the other'} build`;
        // Three gateways compile the same code three times, so they take longer to reach their speed.
        const onOne = async (): Promise<number> => (await work(one)).rate;
        report(`${title}, just started`, await alternately(onThree, onOne, 1), 'jobs/s', 'none');
        report(title, await alternately(onThree, onOne, rounds), 'jobs/s', 'at least 0.6');
        console.log(
          `  lost races for each job: ${median(lostRaces.slice(1)).toFixed(2)} (goal: at most 0.5)`,
        );
      }),
    );
  }
}

/** The bulk producer leaves a backlog behind, which new gateways then meet with empty caches. */
async function adds(etcd: string): Promise<void> {
  const measure = async (title: string, gateways: readonly Gateway[], bulk: number): Promise<void> => {
    const { errors, rate, slowestAddMs } = await work(gateways, () => 'backlog', bulk);
    console.log(
      `slowest add beside ${title}: ${slowestAddMs} ms and ${errors} errors, at ${Math.round(rate)} jobs/s (goal: 1000 ms and none)`,
    );
  };
  const fill = async (gateways: readonly Gateway[]): Promise<void> => {
    while ((await gateways[0]!.redis.llen('bull:backlog:wait')) < BACKLOG)
      await measure('a bulk producer', gateways, 1000);
  };
  const drain = async (gateways: readonly Gateway[]): Promise<void> => {
    for (let round = 0; round < rounds; round += 1) await measure(`a backlog of ${BACKLOG}`, gateways, 1);
  };
  for (const phase of [fill, drain]) await withGateways(etcd, THREE, phase, 'adds/');
}

/** Busy gateways are always in the queue, so the turn comes to the one that has stopped if it does not have it already. */
async function holder(etcd: string): Promise<void> {
  for (const signal of ['SIGSTOP', 'SIGKILL'] as const) {
    const waits: number[] = [];
    while (waits.length < rounds)
      await withGateways(etcd, THREE, async ([victim, ...others]) => {
        const pid = await figureOf(victim!, 'process_id');
        const endMs = performance.now() + 5000;
        const count = async ({ redis }: Gateway): Promise<number> => {
          let longestMs = 0;
          while (performance.now() < endMs)
            longestMs = Math.max(longestMs, await timed(() => redis.incr('count')));
          return longestMs;
        };
        count(victim!).catch(() => undefined);
        const counting = Promise.all(others.map(count));
        await sleep(1500);
        process.kill(pid, signal);
        waits.push(
          Math.max(...(await counting.finally(() => signal === 'SIGSTOP' && process.kill(pid, 'SIGCONT')))),
        );
      });
    console.log(`longest wait after ${signal}: ${waits.map(Math.round).join(', ')} ms (goal: at most 3000)`);
  }
}

async function rates(etcd: string): Promise<void> {
  const { other } = values;
  if (other === undefined) return;
  const increments = async (gateways: readonly Gateway[]): Promise<number> =>
    sum(
      await Promise.all(
        gateways.map(({ port }) =>
          commandsPerSecond(port, `INCR ${port}:__rand_int__`, {
            keys: 1000,
            requests: 18_000 / gateways.length,
          }),
        ),
      ),
    );
  const jobs = async (gateways: readonly Gateway[]): Promise<number> =>
    (await work(gateways, gateways.length === 1 ? undefined : newName)).rate;
  for (const [title, count] of [
    ['one gateway', 1],
    ['three gateways on separate keys', 3],
  ] as const) {
    await withGateways(etcd, Array(count).fill(RUN), (ours) =>
      withGateways(etcd, Array(count).fill(other), async (theirs) => {
        for (const [rateOf, unit] of [
          [increments, 'INCR/s'],
          [jobs, 'jobs/s'],
        ] as const)
          report(
            `${title}, this build and the other`,
            await afterWarmingUp(
              () => rateOf(ours),
              () => rateOf(theirs),
            ),
            unit,
            'at least 0.95',
          );
      }),
    );
  }
}

async function mixed(etcd: string): Promise<void> {
  if (values.other === undefined) return;
  for (const middle of [RUN, values.other]) {
    await withGateways(etcd, [RUN, middle, values.other], async (gateways) => {
      await work(gateways);
      const { errors, rate, slowestAddMs } = await work(gateways);
      console.log(
        `${middle === RUN ? 'one' : 'two'} of three gateways of the other build: ${Math.round(rate)} jobs/s, slowest add ${slowestAddMs} ms, ${errors} errors`,
      );
    });
  }
}

/** Runs the three machines. Unless `queueOf` names their queues, they share a new one. The first adds `bulk` jobs at once. */
async function work(gateways: readonly Gateway[], queueOf?: () => string, bulk = 1) {
  const lostRaces = async (): Promise<number> =>
    sum(await Promise.all(gateways.map((gateway) => figureOf(gateway, 'conflicts'))));
  const [before, common, startMs] = [await lostRaces(), newName(), Date.now() + 2500];
  const reports = await Promise.all(
    [bulk, 1, 1].map((count, at) =>
      reportOf<MachineReport>(gateways[at % gateways.length]!.port, 'bullmq-shared.js', [
        queueOf?.() ?? common,
        seconds,
        values.concurrency,
        count,
        startMs,
      ]),
    ),
  );
  const errors = reports.flatMap((one) => one.errors);
  for (const error of new Set(errors)) console.log(`  error: ${error}`);
  const jobs = sum(reports.map(({ completed }) => completed));
  return {
    rate: jobs / seconds,
    lostPerJob: ((await lostRaces()) - before) / jobs,
    slowestAddMs: Math.round(Math.max(...reports.map(({ slowestAddMs }) => slowestAddMs))),
    errors: errors.length,
  };
}

async function afterWarmingUp(
  one: () => Promise<number>,
  other: () => Promise<number>,
): Promise<[number, number]> {
  await alternately(one, other, 1);
  return alternately(one, other, rounds);
}

/** Attaches a gateway of each build to a new prefix, each from a home of its own. */
function withGateways(
  etcd: string,
  builds: readonly string[],
  use: (gateways: readonly Gateway[]) => Promise<void>,
  prefix = `${newName()}/`,
): Promise<void> {
  const [build, ...rest] = builds;
  if (build === undefined) return use([]);
  return BenchmarkCluster.run(async (home) => {
    const { port } = JSON.parse(
      await home.conclave('attach', '--etcd', etcd, '--prefix', prefix, '--gateway', '--json'),
    );
    const redis = new Redis(port, { host: '127.0.0.1', lazyConnect: true, retryStrategy: () => null }).on(
      'error',
      () => undefined,
    );
    try {
      await withGateways(etcd, rest, (others) => use([{ port, redis }, ...others]), prefix);
    } finally {
      redis.disconnect();
      await home.conclave('detach');
    }
  }, build);
}

async function figureOf({ redis }: Gateway, name: string): Promise<number> {
  const found = new RegExp(`${name}:(\\d+)`).exec(await redis.info());
  if (found === null) throw new Error(`The gateway does not report ${name}.`);
  return Number(found[1]);
}

function newName(): string {
  names += 1;
  return `name${names}`;
}
