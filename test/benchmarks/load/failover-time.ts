/** How long three nodes accept no writes after the leader is killed or paused. */
import { SimpleString } from '../../../src/base/resp/reply.js';
import type { BenchmarkCluster } from '../harness.js';
import { longestGap } from './endpoint-gap.js';

const CALL_MS_MAX = 10_000;

/** Leaves all nodes running. `round` chooses the follower that gets the writes. */
export async function failoverMs(cluster: BenchmarkCluster, round: number): Promise<number> {
  await cluster.conclave('wait', '--for', 'converged');
  const gapMs = await killLeader(cluster, round);
  await cluster.conclave('node', 'start', 'all');
  return gapMs;
}

/** As a client of the endpoint sees it. Leaves all nodes running. */
export async function endpointGapMs(cluster: BenchmarkCluster, fault: 'kill' | 'pause'): Promise<number> {
  await cluster.conclave('wait', '--for', 'healthy');
  const { REDIS_URL } = JSON.parse(await cluster.conclave('env', '--json'));
  const { id } = await cluster.leader();
  const gapMs = await longestGap(REDIS_URL, () => cluster.conclave('node', fault, id));
  await cluster.conclave('node', fault === 'kill' ? 'start' : 'resume', id);
  return gapMs;
}

/** Milliseconds from the kill until a write that was sent to a follower after it is acknowledged. */
async function killLeader(cluster: BenchmarkCluster, round: number): Promise<number> {
  const leader = await cluster.leader();
  const followers = cluster.members.filter((member) => member.id !== leader.id);
  const follower = followers[round % followers.length];
  if (follower === undefined) throw new Error('no follower');
  const connection = await cluster.connect(follower);
  try {
    await connection.call(['SET', 'before', 'x'], CALL_MS_MAX);
    process.kill(leader.pid, 'SIGKILL');
    const killed = performance.now();
    for (;;) {
      const reply = await connection.call(['SET', 'after', 'x'], CALL_MS_MAX);
      if (reply instanceof SimpleString) return performance.now() - killed;
    }
  } finally {
    connection.close();
  }
}
