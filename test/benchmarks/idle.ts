/**
 * Measures the processor time of a cluster and its endpoint while one client waits in BLPOP, against three idle members of etcd in the
 * same seconds. Goals: 1.3 times that of etcd for three nodes, or 0.4 in a new project, and 0.25 for one node.
 *
 * `npm run benchmark -- idle [--like-init] [--writes] [--before OTHER/bin/run.js] [SECONDS...]` measures at these ages of the clusters.
 * `--like-init` gives each build the settings of a new project, and `--writes` adds a write each second. `--before` puts three nodes of
 * another build in the place of etcd. `--heartbeat` instead compares a new project with one that has turned the adaptive heartbeat
 * off. It needs Linux.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { etcd } from '../../src/verify/bench/rivals/etcd.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import { cpuMsIn } from '../../src/verify/bench/rivals/server-process.js';
import {
  BenchmarkCluster,
  FIXED_HEARTBEAT,
  LIKE_INIT_BUT_FIXED,
  RUN,
  report,
  requireProgram,
} from './harness.js';

const { positionals, values } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    before: { type: 'string' },
    heartbeat: { type: 'boolean' },
    'like-init': { type: 'boolean' },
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
  await withCluster(FIXED_HEARTBEAT, RUN, ['--nodes', '3', ...LIKE_INIT_BUT_FIXED], (other) =>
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
          Promise.all([
            compare(three, rival, values['like-init'] ? 'at most 0.4' : 'at most 1.3'),
            compare(one, rival, 'at most 0.25'),
          ]),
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
    const isLikeInit = (values['like-init'] || values.heartbeat) && !flags.includes(FIXED_HEARTBEAT);
    const settings = isLikeInit ? await cluster.initFlags() : [];
    const { endpoint, nodes }: Required<ClusterStatus> = JSON.parse(
      await cluster.conclave('up', ...flags, ...settings, '--endpoint', '--json'),
    );
    const usedMs = async (): Promise<number> =>
      [endpoint, ...nodes].reduce(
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
