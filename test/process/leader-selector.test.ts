/** The selector `leader` during an election. */
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../src/cluster/library/index.js';

test('waits for the next leader while a majority runs, and fails once none does', async () => {
  const cluster = await startCluster({ nodes: 3 });
  onTestFinished(() => cluster.stop());
  const first = await cluster.kill('leader');
  expect(await cluster.kill('leader')).not.toEqual(first);
  await expect(cluster.kill('leader')).rejects.toMatchObject({ code: 'NO_LEADER' });
});
