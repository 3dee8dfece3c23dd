/**
 * Measures the dashboard's tree of keys on one node. With 100,000 keys: the first screen, the whole tree against `scan --all`,
 * and their sizes against `redis-cli --memkeys` on a real Redis.
 * With a million: the delay of key presses, and the peak memory.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberAddress } from '../../src/contracts/configuration/configuration.js';
import { redis } from '../../src/verify/bench/rivals/redis.js';
import { withRival } from '../../src/verify/bench/rivals/rival.js';
import {
  alternately,
  BenchmarkCluster,
  program,
  RUN,
  report,
  requireProgram,
  summary,
  timed,
} from './harness.js';
import { fillKeys } from './load/fill-keys.js';
import { OpenDashboard } from './load/open-dashboard.js';

const VALUE_BYTES = 64;
const PRESS_PAUSE_MS = 100;
const RESCANS = 2;
const BRANCH = '+ bench:';

/** The time from pressing the keys until `wanted` is drawn. */
function answer(dashboard: OpenDashboard, keys: string, wanted: string | RegExp): Promise<number> {
  const drawn = dashboard.drawn(wanted);
  dashboard.press(keys);
  return timed(() => drawn);
}

async function scanAll(cluster: BenchmarkCluster): Promise<void> {
  const env = { ...process.env, CONCLAVE_HOME: cluster.home.folder };
  const [code] = await once(
    spawn(process.execPath, [RUN, 'scan', '--all'], { env, stdio: 'ignore' }),
    'exit',
  );
  if (code !== 0) throw new Error('scan --all failed');
}

async function open(cluster: BenchmarkCluster): Promise<OpenDashboard> {
  const dashboard = new OpenDashboard(cluster);
  await dashboard.drawn('leads');
  return dashboard;
}

/** Opens and cancels the line for a time to live, which nothing but a key draws, until the scan has ended. */
async function pressWhileScanning(dashboard: OpenDashboard): Promise<number[]> {
  const delays: number[] = [];
  let isScanning = true;
  void dashboard.drawn('No room to list').then(() => {
    isScanning = false;
  });
  while (isScanning) {
    delays.push(await answer(dashboard, 't', 'Time to live'), await answer(dashboard, '\r', 'quit'));
    await sleep(PRESS_PAUSE_MS);
  }
  return delays;
}

/** From the key 8 until the branch of all keys shows its memory. */
async function measureTree(cluster: BenchmarkCluster): Promise<number> {
  const dashboard = await open(cluster);
  const timeMs = await answer(dashboard, '8', /100,000 keys, [\d.]+ MiB/);
  await dashboard.close();
  return timeMs;
}

function againstMemkeys(cluster: BenchmarkCluster, node: MemberAddress): Promise<[number, number]> {
  const options = { isSpread: false, signal: new AbortController().signal };
  return withRival('redis', redis([]), options, async (system) => {
    const port = (await system?.target())?.servers[0]?.port ?? 0;
    await fillKeys({ ...node, clientPort: port }, 100_000, VALUE_BYTES);
    const memkeys = (): Promise<string> => program('redis-cli', ['-p', String(port), '--memkeys']);
    return alternately(
      () => measureTree(cluster),
      () => timed(memkeys),
    );
  });
}

requireProgram('redis-server');
requireProgram('redis-cli');
await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '1');
  const [node] = cluster.members;
  if (node === undefined) throw new Error('no node');
  await fillKeys(node, 100_000, VALUE_BYTES);
  const firstScreens: number[] = [];
  const openings: number[] = [];
  const wholeTree = async (): Promise<number> => {
    const dashboard = await open(cluster);
    const whole = timed(() => dashboard.drawn('100,000 keys in all'));
    firstScreens.push(await answer(dashboard, '8', BRANCH));
    await whole;
    openings.push(await answer(dashboard, '\r', /bench:\d/));
    await dashboard.close();
    return whole;
  };
  const times = await alternately(wholeTree, () => timed(() => scanAll(cluster)));
  report(
    '100,000 keys, from the key 8 to the whole tree, and the command scan --all',
    times,
    'ms',
    'at most 2',
  );
  console.log(`first screen: ${summary(firstScreens, 'ms')}`);
  console.log(`opening the branch of all keys: ${summary(openings, 'ms')}`);
  report(
    '100,000 keys, from the key 8 to their sizes, and redis-cli --memkeys on Redis',
    await againstMemkeys(cluster, node),
    'ms',
    'at most 2',
  );

  await fillKeys(node, 1_000_000, VALUE_BYTES);
  const dashboard = await open(cluster);
  await answer(dashboard, '8', BRANCH);
  await answer(dashboard, '\rj', /bench:\d/);
  const delays = await pressWhileScanning(dashboard);
  // Each scan leaves its index to the garbage collector, so the peak comes later.
  for (let round = 0; round < RESCANS; round += 1) {
    await answer(dashboard, 'r', 'Scanning');
    delays.push(...(await pressWhileScanning(dashboard)));
  }
  console.log(`a million keys, key presses during scans: ${summary(delays, 'ms')}`);
  console.log(`peak memory: ${Math.round(dashboard.peakBytes / 1e6)} MB (goal: under 300)`);
  await dashboard.close();
});
process.exit(0);
