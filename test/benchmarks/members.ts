/**
 * Grows a cluster from 3 to 7 nodes and shrinks it to 3, under load. Measures how long no client gets an answer, with and
 * without a node that is killed in each step.
 */
import { BenchmarkCluster, timed } from './harness.js';
import { ServiceGap } from './load/service-gap.js';

const VICTIMS = ['no node', 'a follower', 'the leader'] as const;
type Victim = (typeof VICTIMS)[number];

/** Adds or removes two nodes. The step to 3 nodes removes the leader. */
async function resize(
  cluster: BenchmarkCluster,
  gap: ServiceGap,
  size: number,
  victim: Victim,
): Promise<void> {
  const { members } = cluster;
  const leader = await cluster.leader();
  const followers = members.filter(({ id }) => id !== leader.id);
  const killed = { 'no node': null, 'a follower': await cluster.status(followers[0]!), 'the leader': leader }[
    victim
  ];
  const leaving = (size === 3 ? [...followers, leader] : followers).slice(-2).map(({ id }) => id);
  const words = size > members.length ? ['add', '2'] : ['remove', leaving.join(',')];
  gap.take();
  const change = timed(() => cluster.conclave('node', ...words, '--timeout', '60s'));
  if (killed !== null) process.kill(killed.pid, 'SIGKILL');
  const tookMs = Math.round(await change);
  console.log(
    `  from ${members.length} to ${size} nodes: ${tookMs} ms, longest gap ${Math.round(gap.take())} ms`,
  );
  await cluster.conclave('node', 'start', 'all');
  await cluster.conclave('wait', '--for', 'healthy');
}

for (const victim of VICTIMS) {
  console.log(`${victim} is killed in each step`);
  await BenchmarkCluster.run(async (cluster) => {
    await cluster.conclave('up', '--nodes', '3');
    const gap = new ServiceGap(cluster);
    try {
      for (const size of [5, 7, 5, 3]) await resize(cluster, gap, size, victim);
    } finally {
      await gap.stop();
    }
  });
}
