/** Uses all three exports with their types. */
import { startCluster, type TestCluster } from 'conclave';
import { createRaftCore, type Role } from 'conclave/raft';
import { Ring } from 'conclave/ring';

async function main(): Promise<void> {
  await using cluster: TestCluster = await startCluster({ nodes: 1 });
  const role: Role = createRaftCore({ id: 'a', voters: ['a', 'b'], random: Math.random }).role;
  await cluster.put(Ring.of(['a']).lookup('key'), role);
  if ((await cluster.get('a')) !== 'follower') throw new Error('The value is missing.');
}

void main();
