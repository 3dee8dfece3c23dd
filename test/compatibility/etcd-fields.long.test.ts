/** Hash fields that expire, on a prefix that a gateway of 0.9.0 shares. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { attach, Etcd, newHome, numbered } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { BUILDING, buildRelease, hasHistory } from './build-release.js';

test.skipIf(!hasEtcd || !hasHistory)(
  'they need the confirmed upgrade, and 0.9.0 then fails on them instead of misreading them (needs etcd)',
  BUILDING,
  async () => {
    const etcd = await Etcd.start();
    const old = await attach(etcd, [], newHome(join(await buildRelease('7c832f9b'), 'bin', 'run.js')));
    await old.ask('HSET small a 1');
    await old.ask(`HSET large a 1 ${numbered(4000).join(' ')}`);
    const { ask, conclave } = await attach(etcd);
    expect(await conclave.json('upgrade')).toMatchObject({
      collections: 'parts',
      expiringFields: false,
      remaining: 'conclave upgrade --yes',
    });
    expect(await ask('INFO server')).toMatchObject({ text: expect.stringContaining('redis_version:7.0.15') });
    expect(await ask('HEXPIRE small 900 FIELDS 1 a')).toMatch(/^NOTSUPPORTED/);
    await conclave.output('attach', '--etcd', etcd.url, '--prefix', 'new/', '-c', 'new');
    await conclave.output('exec', '-c', 'new', 'HSETEX', 'small', 'EX', '900', 'FIELDS', '1', 'b', '1');
    for (const command of ['backup', 'export']) {
      const file = join(conclave.home.folder, command);
      await conclave.output(command, file, '-c', 'new');
      for (const line of [
        ['import', file],
        ['reset', '--yes', '--data', file],
      ])
        expect(await conclave.failure(...line)).toMatchObject({ code: 'UPGRADE_NEEDED' });
    }
    expect(await ask('HKEYS small')).toEqual(['a']);
    expect(await conclave.json('upgrade', '--yes')).toMatchObject({ expiringFields: true });

    for (const [key, size] of [
      ['small', 1],
      ['large', 2001],
    ]) {
      expect(await ask(`HEXPIRE ${key} 900 FIELDS 1 a`)).toEqual([1]);
      expect(await old.ask(`TYPE ${key}`)).toBe('hash');
      for (const command of [
        'HGET # a',
        'HLEN #',
        'HSET # b 1',
        'RENAME # other',
        'EXPIRE # 9',
        'GET #',
        'APPEND # x',
      ])
        expect(await old.ask(command.replace('#', `${key}`)), command).toMatch(/^(ERR parts of|WRONGTYPE)/);
      expect(await ask(`HPERSIST ${key} FIELDS 1 a`)).toEqual([1]);
      expect(await old.ask(`HLEN ${key}`)).toBe(size);
    }
  },
);
