/** Large collections at the limits of a real etcd. */
import { describe, expect, test } from 'vitest';
import { Etcd } from '../attached-etcd.js';
import { hasEtcd } from '../etcd-cluster.js';
import { RealGateway, storedParts } from './real-gateway.js';
import { items } from './small-parts.js';

const LIST = items(60);

describe.skipIf(!hasEtcd)('large collections (needs etcd)', () => {
  test('a full etcd serves its collections, and loses its garbage too', async () => {
    const etcd = await Etcd.start('--quota-backend-bytes=1000000');
    const writer = new RealGateway(etcd, { chunkBytes: 100_000 });
    for (const key of ['l', 'a', 'b']) await writer.ask(['RPUSH', key, ...LIST]);
    await expect.poll(() => writer.ask(['RPUSH', 'l', 'x'.repeat(2_000_000)])).toMatch(/^MISCONF/);
    const reader = new RealGateway(etcd);
    expect(await reader.ask('LRANGE a 0 -1', 'LRANGE b 0 -1')).toEqual([LIST, LIST]);
    expect(await new RealGateway(etcd, { sweepMs: 50 }).ask('FLUSHALL')).toBe('OK');
    await expect.poll(() => storedParts(etcd)).toEqual([]);
  });

  test('a prefix that has keys gets parts too, so a collection can outgrow a request', async () => {
    const etcd = await Etcd.start('--max-request-bytes=20000');
    await etcd.put('p/0/old', '1');
    await new RealGateway(etcd, { chunkBytes: 9000 }).ask(['RPUSH', 'l', ...items(3000)]);
    expect(await new RealGateway(etcd).ask('LRANGE l 0 -1')).toEqual(items(3000));
  });

  test.each([128, 1000])(
    'etcd alone limits the keys of a script, here to %i, and parts take none of them',
    async (limit) => {
      const etcd = await Etcd.start(`--max-txn-ops=${limit}`);
      const gateway = new RealGateway(etcd, { inlineBytesMax: 100_000 });
      const push = (count: number) =>
        gateway.ask(['EVAL', `for i = 1, ${count} do redis.call('RPUSH', i, ('x'):rep(30)) end`, '0']);
      expect(await push(limit + 1)).toMatch(/^NOTSUPPORTED .* --max-txn-ops 16384$/);
      expect(await gateway.ask('DBSIZE')).toBe(0);
      for (const _ of [1, 2]) expect(await push(limit === 128 ? limit : limit - 1)).toBe(null);
      expect(await new RealGateway(etcd).ask('LLEN 128')).toBe(2);
    },
  );
});
