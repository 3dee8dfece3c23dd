import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { attach, Etcd, fill, newHome, numbered, scan, startProxy } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { BUILDING, hasHistory, releasedProgram } from './previous-release.js';

const MARK = 'conclave/parts/enabled';
const ELEMENTS = numbered(2000);
const PUSHES = 60;

const previousHome = async () => newHome(await releasedProgram());
const markIn = async (etcd: Etcd) => atob((await etcd.find(MARK))?.value ?? '');

/** The previous release has stored a large list. */
async function sharedPrefix(...options: string[]) {
  const etcd = await Etcd.start(...options);
  const old = await attach(etcd, [], await previousHome());
  await old.ask(`RPUSH list ${ELEMENTS.join(' ')}`);
  return { etcd, old };
}

describe.skipIf(!hasHistory || !hasEtcd)(
  'beside the previous release (needs etcd and the Git history)',
  BUILDING,
  () => {
    test('both share contested collections, expiring fields, leases and scans', async () => {
      const { etcd, old } = await sharedPrefix();
      const current = await attach(etcd);
      const both = [old, current];
      // Each push is long enough to add a part.
      const pushed = (at: number) => numbered(PUSHES).map((name) => `${at}${name}${'x'.repeat(600)}`);
      const lengths = await Promise.all(
        both.map(async ({ ask }, at) => {
          const replies: unknown[] = [];
          for (const element of pushed(at)) replies.push(await ask(`RPUSH list ${element}`));
          return replies;
        }),
      );
      expect(lengths.flat().sort()).toEqual(numbered(2 * PUSHES).map((_, at) => ELEMENTS.length + 1 + at));
      expect(await markIn(etcd)).toBe('4');
      expect([await old.ask('COPY list copy'), await old.ask('RENAME list renamed')]).toEqual([1, 'OK']);
      const list = (await old.ask('LRANGE renamed 0 -1')) as string[];
      for (const at of [0, 1]) expect(list.filter((one) => one.startsWith(`${at}`))).toEqual(pushed(at));
      for (const key of ['copy', 'renamed']) expect(await current.ask(`LRANGE ${key} 0 -1`)).toEqual(list);

      const timeMs = Date.now() + 3_600_000;
      await expect.poll(() => old.ask('HSETEX small EX 900 FIELDS 1 a 1')).toBe(1);
      await old.ask(`HSET large a 1 ${ELEMENTS.join(' ')}`);
      for (const key of ['small', 'large']) {
        expect(await current.ask(`HPEXPIREAT ${key} ${timeMs} FIELDS 1 a`)).toEqual([1]);
        expect(await old.ask(`HSET ${key} b 1`)).toBe(1);
        await current.ask(`PEXPIREAT ${key} ${timeMs + 1}`);
        for (const { ask } of both) {
          expect(await ask(`HPEXPIRETIME ${key} FIELDS 2 a b`)).toEqual([timeMs, -1]);
          expect(await ask(`PEXPIRETIME ${key}`)).toBe(timeMs + 1);
        }
      }

      await old.ask('FLUSHALL');
      const keys = await fill(old, 50);
      expect([await scan(both), await scan(both.toReversed())]).toEqual([keys, keys]);

      // Each reads the clock of the other, or it would not name that gateway.
      current.setClock(3_600_000);
      await expect.poll(() => current.ask('GET first')).toMatch(/^MISCONF the clock/);
      await expect.poll(() => old.ask('ETCD STATUS').then(JSON.stringify)).toMatch(/that of the gateway at/);
    });

    test('a gateway starts on a full etcd, serves reads and deletions, and marks once there is room', async () => {
      const { etcd, old } = await sharedPrefix('--quota-backend-bytes=1000000');
      await expect.poll(() => old.ask(`SET filler ${'x'.repeat(300_000)}`)).toMatch(/^MISCONF/);
      // The previous release would write the mark again.
      await old.conclave.output('detach');
      await etcd.call('kv/deleterange', { key: btoa(MARK) });
      const { ask } = await attach(etcd);
      expect([await ask('LRANGE list 0 -1'), await ask('DEL filler')]).toEqual([ELEMENTS, 1]);
      await expect.poll(() => ask('RPUSH list lost')).toMatch(/^MISCONF/);
      expect(await markIn(etcd)).toBe('');

      const { header } = await etcd.call('maintenance/status');
      await etcd.call('kv/compaction', { revision: header.revision, physical: true });
      await etcd.call('maintenance/defragment');
      await etcd.call('maintenance/alarm', {
        action: 'DEACTIVATE',
        alarm: 'NOSPACE',
        memberID: header.member_id,
      });
      await expect.poll(() => markIn(etcd)).toBe('4');
      await ask('RPUSH list last');
      const again = await attach(etcd, [], await previousHome());
      expect(await again.ask('LRANGE list 0 -1')).toEqual([...ELEMENTS, 'last']);
    });

    test('neither the upgrade of a gateway nor its next restart refuses a write because it stops', async () => {
      const etcd = await startProxy(await Etcd.start());
      // A gateway without running writes stops at once, so some must always be under way.
      etcd.intercept = (path, _, forward) => sleep(path.endsWith('Txn') ? 60 : 0).then(forward);
      const [conclave, previous] = [newHome(), await previousHome()];
      const env = { CONCLAVE_HOME: conclave.home.folder };
      const { stdout } = await previous.run(['attach', '--etcd', etcd.url, '--gateway', '--json'], { env });
      const { port } = JSON.parse(stdout);
      const replies: string[] = [];
      let isOver = false;
      const writers = numbered(16).map(async (key, at) => {
        const client = new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: null });
        client.on('error', () => undefined);
        onTestFinished(() => {
          isOver = true;
          client.disconnect();
        });
        for (; !isOver; await sleep(3 * at)) replies.push(await client.set(key, '1').catch(String));
      });
      const progress = (count = replies.length) =>
        expect.poll(() => replies.slice(count + 100)).toContain('OK');
      await progress();
      await conclave.output('upgrade', '--timeout', '60s');
      await progress();
      for (const pid of conclave.pids()) process.kill(pid, 'SIGTERM');
      await expect.poll(() => conclave.pids()).toEqual([]);
      await conclave.output('up', '--timeout', '60s');
      await progress();
      isOver = true;
      await Promise.all(writers);
      expect(new Set(replies)).toEqual(new Set(['OK']));
    });
  },
);
