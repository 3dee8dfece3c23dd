/**
 * Measures how long three nodes accept no writes after the leader is killed. Goal: a median of 50 ms.
 *
 * `npm run benchmark -- failover [--before OTHER/bin/run.js] [--rounds 20] [--only TEXT]`. `--before` compares it with another build in turns,
 * also under load, through the endpoint and after a pause. `--heartbeat` instead compares it with a cluster that has turned the adaptive
 * heartbeat off, and with etcd.
 */
import { parseArgs } from 'node:util';
import {
  alternately,
  BenchmarkCluster,
  FIXED_HEARTBEAT,
  report,
  requireProgram,
  summary,
} from './harness.js';
import { etcdFailoverMs } from './load/etcd-failover.js';
import { endpointGapMs, failoverMs } from './load/failover-time.js';

const { values } = parseArgs({
  args: process.argv.slice(3),
  options: {
    before: { type: 'string' },
    heartbeat: { type: 'boolean' },
    only: { type: 'string', default: '' },
    rounds: { type: 'string', default: '20' },
  },
});
const rounds = Number(values.rounds);
const up = async (cluster: BenchmarkCluster, ...flags: string[]): Promise<string> =>
  cluster.conclave('up', '--nodes', '3', ...flags);

if (values.heartbeat) for (const name of ['etcd', 'pgrep']) requireProgram(name);
await BenchmarkCluster.run((own) => {
  if (values.heartbeat) return BenchmarkCluster.run((other) => compareHeartbeats(own, other));
  if (values.before === undefined) return measure(own);
  return BenchmarkCluster.run((other) => compareBuilds(own, other), values.before);
});

async function measure(cluster: BenchmarkCluster): Promise<void> {
  await up(cluster);
  const gaps: number[] = [];
  while (gaps.length < rounds) gaps.push(await failoverMs(cluster, gaps.length));
  console.log(`from SIGKILL of the leader to the next acknowledged write: ${summary(gaps, 'ms')}`);
}

async function compareBuilds(own: BenchmarkCluster, other: BenchmarkCluster): Promise<void> {
  for (const cluster of [own, other]) await up(cluster, '--endpoint');
  await compare(own, other, 'this build and the other');
}

async function compareHeartbeats(own: BenchmarkCluster, other: BenchmarkCluster): Promise<void> {
  await up(own, '--endpoint');
  await up(other, '--endpoint', FIXED_HEARTBEAT);
  await compare(own, other, `the defaults and ${FIXED_HEARTBEAT}`);
  const medians = await alternately(() => failoverMs(own, 0), etcdFailoverMs, rounds);
  report('failover at a follower after a kill, the defaults and etcd', medians, 'ms', 'at most 1');
}

async function compare(own: BenchmarkCluster, other: BenchmarkCluster, names: string): Promise<void> {
  const ways: Record<string, (cluster: BenchmarkCluster) => Promise<number>> = {
    'at a follower after a kill': (cluster) => failoverMs(cluster, 0),
    'at a follower after a kill under load': (cluster) => failoverMs(cluster, 0, 'kill under load'),
    'of reads at a follower after a kill under load': (cluster) =>
      failoverMs(cluster, 0, 'kill under load', 'read'),
    'at a follower after a pause': (cluster) => failoverMs(cluster, 0, 'pause'),
    'through the endpoint after a kill': (cluster) => endpointGapMs(cluster, 'kill'),
    'through the endpoint after a pause': (cluster) => endpointGapMs(cluster, 'pause'),
  };
  for (const [way, gapMs] of Object.entries(ways).filter(([way]) => way.includes(values.only))) {
    const medians = await alternately(
      () => gapMs(own),
      () => gapMs(other),
      rounds,
    );
    report(`failover ${way}, ${names}`, medians, 'ms', 'at most 1');
  }
}
