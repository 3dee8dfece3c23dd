/** Leases and clocks on a real etcd, as the tools show them. */
import { describe, expect, test } from 'vitest';
import { eventually } from '../../eventually.js';
import { attach, Etcd } from './attached-etcd.js';
import { hasEtcd } from './etcd-cluster.js';

const HOUR_MS = 3_600_000;
const isAbout =
  (seconds: number) =>
  (left: unknown): boolean =>
    Number(left) > seconds - 30 && Number(left) <= seconds + 3;

describe.skipIf(!hasEtcd)('leases (needs etcd)', () => {
  test('of other programs give their time to copies and to renamed keys', async () => {
    const etcd = await Etcd.start();
    const { ask, conclave } = await attach(etcd);
    await ask('SET b cached');
    const grantedMs = Date.now();
    await etcd.call('lease/grant', { TTL: 500, ID: 77 });
    for (const key of ['a', 'b']) await etcd.put(`conclave/0/${key}`, '1', 77);
    await ask('RENAME b c');
    const copy = await attach(etcd, ['--prefix', 'copy/', '--cluster', 'copy'], conclave);
    await conclave.output('move', '--from', 'default', '--to', 'copy');
    for (const key of ['a', 'c']) {
      expect(await copy.ask(`PEXPIRETIME ${key}`)).toBeGreaterThan(grantedMs + 497_000);
      expect(await copy.ask(`TTL ${key}`)).toBeLessThanOrEqual(503);
    }
  });
});

describe.skipIf(!hasEtcd)('a step of the wall clock (needs etcd)', () => {
  test('leaves a new key its time in either direction, and is reported until it is undone', async () => {
    const etcd = await Etcd.start();
    const { ask, conclave, setClock } = await attach(etcd);
    for (const aheadMs of [HOUR_MS, -HOUR_MS, 10_000]) {
      setClock(aheadMs);
      await ask('SET relative v EX 600');
      await ask(`SET absolute v PXAT ${Date.now() + aheadMs + 600_000}`);
      for (const key of ['relative', 'absolute']) {
        const lease = await etcd.call('lease/timetolive', {
          ID: (await etcd.find(`conclave/0/${key}`))?.lease,
        });
        expect(lease).toMatchObject({ TTL: expect.toSatisfy(isAbout(600)) });
        expect(await ask(`TTL ${key}`)).toSatisfy(isAbout(600));
      }
    }
    await eventually(async () =>
      expect(await conclave.output('status')).toMatch(/about (9|10|11) s ahead of/),
    );
    expect((await conclave.run(['doctor'])).stdout).toContain('Synchronize');
    setClock(0);
    await eventually(async () => expect(await conclave.json('status')).not.toHaveProperty('warnings'));
  });
});
