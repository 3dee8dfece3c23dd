/**
 * Measures the processor time of an idle dashboard at 160x48, and that of another build in the same seconds. Each shows a cluster of
 * its own build. Goal: a fifth of the time of 0.5.0.
 *
 * `npm run benchmark -- dashboard-idle OTHER/bin/run.js [FLAGS OF UP...]`. It needs Linux.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { BenchmarkCluster, report } from './harness.js';
import { OpenDashboard } from './load/open-dashboard.js';

/** A new dashboard polls more often, and Node.js still collects the garbage of its start. */
const SETTLE_MS = 15_000;
const MEASURED_MS = 30_000;

const [otherBuild, ...flags] = process.argv.slice(3);
if (otherBuild === undefined) {
  console.error('Usage: npm run benchmark -- dashboard-idle OTHER/bin/run.js [FLAGS OF UP...]');
  process.exit(2);
}

async function idleMs(cluster: BenchmarkCluster): Promise<number> {
  const dashboard = new OpenDashboard(cluster, { cols: 160, rows: 48 });
  await dashboard.drawn(/quorum \d|serving/);
  await sleep(SETTLE_MS);
  const before = dashboard.processorSeconds;
  await sleep(MEASURED_MS);
  const usedMs = 1000 * (dashboard.processorSeconds - before);
  await dashboard.close();
  return usedMs;
}

await BenchmarkCluster.run((own) =>
  BenchmarkCluster.run(async (other) => {
    for (const cluster of [own, other]) await cluster.conclave('up', ...flags);
    const usedMs = await Promise.all([idleMs(own), idleMs(other)]);
    report(
      'idle dashboard of this build and the other',
      usedMs,
      `ms in ${MEASURED_MS / 1000} s`,
      'at most 0.2',
    );
  }, otherBuild),
);
process.exit(0);
