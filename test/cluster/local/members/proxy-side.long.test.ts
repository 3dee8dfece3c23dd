/** In a partition, the application at the endpoint sees what `status` says. */
import { rmSync } from 'node:fs';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../../../src/cluster/api/status.js';
import { Conclave } from '../../../commands/conclave.js';

test('under Paxos, the proxy takes a side, and so does one that replaces it', async () => {
  const conclave = new Conclave({ timing: 'default' });
  onTestFinished(() => conclave.remove());
  await conclave.json('up', '--keep-connections', '--engine', 'paxos');
  const status = (): Promise<ClusterStatus> => conclave.json('status');
  const write = async (): Promise<string> => {
    const redis = new Redis((await status()).endpoint!.proxy!.port, { retryStrategy: null });
    onTestFinished(() => redis.disconnect());
    return redis.set('a', 1).catch((error: Error) => error.message);
  };
  expect(JSON.stringify(await conclave.json('fault', 'partition', 'n2,n3'))).not.toContain('p1');
  await conclave.json('node', 'kill', 'proxy');
  rmSync(conclave.home.nodeFolder('default', 'p1'), { recursive: true });
  // It reports the partition, and so ends with an error.
  await conclave.start(['doctor', '--fix']).outcome;
  expect((await status()).endpoint?.proxy).toMatchObject({
    id: 'p2',
    faults: ['link with n1 is cut'],
  });
  expect(await write()).toBe('OK');
  await conclave.json('node', 'kill', 'n3');
  expect((await status()).quorum).toBe(false);
  expect(await write()).toMatch(/^(CLUSTERDOWN|UNKNOWNOUTCOME)/);
});
