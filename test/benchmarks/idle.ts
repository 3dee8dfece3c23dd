/**
 * Measures the processor time of a cluster and its endpoint while one client waits in BLPOP, against three idle members of etcd in the
 * same seconds. Goals: 0.4 times that of etcd for three nodes, and 0.25 for one node.
 *
 * `npm run benchmark -- idle [--writes] [--before OTHER/bin/run.js] [SECONDS...]` measures at these ages of the clusters. `--writes` adds a
 * write each second. `--before` puts three nodes of another build in the place of etcd, and `--heartbeat` three that have turned the
 * adaptive heartbeat off. It needs Linux.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { etcd } from '../../src/verify/bench/rivals/etcd.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import { cpuMsIn } from '../../src/verify/bench/rivals/server-process.js';
import { BenchmarkCluster, FIXED_HEARTBEAT, RUN, report, requireProgram } from './harness.js';

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    before: { type: 'string' },
    heartbeat: { type: 'boolean' },
    writes: { type: 'boolean' },
  },
});
/** New nodes need more, until Node.js has optimized the code of a heartbeat. */
const AGES_MS = (positionals.length > 0 ? positionals : [15, 240]).map((seconds) => 1000 * Number(seconds));
/** Linux reports processor time in steps of 10 ms, so a shorter time would be too coarse. */
const MEASURED_MS = 30_000;

interface Idler {
  readonly name: string;
  /** The processor time so far. */
  readonly usedMs: () => Promise<number>;
}

const withOwn = (nodes: number, work: (own: Idler) => Promise<unknown>): Promise<unknown> =>
  withCluster(`a cluster of ${nodes}`, RUN, ['--nodes', String(nodes)], work);

if (values.heartbeat) {
  await withCluster(FIXED_HEARTBEAT, RUN, ['--nodes', '3', FIXED_HEARTBEAT], (other) =>
    withOwn(3, (own) => compare(own, other, 'at most 0.4')),
  );
} else if (values.before === undefined) {
  requireProgram('etcd');
  await withRival(
    'etcd',
    etcd(),
    { isSpread: false, signal: new AbortController().signal },
    async (system) => {
      if (system === null) return;
      const usedMs = async (): Promise<number> =>
        (await system.usage()).nodes.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
      const rival = { name: 'etcd', usedMs };
      await withOwn(3, (three) =>
        withOwn(1, (one) =>
          Promise.all([compare(three, rival, 'at most 0.4'), compare(one, rival, 'at most 0.25')]),
        ),
      );
    },
  );
} else {
  await withCluster('the other build', values.before, ['--nodes', '3'], (other) =>
    withOwn(3, (own) => compare(own, other, 'at most 1')),
  );
}

function withCluster(
  name: string,
  launcher: string,
  flags: readonly string[],
  work: (idler: Idler) => Promise<unknown>,
): Promise<unknown> {
  return BenchmarkCluster.run(async (cluster) => {
    const { endpoint, nodes }: Required<ClusterStatus> = JSON.parse(
      await cluster.conclave('up', ...flags, '--endpoint', '--json'),
    );
    const usedMs = async (): Promise<number> =>
      [endpoint, ...nodes, ...(endpoint.proxy ? [endpoint.proxy] : [])].reduce(
        (sum, { pid }) => sum + cpuMsIn(readFileSync(`/proc/${pid}/stat`, 'latin1')),
        0,
      );
    const redis = new Redis(endpoint.port, endpoint.host, { retryStrategy: null });
    const blocked = redis.blpop('jobs', 0).then(() => Promise.reject(new Error('BLPOP did not wait')));
    const writer = redis.duplicate({ lazyConnect: true });
    const timer = values.writes ? setInterval(() => writer.incr('visits'), 1000) : undefined;
    return Promise.race([work({ name, usedMs }), blocked]).finally(() => {
      clearInterval(timer);
      redis.disconnect();
      writer.disconnect();
    });
  }, launcher);
}

async function compare(own: Idler, rival: Idler, goal: string): Promise<void> {
  const startedMs = performance.now();
  const usedMs = (): Promise<[number, number]> => Promise.all([own.usedMs(), rival.usedMs()]);
  for (const ageMs of AGES_MS) {
    await sleep(Math.max(0, startedMs + ageMs - performance.now()));
    const [ownBefore, rivalBefore] = await usedMs();
    await sleep(MEASURED_MS);
    const [ownAfter, rivalAfter] = await usedMs();
    report(
      `${own.name} after ${ageMs / 1000} s, and ${rival.name}`,
      [ownAfter - ownBefore, rivalAfter - rivalBefore],
      `ms in ${MEASURED_MS / 1000} s`,
      goal,
    );
  }
}
