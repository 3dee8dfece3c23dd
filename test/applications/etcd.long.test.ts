/** A queue and a lock that were written for Redis run unchanged on etcd. */
import { afterAll, beforeAll, describe } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { Conclave } from '../commands/conclave.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { testProgram } from './programs.js';

describe.skipIf(!hasEtcd)('on etcd (needs etcd)', () => {
  let conclave: Conclave;
  let status: ClusterStatus;

  beforeAll(async () => {
    conclave = new Conclave();
    status = JSON.parse(await conclave.output('up', '--engine', 'etcd', '--nodes', '1', '--json'));
  });

  afterAll(() => conclave.remove());

  testProgram('bullmq', async () => status.nodes);
  testProgram('redlock', async () => status.nodes);
});
