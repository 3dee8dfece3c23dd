/** Uses all three exports with their types. */
import { connect, startCluster, type TestCluster } from 'conclave';
import { createRaftCore, type Role } from 'conclave/raft';
import { Ring } from 'conclave/ring';

async function main(): Promise<void> {
  await using cluster: TestCluster = await startCluster({ nodes: 1 });
  const role: Role = createRaftCore({ id: 'a', voters: ['a', 'b'], random: Math.random }).role;
  await using client = await connect(cluster.url);
  await using lock = await client.lock('role');
  lock.signal.throwIfAborted();
  await client.put(Ring.of(['a']).lookup('key'), role, { fence: lock });
  for await (const change of client.watch({ key: 'a', initial: true })) if (change.last) break;
  if ((await cluster.get('a')) !== 'follower') throw new Error('The value is missing.');
}

void main();
