import { expect, test } from 'vitest';
import { eventually } from '../../eventually.js';
import { Etcd } from './attached-etcd.js';
import { hasEtcd } from './etcd-cluster.js';
import { Gateway } from './locks/gateway.js';

test.skipIf(!hasEtcd)('a gateway compacts its own etcd when that grows (needs etcd)', async () => {
  const etcd = await Etcd.start();
  const gateway = await Gateway.start([{ endpoint: etcd.url }], { quotaBytes: 8_000_000 });
  const { revision } = (await etcd.put('early', '')).header;
  await eventually(async () => {
    await gateway.write(`SET long ${'x'.repeat(200_000)}`);
    await expect(etcd.call('kv/range', { key: btoa('early'), revision })).rejects.toThrow('compacted');
  });
});
