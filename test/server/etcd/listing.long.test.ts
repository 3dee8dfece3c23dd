/** SCAN, KEYS and backups while keys change and etcd compacts its history. */
import { describe, expect, test } from 'vitest';
import { METHODS } from '../../../src/contracts/etcd/messages.js';
import { attach, Etcd, fill, scan, startProxy } from './attached-etcd.js';
import { hasEtcd } from './etcd-cluster.js';

const { range } = METHODS;

describe.skipIf(!hasEtcd)('listing keys (needs etcd)', () => {
  test('a scan that changes gateways misses no key, whatever happens between its pages', async () => {
    const etcd = await Etcd.start();
    const [first, second] = [await attach(etcd), await attach(etcd)];
    await second.ask('SCAN 0');
    const keys = await fill(first, 100);
    expect(await scan([first, second])).toEqual(keys);
    expect(await scan([first], () => etcd.compact())).toEqual(keys);
    expect([...new Set(await scan([first, second], () => etcd.compact()))]).toEqual(keys);
    expect(await scan([first, second], (page) => first.ask(`DEL ${page.join(' ')}`))).toEqual(keys);
  });

  test('a page costs a page, and a compaction is not a lost majority', async () => {
    const etcd = await Etcd.start();
    const proxy = await startProxy(etcd);
    const gateway = await attach(proxy);
    const keys = await fill(gateway, 10_100);
    const pages: number[] = [];
    let compactions = 0;
    proxy.intercept = async (path, request, forward) => {
      const answer = await forward();
      // The gateway also looks for unused parts of collections from time to time.
      if (path !== range.path || request.includes('conclave/parts/')) return answer;
      pages.push(range.answer.decode(answer).keyValues.length);
      if (compactions-- > 0) await etcd.compact();
      return answer;
    };
    await gateway.ask('SCAN 0 COUNT 10');
    expect.soft(pages).toEqual([11]);
    expect(await scan([gateway])).toEqual(keys);
    expect(pages.length).toBeLessThan(12);
    compactions = 1;
    expect.soft(await gateway.ask('KEYS *')).toHaveLength(keys.length);
    await gateway.ask('BACKUP BEGIN');
    await etcd.compact();
    expect(await gateway.ask('BACKUP NEXT')).toMatch(/^TRYAGAIN etcd compacted/);
  });

  test('expired keys are left out although names come without leases, as in etcd 3.7', async () => {
    const proxy = await startProxy(await Etcd.start());
    proxy.intercept = async (path, request, forward) => {
      const answer = await forward();
      if (path !== range.path || !range.request.decode(request).keysOnly) return answer;
      const page = range.answer.decode(answer);
      const keyValues = page.keyValues.map((one) => ({ ...one, lease: 0n }));
      return range.answer.encode({ ...page, header: page.header ?? {}, keyValues });
    };
    const { ask, setClock } = await attach(proxy);
    await Promise.all(['SET gone 1 EX 100', 'SET kept 1'].map(ask));
    setClock(200_000);
    expect(await Promise.all(['KEYS *', 'DBSIZE', 'SCAN 0'].map(ask))).toEqual([
      ['kept'],
      1,
      ['0', ['kept']],
    ]);
  });
});
