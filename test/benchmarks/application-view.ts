/**
 * Keeps the dashboard's view of the application open while redis-benchmark sends as much as it can. For each tenth of the time, it
 * prints the slowest key press and the peak memory so far. The argument is the time in seconds (default: 600).
 */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { BenchmarkCluster, requireProgram, summary, timed } from './harness.js';
import { OpenDashboard } from './load/open-dashboard.js';

const PARTS = 10;
const PRESS_PAUSE_MS = 500;
const TITLES = ['[BUSIEST]', '[SLOWEST]', '[CLIENTS]', '[COMMANDS]'];
const partMs = (1000 * Number(process.argv[3] ?? 600)) / PARTS;

requireProgram('redis-benchmark');
await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const dashboard = new OpenDashboard(cluster);
  await dashboard.drawn('leads');
  const options = ['-p', String(await cluster.leaderPort()), '-c', '64', '-r', '10000', '-l'];
  const load = spawn('redis-benchmark', [...options, 'SET', 'key:__rand_int__', 'x'.repeat(100)], {
    stdio: 'ignore',
  });
  try {
    dashboard.press('9');
    await dashboard.drawn('SAMPLED');
    for (let part = 1; part <= PARTS; part += 1) {
      const delays: number[] = [];
      const endMs = performance.now() + partMs;
      while (performance.now() < endMs) {
        for (const title of TITLES) {
          const drawn = dashboard.drawn(title);
          dashboard.press('\x1b[C');
          delays.push(await timed(() => drawn));
          await sleep(PRESS_PAUSE_MS);
        }
      }
      console.log(
        `part ${part}: key presses, ${summary(delays, 'ms')}; peak memory ${Math.round(dashboard.peakBytes / 1e6)} MB`,
      );
    }
  } finally {
    load.kill();
    await dashboard.close();
  }
});
process.exit(0);
