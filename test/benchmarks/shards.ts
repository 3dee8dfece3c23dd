/**
 * Measures clusters with 16 shards against the same build without shards. Each line ends with its goal, and `pass` or `MISS`.
 *
 * `npm run benchmark -- shards [ROW…] [--before OTHER/bin/run.js] [--scale 0.1] [--nodes 5]`. Without rows it runs all of `ROWS`;
 * `before` needs the other build. `--scale` shrinks all work, for a quick trial. `--nodes` is for `idle` and `up`.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SimpleString } from '../../src/base/resp/reply.js';
import type { Backend } from '../../src/cluster/api/backend.js';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import type { RaftReport } from '../../src/contracts/report/raft-report.js';
import { type ShardState, shardStates } from '../../src/contracts/report/shard-state.js';
import { movesBetween } from '../../src/contracts/shards/moves.js';
import { shardOfKey } from '../../src/contracts/shards/slots.js';
import { withClusterSystem } from '../../src/ui/cli/bench/cluster-system.js';
import { measureSystems } from '../../src/verify/bench/measurement/measure-systems.js';
import { type Medians, mediansOf } from '../../src/verify/bench/measurement/result.js';
import type { Workload } from '../../src/verify/bench/workload.js';
import { alternately, BenchmarkCluster, median, timed } from './harness.js';
import { fillKeys } from './load/fill-keys.js';

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    before: { type: 'string' },
    scale: { type: 'string', default: '1' },
    nodes: { type: 'string', default: '3' },
  },
});
const scaled = (count: number): number => Math.ceil(count * Number(values.scale));

const SHARDS = 16;
const REPLICAS = 3 * SHARDS;
const ROUNDS = scaled(3);
/** A new process needs several seconds of load before its code is optimized. */
const WARM_UP_ROUNDS = scaled(3);
const ROUND_MS = scaled(2000);
const KILLS = scaled(5);
const IDLE_MS = scaled(6000);
const FILLED_KEYS = scaled(100_000);
const VALUE_BYTES = 256;
const ANSWER_MS_MAX = 10_000;
const SETTLE_MS_MAX = 60_000;
const POLL_MS = 100;

interface Setup {
  readonly nodes: number;
  readonly hasShards: boolean;
  /** The `bin/run.js` of another build. */
  readonly launcher?: string;
}
type Pair<T> = readonly [T, T];

const sharded = (nodes: number): Setup => ({ nodes, hasShards: true });
const withAndWithout = (nodes: number): Pair<Setup> => [sharded(nodes), { nodes, hasShards: false }];

const ROWS: Readonly<Record<string, () => Promise<void>>> = {
  async replicas() {
    await withCluster(sharded(5), async (cluster) => {
      await fill(cluster, FILLED_KEYS / 10);
      const before = await reportFullest(cluster);
      await cluster.conclave('node', 'add', '--timeout', '60s');
      const moved = movesBetween(before, await reportFullest(cluster)).flatMap(({ to }) => to).length;
      report(`replicas moved from 5 to 6 nodes, of ${REPLICAS}`, moved, 'at most', 10);
    });
  },
  async memory() {
    const fullest = (nodes: number): Promise<Pair<number>> =>
      withCluster(sharded(nodes), async (cluster) => {
        await reportFullest(cluster);
        await fill(cluster, FILLED_KEYS);
        const reports = await reportsOf(cluster);
        const megabytes = (bytesOf: (report: RaftReport) => number): number =>
          Math.max(...reports.map(bytesOf)) / 1e6;
        return [megabytes(({ dataBytes }) => dataBytes ?? Number.NaN), megabytes(({ rssBytes }) => rssBytes)];
      });
    const [nine, three] = [await fullest(9), await fullest(3)];
    compare('MB for data on the fullest node, 9 and 3 nodes', [nine[0], three[0]], 'at most', 0.45);
    console.log(`  resident MB, with log and runtime: ${figure(nine[1])} and ${figure(three[1])}`);
  },
  async set() {
    const rates = await withPair(withAndWithout(3), (pair) => underLoad(pair, {}, 'requestsPerSecond'));
    compare('SET/s, 64 cluster clients, 3 nodes, with and without shards', rates, 'at least', 0.6);
  },
  async cpu() {
    await withPair(withAndWithout(9), async (pair) => {
      for (const pipeline of [256, 16]) {
        const costs = await underLoad(pair, { pipeline }, 'cpuMicrosecondsPerRequest');
        const title = `CPU µs of all nodes per SET in pipelines of ${pipeline}, 9 nodes, with and without shards`;
        compare(title, costs, 'at most', 0.7);
      }
    });
  },
  async idle() {
    const costs = await withPair(withAndWithout(Number(values.nodes)), ([one, other]) =>
      Promise.all([idleCpu(one), idleCpu(other)]),
    );
    compare(`idle CPU ms/s, ${values.nodes} nodes, with and without shards`, costs, 'at most', 1.5);
  },
  async up() {
    const times = await upTimes(withAndWithout(Number(values.nodes)));
    compare(`ms of up, ${values.nodes} nodes, with and without shards`, times, 'at most', 1.5);
  },
  async kill() {
    const gaps: number[] = [];
    await withCluster(sharded(5), async (cluster) => {
      while (gaps.length < KILLS) gaps.push(await killNode(cluster, gaps.length));
    });
    const title = `ms from a kill until all shards of the node take writes (median ${figure(median(gaps))})`;
    report(`${title}, longest of ${KILLS}`, Math.max(...gaps), 'at most', 1000);
  },
  async before() {
    if (values.before === undefined) return console.log('against another build: left out without --before');
    const own = { nodes: 3, hasShards: false };
    const other = { ...own, launcher: resolve(values.before) };
    await withPair([own, other], async (pair) => {
      const sets = await underLoad(pair, {}, 'requestsPerSecond');
      compare('SET/s without shards, this build and the other', sets, 'at least', 0.95);
      const gets = await underLoad(pair, { putShare: 0, keys: scaled(10_000) }, 'requestsPerSecond');
      compare('GET/s without shards, this build and the other', gets, 'at least', 0.95);
    });
    compare(
      'ms of up without shards, the other build and this',
      await upTimes([other, own]),
      'at least',
      0.95,
    );
  },
};

if (positionals.some((row) => !Object.hasOwn(ROWS, row)) || !(Number(values.scale) > 0)) {
  console.error(`Expected a --scale above 0, and rows among: ${Object.keys(ROWS).join(', ')}.`);
  process.exit(2);
}
for (const row of positionals.length === 0 ? Object.keys(ROWS) : positionals) await ROWS[row]?.();

function up(cluster: BenchmarkCluster, { hasShards, nodes }: Setup): Promise<string> {
  const shards = hasShards ? ['--shards', String(SHARDS)] : [];
  return cluster.conclave('up', '--nodes', String(nodes), ...shards, '--timeout', '60s');
}

function withCluster<T>(setup: Setup, work: (cluster: BenchmarkCluster) => Promise<T>): Promise<T> {
  return BenchmarkCluster.run(async (cluster) => {
    await up(cluster, setup);
    await settledShards(cluster);
    return work(cluster);
  }, setup.launcher);
}

/** Both run at once, so that their rounds can take turns. */
function withPair<T>([first, second]: Pair<Setup>, work: (pair: Pair<Backend>) => Promise<T>): Promise<T> {
  const open = ({ home }: BenchmarkCluster): Backend => new LocalClusters(home).open('default');
  return withCluster(first, (one) => withCluster(second, (other) => work([open(one), open(other)])));
}

function upTimes([one, other]: Pair<Setup>): Promise<Pair<number>> {
  const upMs = (setup: Setup) => (): Promise<number> =>
    BenchmarkCluster.run((cluster) => timed(() => up(cluster, setup)), setup.launcher);
  return alternately(upMs(one), upMs(other), ROUNDS);
}

function reportsOf(cluster: BenchmarkCluster): Promise<readonly RaftReport[]> {
  return Promise.all(cluster.members.map((member) => cluster.status(member)));
}

/** Waits until replicas and leaders are where the ring places them, and every replica has applied everything. */
async function settledShards(cluster: BenchmarkCluster): Promise<readonly ShardState[]> {
  const isAtRest = ({ commitIndex, isSettled, leader, planned, reports }: ShardState): boolean =>
    isSettled &&
    leader === planned[0] &&
    [...reports.values()].every(({ lastApplied }) => lastApplied === commitIndex);
  for (const endMs = performance.now() + SETTLE_MS_MAX; performance.now() < endMs; await sleep(POLL_MS)) {
    const answers = await reportsOf(cluster);
    const shards = shardStates(answers.map((report) => ({ id: report.id, process: 'running', report })));
    if (shards.every(isAtRest)) return shards;
  }
  throw new Error('the shards did not settle');
}

async function fill(cluster: BenchmarkCluster, keys: number): Promise<void> {
  await fillKeys(cluster.members[0]!, Math.ceil(keys), VALUE_BYTES);
  await settledShards(cluster);
}

/** Returns the nodes that have the data of each shard. */
async function reportFullest(cluster: BenchmarkCluster): Promise<readonly (readonly string[])[]> {
  const holders = (await settledShards(cluster)).map(({ reports }) => [...reports.keys()]);
  const counts = cluster.members.map(({ id }) => holders.filter((nodes) => nodes.includes(id)).length);
  const goal = Math.ceil((1.1 * REPLICAS) / counts.length);
  report(`replicas on the fullest of ${counts.length} nodes`, Math.max(...counts), 'at most', goal);
  return holders;
}

/** As `conclave bench`. The first round does not count: new nodes need longer than its warm-up to compile their code. */
async function underLoad(
  [first, second]: Pair<Backend>,
  changes: Partial<Workload>,
  name: keyof Medians,
): Promise<Pair<number>> {
  const workload: Workload = {
    ...{ clients: 64, pipeline: 1, valueBytes: VALUE_BYTES, keys: 100_000, putShare: 1 },
    ...{ durationMs: ROUND_MS, requests: null, ratePerSecond: null },
    ...changes,
  };
  const options = { firstKey: 0, isSpread: false, timeoutMs: ANSWER_MS_MAX };
  const { signal } = new AbortController();
  const results = await withClusterSystem({ ...options, backend: first }, (one) =>
    withClusterSystem({ ...options, backend: second }, (other) =>
      measureSystems({
        workload,
        systems: [one, other],
        rounds: WARM_UP_ROUNDS + ROUNDS,
        signal,
        onProgress: () => {},
      }),
    ),
  );
  const [one, other] = results.map(({ description, rounds }) => {
    for (const [kind, count] of rounds.flatMap(({ load }) => Object.entries(load.errors)))
      console.log(`  ${description}: ${count} times ${kind}`);
    return mediansOf({ rounds: rounds.slice(WARM_UP_ROUNDS) })[name];
  });
  return [one ?? Number.NaN, other ?? Number.NaN];
}

/** Of all nodes together, in milliseconds a second, once the work of their start is over. */
async function idleCpu(backend: Backend): Promise<number> {
  const counters = await backend.observer.counters();
  const cpuMs = async (): Promise<number> =>
    (await counters.readEach()).reduce((sum, node) => sum + node.cpuMs, 0);
  try {
    await sleep(IDLE_MS);
    const before = await cpuMs();
    await sleep(IDLE_MS);
    return (1000 * ((await cpuMs()) - before)) / IDLE_MS;
  } finally {
    counters.close();
  }
}

/** Milliseconds from the kill until another node has acknowledged a write to each shard that the killed one had. */
async function killNode(cluster: BenchmarkCluster, round: number): Promise<number> {
  const { members } = cluster;
  const victim = await cluster.status(members[round % members.length]!);
  const shards = (await settledShards(cluster)).filter(({ replicas }) => replicas.includes(victim.id));
  const survivor = members[(round + 1) % members.length]!;
  const connections = await Promise.all(shards.map(() => cluster.connect(survivor)));
  const write = async ({ id }: ShardState, place: number): Promise<void> => {
    let key = 0;
    while (shardOfKey(String(key), SHARDS) !== id) key += 1;
    while (
      !((await connections[place]?.call(['SET', String(key), 'x'], ANSWER_MS_MAX)) instanceof SimpleString)
    );
  };
  try {
    await Promise.all(shards.map(write));
    process.kill(victim.pid, 'SIGKILL');
    return await timed(() => Promise.all(shards.map(write)));
  } finally {
    for (const connection of connections) connection.close();
    await cluster.conclave('node', 'start', 'all');
  }
}

function compare(
  title: string,
  [one, other]: Pair<number>,
  bound: 'at least' | 'at most',
  goal: number,
): void {
  report(`${title}: ${figure(one)} and ${figure(other)}, ratio`, one / other, bound, goal);
}

function report(title: string, value: number, bound: 'at least' | 'at most', goal: number): void {
  const isMet = bound === 'at least' ? value >= goal : value <= goal;
  console.log(`${title}: ${figure(value)} (goal: ${bound} ${goal}) ${isMet ? 'pass' : 'MISS'}`);
}

function figure(value: number): number {
  return Number(value.toPrecision(3));
}
