/** Parts on etcd beside 0.8.0, the last release that cannot read them. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execaNode } from 'execa';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Conclave } from '../commands/conclave.js';
import { attach, Etcd, newHome, numbered, startProxy } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { BUILDING, buildRelease, hasHistory } from './build-release.js';
import { STRUCTURES_DATABASE, withClient } from './sample-keys.js';
import { readJson } from './stored-folder.js';
import { storedHome } from './stored-home.js';

const ELEMENTS = numbered(5000);
const PATIENT = ['--timeout', '60s'];
const oldProgram = async () => join(await buildRelease('db357d01'), 'bin', 'run.js');

async function runOld({ home }: Conclave, ...args: string[]) {
  const options = { nodeOptions: [], env: { CONCLAVE_HOME: home.folder }, reject: false };
  return JSON.parse((await execaNode(await oldProgram(), [...args, '--json', ...PATIENT], options)).stdout);
}

async function expectOldRefused(conclave: Conclave) {
  await conclave.output('down');
  expect(await runOld(conclave, 'up')).toMatchObject({ error: { code: 'HOME_TOO_NEW' } });
}

describe.skipIf(!hasHistory || !hasEtcd)('beside 0.8.0 (needs etcd and the Git history)', BUILDING, () => {
  test('a shared prefix gets parts only once that is confirmed, and no copy then has a bare head', async () => {
    const etcd = await Etcd.start();
    const old = await attach(etcd, [], newHome(await oldProgram()));
    await old.ask(`RPUSH list ${ELEMENTS.join(' ')}`);
    const { ask, conclave, result } = await attach(etcd);
    const whole = { message: expect.stringMatching(/other machines.*conclave upgrade/s) };
    const short = { message: expect.stringContaining('--max-txn-ops 16384') };
    expect(result.advice).toMatchObject([whole, short]);
    await conclave.output('upgrade', '--keep-layout', '--yes');
    const behind = {
      host: 'far',
      port: 1,
      pid: 2,
      release: '0.0.1',
      reads: { keys: 2, values: 2, leases: 2 },
    };
    await etcd.call('lease/grant', { TTL: 500, ID: 77 });
    await etcd.put('conclave/gateways/far', JSON.stringify(behind), 77);
    await expect.poll(() => conclave.output('status')).toMatch(/cannot be seen.*far:1 +conclave 0\.0\.1/s);
    expect(await conclave.failure('upgrade', '--yes')).toMatchObject({
      code: 'UPGRADE_NEEDED',
      message: expect.stringMatching(/back:\n {2}far:1 .*pid 2$/),
    });
    await etcd.call('lease/revoke', { ID: 77 });
    expect(await conclave.output('upgrade')).toMatch(
      /cannot be seen.*must run conclave 0\.10\.0.*conclave upgrade --yes/s,
    );
    expect(await conclave.json('doctor')).toMatchObject({ healthy: true, advice: [whole, short] });
    await ask('RPUSH list new');
    await old.ask('RPUSH list old');
    expect(await old.ask('LRANGE list 0 -1')).toEqual([...ELEMENTS, 'new', 'old']);

    expect(await conclave.json('upgrade', '--yes')).toMatchObject({
      outcome: 'upgraded',
      collections: 'parts',
    });
    await ask('RPUSH list parts');
    for (const command of ['LRANGE list 0 -1', 'LLEN list', 'LPOP list', 'RPUSH list lost'])
      expect(await old.ask(command), command).toMatch(/^WRONGTYPE/);
    expect(await ask('LRANGE list 0 -1')).toEqual([...ELEMENTS, 'new', 'old', 'parts']);
    expect(await conclave.json('doctor')).toMatchObject({ healthy: true, advice: [short] });
    expect(await conclave.json('upgrade')).toMatchObject({ outcome: 'up to date', collections: 'parts' });

    await runOld(conclave, 'attach', '--etcd', etcd.url, '-c', 'old', '--gateway');
    await conclave.output('attach', '--etcd', etcd.url, '-c', 'copy', '--prefix', 'copy/');
    await conclave.output('put', 'list', 'kept', '-c', 'copy');
    const file = join(conclave.home.folder, 'saved');
    for (const line of [
      ['backup', file, '-c', 'old'],
      ['export', file, '-c', 'old'],
      ['move', '--from', 'old', '--to', 'copy', '--wipe', '--yes'],
      ['move', '--from', `redis://127.0.0.1:${old.result.port}`, '--to', 'copy', '--wipe', '--yes'],
    ]) {
      expect(await conclave.failure(...line), line.join(' ')).toMatchObject({
        code: 'UPGRADE_NEEDED',
        message: expect.stringContaining('0.8.0, which cannot read the collection list.'),
      });
    }
    expect([existsSync(file), await conclave.output('get', 'list', '-c', 'copy')]).toEqual([false, 'kept']);

    await etcd.process.kill();
    expect(await conclave.json('upgrade', '--timeout', '1s')).toMatchObject({ collections: 'unknown' });
  });

  test('a gateway that restarts gives no parts to a shared prefix that happens to be empty', async () => {
    const [etcd, conclave] = [await Etcd.start(), newHome()];
    const unchanged = { collections: 'whole', remaining: 'conclave upgrade --yes' };
    await runOld(conclave, 'attach', '--etcd', etcd.url, '--gateway');
    expect(await conclave.json('upgrade')).toMatchObject({ outcome: 'upgraded', ...unchanged });

    await conclave.output('put', 'job', '1');
    const later = await attach(etcd);
    await etcd.call('kv/deleterange', { key: btoa('conclave/'), range_end: btoa('conclave0') });
    for (const pid of later.conclave.pids()) process.kill(pid, 'SIGKILL');
    await expect.poll(() => later.conclave.pids()).toEqual([]);
    expect(await later.conclave.json('upgrade')).toMatchObject(unchanged);
  });

  test('neither the upgrade of a gateway nor its next restart refuses a write because it stops', async () => {
    const [etcd, conclave] = [await startProxy(await Etcd.start()), newHome()];
    // A gateway without running writes stops at once, so some must always be under way.
    etcd.intercept = (path, _, forward) => sleep(path.endsWith('Txn') ? 60 : 0).then(forward);
    await runOld(conclave, 'attach', '--etcd', etcd.url, '--gateway');
    const [{ clientPort: port }] = readJson(conclave.home.recordFile('default')).members;
    const replies: string[] = [];
    let isOver = false;
    const writers = numbered(16).map(async (key, at) => {
      const client = new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: null }).on(
        'error',
        () => undefined,
      );
      onTestFinished(() => {
        isOver = true;
        client.disconnect();
      });
      for (; !isOver; await sleep(3 * at)) replies.push(await client.set(key, '1').catch(String));
    });
    const progress = (count = replies.length) =>
      expect.poll(() => replies.slice(count + 100)).toContain('OK');
    await progress();
    await conclave.output('upgrade', ...PATIENT);
    await progress();
    for (const pid of conclave.pids()) process.kill(pid, 'SIGTERM');
    await expect.poll(() => conclave.pids()).toEqual([]);
    await conclave.output('up', ...PATIENT);
    await progress();
    isOver = true;
    await Promise.all(writers);
    expect(replies.filter((reply) => reply.includes('stopping'))).toEqual([]);
  });

  test('0.8.0 uses a new local cluster while it runs, but does not start it, also after a repair of its record', async () => {
    const conclave = newHome();
    await conclave.output('up', '--engine', 'etcd', '--nodes', '1', ...PATIENT);
    expect(await runOld(conclave, 'put', 'a', '1')).not.toHaveProperty('error');
    await expectOldRefused(conclave);
    rmSync(conclave.home.recordFile('default'));
    await conclave.output('doctor', '--fix');
    expect(readJson(conclave.home.recordFile('default'))).toMatchObject({ hasParts: true });
  });

  test('0.8.0 starts its own local cluster until the upgrade', async () => {
    const conclave = await storedHome('db357d01-etcd');
    expect(await conclave.json('up', ...PATIENT)).not.toHaveProperty('upgraded', true);
    await conclave.output('down');
    expect(await runOld(conclave, 'up')).not.toHaveProperty('error');
    expect(await conclave.output('upgrade', ...PATIENT)).toMatch(
      /Earlier releases can no longer.*in parts from now on/s,
    );
    await expectOldRefused(conclave);
  });

  test('the parts that 0.9.0 has stored shut out earlier releases after up, but not after waking', async () => {
    const conclave = await storedHome('7c832f9b-etcd');
    const file = conclave.home.recordFile('default');
    writeFileSync(file, JSON.stringify({ ...readJson(file), isResting: true }));
    await conclave.output('put', 'a', '1', ...PATIENT);
    expect(readJson(conclave.home.nodeConfigurationFile('default', 'n1')).version).toBe(1);
    expect(await conclave.json('up', ...PATIENT)).toMatchObject({ upgraded: true });
    await expectOldRefused(conclave);
  });
});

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
