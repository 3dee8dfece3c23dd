/** The selector `leader` during an election. */
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../src/cluster/library/index.js';
import { Conclave } from '../commands/conclave.js';

test('waits for the next leader while a majority runs, and fails once none does', async () => {
  const cluster = await startCluster({ nodes: 3, endpoint: false });
  onTestFinished(() => cluster.stop());
  const first = await cluster.kill('leader');
  expect(await cluster.kill('leader')).not.toEqual(first);
  await expect(cluster.kill('leader')).rejects.toMatchObject({ code: 'NO_LEADER' });
});

test('a step of a schedule is skipped instead, so that later ones are on time', async () => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  await conclave.output('up', '--election-timeout', '3000', '--no-adaptive-heartbeat');
  const { stdout } = await conclave.run(['fault', 'schedule', '-'], {
    input: '0s kill leader\n0s kill leader\n',
  });
  expect(stdout).toContain('kill leader: not possible');
});
