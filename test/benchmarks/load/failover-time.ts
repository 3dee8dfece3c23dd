/** How long three nodes serve no requests after the leader is killed or paused. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import type { BenchmarkCluster } from '../harness.js';
import { longestGap } from './endpoint-gap.js';

const CALL_MS_MAX = 10_000;

/** Long enough for a leader with the adaptive heartbeat to become idle. As much again at random covers every moment of its interval. */
const IDLE_MS = 1000;
const LOAD_MS = 300;
const REQUESTS = { read: ['GET', 'before'], write: ['SET', 'after', 'x'] } as const;

type Fault = 'kill' | 'kill under load' | 'pause';

/** Leaves all nodes running. `round` chooses the follower that gets the requests. */
export async function failoverMs(
  cluster: BenchmarkCluster,
  round: number,
  fault: Fault = 'kill',
  request: 'read' | 'write' = 'write',
): Promise<number> {
  await cluster.conclave('wait', '--for', 'converged');
  const { id, pid } = await cluster.leader();
  const gapMs = await strikeLeader(cluster, { id, pid }, round, fault, REQUESTS[request]);
  await cluster.conclave('node', fault === 'pause' ? 'resume' : 'start', id);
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

/** Milliseconds from the signal until a request that was sent to a follower after it succeeds. */
async function strikeLeader(
  cluster: BenchmarkCluster,
  leader: { id: string; pid: number },
  round: number,
  fault: Fault,
  request: readonly string[],
): Promise<number> {
  const followers = cluster.members.filter((member) => member.id !== leader.id);
  const follower = followers[round % followers.length];
  if (follower === undefined) throw new Error('no follower');
  const connection = await cluster.connect(follower);
  try {
    const loadEndsMs = performance.now() + (fault === 'kill under load' ? LOAD_MS : 0);
    do await connection.call(['SET', 'before', 'x'], CALL_MS_MAX);
    while (performance.now() < loadEndsMs);
    if (fault !== 'kill under load') await sleep(IDLE_MS * (1 + Math.random()));
    process.kill(leader.pid, fault === 'pause' ? 'SIGSTOP' : 'SIGKILL');
    const killed = performance.now();
    for (;;) {
      const reply = await connection.call(request, CALL_MS_MAX);
      if (!(reply instanceof ErrorReply)) return performance.now() - killed;
    }
  } finally {
    connection.close();
  }
}
