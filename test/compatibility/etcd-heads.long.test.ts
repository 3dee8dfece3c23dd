/** Backups and exports that have the head of a large collection on etcd, but not its content. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { attach, Etcd, numbered } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { STRUCTURES_DATABASE, withClient } from './sample-keys.js';
import { storedHome } from './stored-home.js';

const ELEMENTS = numbered(5000);
const PATIENT = ['--timeout', '60s'];

test('files with bare heads give their other keys, name the heads, and replace no collection', async () => {
  const conclave = await storedHome('7c832f9b-heads');
  const { folder } = conclave.home;
  const names = ['drafted', 'hash', 'list', 'scores', 'set', 'stream'].map((name) => `large:${name}`);
  const namesIn = (text: string) => [...new Set(text.match(/large:\w+/g))].sort();
  const ask = (...words: [string, ...string[]]) =>
    withClient(folder, (client) => client.select(STRUCTURES_DATABASE).then(() => client.call(...words)));
  const restored = await conclave.run(['restore', join(folder, 'keys.backup'), '--nodes', '1', ...PATIENT]);
  expect([restored.code, namesIn(restored.stderr)]).toEqual([1, names]);
  await ask('RPUSH', 'large:list', 'kept');
  for (const file of ['keys.backup', 'keys.redis'].map((name) => join(folder, name))) {
    for (const line of [
      ['import', file],
      ['reset', '--yes', '--data', file],
    ]) {
      const { code, message } = await conclave.failure(...line);
      expect([code, namesIn(message)]).toEqual(['BAD_DATA', names]);
    }
    expect(await withClient(folder, (client) => client.getdel('greeting'))).toBe('hello');
    const skipping = await conclave.run(['import', file, '--skip-invalid']);
    expect([skipping.code, namesIn(skipping.stderr)]).toEqual([0, names]);
    expect([await ask('DBSIZE'), await ask('LRANGE', 'large:list', '0', '-1')]).toEqual([1, ['kept']]);
  }
  expect(await conclave.output('get', 'greeting')).toBe('hello');
});

test.skipIf(!hasEtcd)(
  'a real string with the bytes of a head survives a backup and an export (needs etcd)',
  async () => {
    const etcd = await Etcd.start();
    const { ask, conclave } = await attach(etcd);
    const { folder } = conclave.home;
    await ask(`RPUSH key ${ELEMENTS.join(' ')}`);
    const head = Buffer.from((await etcd.find('conclave/0/key'))!.value, 'base64');
    await withClient(folder, (client) => client.set('key', head));
    for (const command of ['backup', 'export']) {
      await conclave.output(command, join(folder, command));
      await ask('DEL key');
      await conclave.output('import', join(folder, command));
      expect(await withClient(folder, (client) => client.getBuffer('key')), command).toEqual(head);
    }
  },
);
