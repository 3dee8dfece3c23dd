/** Leases and clocks of gateways, also beside a gateway of the previous release. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { METHODS } from '../../../src/contracts/etcd/messages.js';
import { buildRelease } from '../../compatibility/build-release.js';
import { eventually } from '../../eventually.js';
import { attach, Etcd, fill, newHome, scan, startProxy } from './attached-etcd.js';
import { hasEtcd } from './etcd-cluster.js';

const HOUR_MS = 3_600_000;
const isAbout =
  (seconds: number) =>
  (left: unknown): boolean =>
    Number(left) > seconds - 30 && Number(left) <= seconds + 3;
const leasesFallTo = (etcd: Etcd, count: number): Promise<void> =>
  eventually(async () => expect(await etcd.countLeases()).toBe(count));

describe.skipIf(!hasEtcd)('leases (needs etcd)', () => {
  test('are revoked once they have no keys, and no sooner', async () => {
    const etcd = await Etcd.start();
    const { ask } = await attach(etcd);
    const timeMs = Date.now() + HOUR_MS;
    for (const key of ['a', 'b']) await ask(`SET ${key} 1 PXAT ${timeMs}`);
    for (const command of ['DEL a', 'RENAME b c', 'INCR c']) await ask(command);
    for (let count = 0; count < 100; count += 1) await ask('SET s v EX 86400');
    await leasesFallTo(etcd, 2);
    expect(await ask('MGET c s')).toEqual(['2', 'v']);
    await ask('PERSIST c');
    await leasesFallTo(etcd, 1);
    expect([await ask('GET c'), await ask('FLUSHALL')]).toEqual(['2', 'OK']);
    await leasesFallTo(etcd, 0);
  });

  test('are kept for a key that a restore has brought back', async () => {
    const etcd = await Etcd.start();
    const { ask, ready } = await attach(etcd);
    const timeMs = Date.now() + HOUR_MS;
    for (const key of ['a', 'b']) await ask(`SET ${key} 1 PXAT ${timeMs}`);
    const restore = await etcd.snapshot();
    await ready();
    await ask('DEL a');
    await restore();
    await ready();
    for (const command of ['DEL b', 'SET later 1 EX 500', 'DEL later']) await ask(command);
    await leasesFallTo(etcd, 1);
    expect(await ask('GET a')).toBe('1');
  });

  test('are kept for a write that may still arrive', async () => {
    const etcd = await Etcd.start();
    const proxy = await startProxy(etcd);
    const { ask } = await attach(proxy);
    let deliver: (() => Promise<Buffer>) | undefined;
    proxy.intercept = (path, request, forward) => {
      if (path !== METHODS.transaction.path || !request.includes('conclave/0/a') || deliver) return forward();
      deliver = forward;
      return Promise.reject(new Error('delayed'));
    };
    expect(await ask('SET a 1 EX 900')).toMatch(/^UNKNOWNOUTCOME/);
    const { leases } = await etcd.call('lease/leases');
    for (const command of ['SET later 1 EX 500', 'DEL later']) await ask(command);
    await leasesFallTo(etcd, 1);
    expect((await etcd.call('lease/leases')).leases).toEqual(leases);
    // After the later writes, the barrier keeps this one from taking effect.
    await deliver?.();
    expect(await ask('GET a')).toBeNull();
  });

  test('are kept for a write that waits for its other leases', async () => {
    const proxy = await startProxy(await Etcd.start());
    const { ask } = await attach(proxy);
    let grants = 0;
    proxy.intercept = (path, _request, forward) =>
      path === METHODS.leaseGrant.path && grants++ > 0 ? sleep(600).then(forward) : forward();
    for (const command of ['MULTI', 'SET a 1 EX 500', 'SET b 1 EX 600']) await ask(command);
    expect([await ask('EXEC'), grants]).toEqual([['OK', 'OK'], 2]);
  });

  test('are not shared with another prefix', async () => {
    const etcd = await Etcd.start();
    const gateways = [await attach(etcd), await attach(etcd, ['--prefix', 'other/'])];
    for (const timeMs of [Date.now() + 50_000, Date.now() + HOUR_MS]) {
      for (const { ask } of gateways) {
        expect([await ask(`SET a 1 PXAT ${timeMs}`), await ask('PEXPIRETIME a')]).toEqual(['OK', timeMs]);
      }
      expect((await etcd.find('conclave/0/a'))?.lease).not.toBe((await etcd.find('other/0/a'))?.lease);
    }
  });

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

  test('revives no key', async () => {
    const etcd = await Etcd.start();
    const { ask, setClock } = await attach(etcd);
    for (const command of ['SET seen 1 EX 600', 'SET unseen 1 EX 3600', 'SET kept 1 EX 7200'])
      await ask(command);
    setClock(HOUR_MS + 1);
    expect(await ask('GET seen')).toBeNull();
    setClock(0);
    expect([await ask('MGET seen unseen kept'), await ask('KEYS *')]).toEqual([[null, null, '1'], ['kept']]);
    for (const key of ['seen', 'unseen']) {
      await eventually(async () => expect(await etcd.find(`conclave/0/${key}`)).toBeUndefined());
    }
    expect([await ask('SET unseen 2 NX EX 3598'), await ask('GET unseen')]).toEqual(['OK', '2']);
  });

  test.each(['KEYS *', 'SCAN 0', 'DBSIZE'])('revives no key that %s has left out', async (listing) => {
    const etcd = await Etcd.start();
    const { ask, setClock } = await attach(etcd);
    const empty = await ask(listing);
    await ask('SET a 1 EX 600');
    setClock(HOUR_MS);
    expect(await ask(listing)).toEqual(empty);
    setClock(0);
    expect(await ask('GET a')).toBeNull();
  });
});

test.skipIf(!hasEtcd)(
  'gateways of this and the previous release share keys, leases and scans (needs etcd)',
  { timeout: 600_000 },
  async () => {
    const program = join(await buildRelease('7a08f8db'), 'bin', 'run.js');
    const etcd = await Etcd.start();
    const [old, current] = [
      await attach(etcd, ['--prefix', 'app1'], newHome(program)),
      await attach(etcd, ['--prefix', 'app1']),
    ];
    const keys = await fill(old, 50);
    expect(await scan([old, current])).toEqual(keys);
    expect([...new Set(await scan([current, old]))]).toEqual(keys);
    const [soonMs, lateMs] = [Date.now() + 50_000, Date.now() + HOUR_MS];
    await current.ask(`SET short 1 PXAT ${soonMs}`);
    await current.ask(`SET long 1 PXAT ${lateMs}`);
    await old.ask(`SET old 1 PXAT ${lateMs}`);
    expect(await old.ask('PEXPIRETIME short')).toBe(soonMs);
    expect(await old.ask('TTL long')).toSatisfy(isAbout(3600));
    expect([await old.ask('INCR long'), await current.ask('INCR old')]).toEqual([2, 2]);
    for (const key of ['long', 'old']) expect(await current.ask(`PEXPIRETIME ${key}`)).toBe(lateMs);
    const count = await etcd.countLeases();
    await current.ask('DEL long');
    await leasesFallTo(etcd, count - 1);

    const env = { CONCLAVE_HOME: old.conclave.home.folder };
    expect(await current.conclave.run(['status'], { env })).toMatchObject({ code: 0 });
    for (const pid of old.conclave.pids()) process.kill(pid, 'SIGKILL');
    await eventually(() => expect(old.conclave.pids()).toEqual([]));
    expect(await current.conclave.run(['get', 'old'], { env })).toMatchObject({ stdout: '2' });
  },
);
