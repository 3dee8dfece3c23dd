/** Measures how long three nodes accept no writes after the leader is killed. Goal: a median of 600 ms. */
import { BenchmarkCluster, summary } from './harness.js';
import { failoverMs } from './load/failover-time.js';

const ROUNDS = 20;

await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const gaps: number[] = [];
  while (gaps.length < ROUNDS) gaps.push(await failoverMs(cluster, gaps.length));
  console.log(`from SIGKILL of the leader to the next acknowledged write: ${summary(gaps, 'ms')}`);
});
