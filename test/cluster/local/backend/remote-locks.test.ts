/** Whether the holder of a lock counts a sleep of its machine depends on where the cluster runs. */
import { expect, onTestFinished, test } from 'vitest';
import { LocalBackend } from '../../../../src/cluster/local/backend/local-backend.js';
import type { EtcdAccess } from '../../../../src/contracts/configuration/configuration.js';
import { clusterRecord } from '../cluster-record.js';
import { Desk } from '../memory/desk.js';

test.each([
  ['an attached etcd', { attached: { access: {} as EtcdAccess, isGatewayKept: true } }, true],
  ['a local etcd', { etcdProgram: '/etcd' }, false],
])('the locks of %s know whether they are remote', async (_, kind, isRemote) => {
  const record = clusterRecord([{ id: 'n1', host: '127.0.0.1', clientPort: 1 }], { engine: 'etcd', ...kind });
  const backend = new LocalBackend(new Desk().home, record);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 1000 });
  onTestFinished(() => keys.close());
  expect(Object(keys.locks).connections.options.isRemote).toBe(isRemote);
});
