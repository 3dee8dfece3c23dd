/** A queue, a lock and a broadcast that were written for Redis run unchanged on etcd. */
import { afterAll, beforeAll, describe } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { Conclave } from '../commands/conclave.js';
import { attach, Etcd } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { testProgram } from './programs.js';

async function twoGateways() {
  const etcd = await Etcd.start();
  return [await attach(etcd), await attach(etcd)].map(({ result }) => ({
    id: 'gateway',
    port: result.port!,
  }));
}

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
  testProgram('the adapter of socket.io', twoGateways, { countsAllNodes: true });
});
