/**
 * Measures the endpoint: `npm run benchmark -- endpoint [ENGINE] [ROUNDS]`. Goals: a client that knows only REDIS_URL writes again
 * within 1 s of a kill and 2 s of a pause or isolation of any one node, and gets 0.6 of the throughput of a direct connection.
 */
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { BenchmarkCluster, median, program, requireProgram, summary } from './harness.js';
import { longestGap } from './load/endpoint-gap.js';

const [engine = 'raft', rounds = '5'] = process.argv.slice(3);
const FAULTS = [
  { begin: 'node kill', end: 'node start all' },
  { begin: 'node pause', end: 'node resume all' },
  ...(engine === 'etcd' ? [] : [{ begin: 'fault isolate', end: 'fault heal' }]),
];
const LOADS = [
  '-t set -c 1 -n 3000',
  '-t set -c 50 -n 50000',
  '-t get -c 50 -n 50000',
  '-t set -c 50 -P 16 -n 300000',
];

requireProgram('redis-benchmark');
await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--endpoint', '--engine', engine);
  const { REDIS_PORT, REDIS_URL } = JSON.parse(await cluster.conclave('env', '--json'));
  for (const { begin, end } of FAULTS) {
    for (const [place, title] of ["the client's node", 'another node'].entries()) {
      const gaps: number[] = [];
      while (gaps.length < Number(rounds)) {
        const node = (await nodesOf(cluster))[place]?.id ?? '';
        gaps.push(await longestGap(REDIS_URL, () => cluster.conclave(...begin.split(' '), node)));
        await cluster.conclave(...end.split(' '));
      }
      console.log(`${begin}, ${title}: no writes for a ${summary(gaps, 'ms')}`);
    }
  }
  for (const load of LOADS) {
    const direct: number[] = [];
    const passed: number[] = [];
    while (direct.length < Number(rounds)) {
      direct.push(await throughput(String((await nodesOf(cluster))[0]?.port), load));
      passed.push(await throughput(REDIS_PORT, load));
    }
    const ratio = (median(passed) / median(direct)).toFixed(2);
    console.log(
      `${load}: ${ratio} of direct; endpoint ${summary(passed, 'op/s')}, direct ${summary(direct, 'op/s')}`,
    );
  }
});

/** The one that the endpoint prefers comes first. */
async function nodesOf(cluster: BenchmarkCluster): Promise<ClusterStatus['nodes']> {
  await cluster.conclave('wait', '--for', 'healthy');
  const { leader, nodes }: ClusterStatus = JSON.parse(await cluster.conclave('status', '--json'));
  return nodes.toSorted((one, other) => Number(other.id === leader) - Number(one.id === leader));
}

async function throughput(port: string, load: string): Promise<number> {
  const output = await program('redis-benchmark', ['-p', port, '-r', '10000', '--csv', ...load.split(' ')]);
  return Number(/^"[GS]ET","([\d.]+)"/m.exec(output)?.[1]);
}
