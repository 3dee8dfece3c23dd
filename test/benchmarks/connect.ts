/**
 * Measures new connections to a cluster without a password: `npm run benchmark -- connect [SECONDS]`. A client that connects, sends PING and
 * closes, again and again, may take 5 times as long as on Redis, and in its last 10 s 1.3 times as long as in its first. 1,000 clients at once
 * may take twice as long at the endpoint as at a node.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { alternately, BenchmarkCluster, median, requireProgram, timed } from './harness.js';

const SECONDS = Number(process.argv[3] ?? 60);
const PART_SECONDS = 10;
const AT_ONCE = 1000;
const ROUNDS = 7;

function visit(port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port }).on('error', reject);
    socket.once('data', (reply) => {
      socket.destroy();
      if (String(reply) === '+PONG\r\n') resolve();
      else reject(new Error(`unexpected reply: ${reply}`));
    });
    socket.write('PING\r\n');
  });
}

/** The mean time of a visit, in microseconds. */
async function visitFor(seconds: number, port: number): Promise<number> {
  const sinceMs = performance.now();
  let count = 0;
  for (; performance.now() - sinceMs < 1000 * seconds; count += 1) await visit(port);
  return (1000 * (performance.now() - sinceMs)) / count;
}

requireProgram('redis-server');
await BenchmarkCluster.run(async (cluster) => {
  // The harness would otherwise leave the endpoint out.
  await cluster.conclave('up', '--standalone');
  const endpoint = Number(JSON.parse(await cluster.conclave('env', '--json')).REDIS_PORT);
  const node = cluster.members[0]?.clientPort ?? 0;
  const redisPort = endpoint + 50;
  const redis = spawn('redis-server', ['--bind', '127.0.0.1', '--port', `${redisPort}`, '--save', '']);
  try {
    await once(redis.stdout, 'data');
    await sleep(500);
    // The machine's speed varies, so Redis has a short turn after each second.
    const turns: { own: number; onRedis: number }[] = [];
    while (turns.length < SECONDS)
      turns.push({ own: await visitFor(1, endpoint), onRedis: await visitFor(0.25, redisPort) });
    const ratios = turns.map(({ onRedis, own }) => own / onRedis);
    const growth = median(ratios.slice(-PART_SECONDS)) / median(ratios.slice(0, PART_SECONDS));
    console.log(
      `one after another: ${median(turns.map(({ own }) => own)).toFixed(0)} µs, ${median(ratios).toFixed(2)} times as long as on Redis; last to first 10 s ${growth.toFixed(2)}`,
    );
  } finally {
    redis.kill();
  }
  const burst = (port: number) => () =>
    timed(() => Promise.all(Array.from({ length: AT_ONCE }, () => visit(port))));
  const [endpointMs, nodeMs] = await alternately(burst(endpoint), burst(node), ROUNDS);
  console.log(
    `${AT_ONCE} at once: ${endpointMs.toFixed(0)} ms at the endpoint, ${nodeMs.toFixed(0)} ms at a node; ratio ${(endpointMs / nodeMs).toFixed(2)}`,
  );
});
