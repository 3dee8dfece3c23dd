/**
 * Measures the processor time of a cluster and its endpoint while one client waits in BLPOP, against three idle members of etcd in the
 * same seconds. Goals: 1.3 times that of etcd for three nodes, and 0.25 for one.
 *
 * `npm run benchmark -- idle [SECONDS...]` measures at these ages of the clusters. It needs Linux and etcd.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { System } from '../../src/verify/bench/measurement/system.js';
import { etcd } from '../../src/verify/bench/rivals/etcd.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import { cpuMsIn } from '../../src/verify/bench/rivals/server-process.js';
import { BenchmarkCluster, report, requireProgram } from './harness.js';

/** New nodes need more, until Node.js has optimized the code of a heartbeat. */
const AGES_MS = (process.argv.length > 3 ? process.argv.slice(3) : [15, 240]).map(
  (seconds) => 1000 * Number(seconds),
);
/** Linux reports processor time in steps of 10 ms, so a shorter time would be too coarse. */
const MEASURED_MS = 30_000;

requireProgram('etcd');
await withRival('etcd', etcd(), { isSpread: false, signal: new AbortController().signal }, async (rival) => {
  if (rival === null) return;
  await BenchmarkCluster.run((three) =>
    BenchmarkCluster.run(async (one) => {
      const large = await start(three, 3);
      const small = await start(one, 1);
      await Promise.all([compare(large, rival, 'at most 1.3'), compare(small, rival, 'at most 0.25')]);
    }),
  );
});

async function start(cluster: BenchmarkCluster, nodes: number): Promise<Required<ClusterStatus>> {
  return JSON.parse(await cluster.conclave('up', '--nodes', String(nodes), '--endpoint', '--json'));
}

async function compare(
  { endpoint, nodes }: Required<ClusterStatus>,
  rival: System,
  goal: string,
): Promise<void> {
  const startedMs = performance.now();
  const usedMs = async (): Promise<[number, number]> => [
    [endpoint, ...nodes].reduce(
      (sum, { pid }) => sum + cpuMsIn(readFileSync(`/proc/${pid}/stat`, 'latin1')),
      0,
    ),
    (await rival.usage()).nodes.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
  ];
  const redis = new Redis(endpoint.port, endpoint.host, { retryStrategy: null });
  const blocked = redis.blpop('jobs', 0).then(() => Promise.reject(new Error('BLPOP did not wait')));
  try {
    for (const ageMs of AGES_MS) {
      await Promise.race([sleep(Math.max(0, startedMs + ageMs - performance.now())), blocked]);
      const [ownBefore, rivalBefore] = await usedMs();
      await Promise.race([sleep(MEASURED_MS), blocked]);
      const [own, other] = await usedMs();
      report(
        `a cluster of ${nodes.length} after ${ageMs / 1000} s, and etcd`,
        [own - ownBefore, other - rivalBefore],
        `ms in ${MEASURED_MS / 1000} s`,
        goal,
      );
    }
  } finally {
    redis.disconnect();
  }
}
