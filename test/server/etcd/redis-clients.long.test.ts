/** Common Redis clients, unchanged, with gateways to an etcd cluster of three members. */
import { afterAll, beforeAll, describe } from 'vitest';
import { testRedisClients } from '../../process/redis-clients.js';
import { EtcdCluster, hasEtcd, STEADY } from './etcd-cluster.js';
import { portsFor, ready } from './ready-gateways.js';

describe.skipIf(!hasEtcd)('through a gateway to etcd (needs etcd)', () => {
  let cluster: EtcdCluster;

  beforeAll(async () => {
    cluster = EtcdCluster.start(await portsFor(3), STEADY);
    cluster.startGateways();
    await ready(cluster);
  });

  afterAll(() => cluster.stop());

  testRedisClients('gateway', async () => cluster.nodes[0]!.port);
});
