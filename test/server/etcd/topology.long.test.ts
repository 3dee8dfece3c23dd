/** Gateways before an etcd that is far away, behind a tunnel, restored, shared or unusually configured. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { listClusterNames } from '../../../src/cluster/local/registry/cluster-record.js';
import { ETCD_CLUSTER_FILE } from '../../../src/contracts/configuration/configuration.js';
import { METHODS } from '../../../src/contracts/etcd/messages.js';
import { eventually } from '../../eventually.js';
import { attach, Etcd, freeUrl, type Gateway, newHome, numbered, startProxy } from './attached-etcd.js';
import { hasEtcd, RestartableProcess } from './etcd-cluster.js';

async function kill({ conclave }: Gateway): Promise<void> {
  for (const pid of conclave.pids()) process.kill(pid, 'SIGKILL');
  await eventually(() => expect(conclave.pids()).toEqual([]));
}

describe.skipIf(!hasEtcd)('an unrelated cluster (needs etcd)', () => {
  test('gets no write although a member advertises its URL', async () => {
    const [etcd, other] = [await Etcd.start(), await Etcd.start()];
    await etcd.addMember('voter', `--advertise-client-urls=${other.url}`);
    const { ask, result } = await attach({ url: `${await freeUrl()},${etcd.url}` });
    await etcd.process.kill();
    expect(await ask('SET a 1')).toMatch(/^(CLUSTERDOWN|UNKNOWNOUTCOME)/);
    expect(await other.find('conclave/0/a')).toBeUndefined();
    expect(result.problems[1]).toEqual({
      endpoint: other.url,
      reason: 'a different etcd cluster answers there',
    });
    expect(result.status.quorum).toBe(true);
  });

  test('gets no write when a tunnel leads to it, also from a new gateway', async () => {
    const [etcd, other] = [await Etcd.start(), await Etcd.start()];
    const proxy = await startProxy(etcd);
    const gateway = await attach(proxy);
    for (const command of ['GET a', 'SET a 1 EX 600']) {
      proxy.target = other;
      expect(await gateway.ask(command)).toMatch(/^MISCONF a different etcd cluster/);
      proxy.target = etcd;
      await gateway.ready();
    }
    proxy.target = other;
    proxy.cut();
    await eventually(async () => expect(await gateway.ask('SET a 1')).toMatch(/^MISCONF/));
    await kill(gateway);
    expect((await gateway.conclave.failure('put', 'a', '1')).message).toContain('a different etcd cluster');
    expect(await other.find('conclave/0/a')).toBeUndefined();
    expect((await gateway.conclave.run(['status'])).stdout).toContain('attach it again');
  });

  test('is not pinned by an older attachment whose first member is down', async () => {
    const [etcd, other] = [await Etcd.start(), await Etcd.start()];
    const proxy = await startProxy(etcd);
    const gateway = await attach({ url: `${etcd.url},${proxy.url}` });
    await Promise.all([kill(gateway), etcd.process.kill()]);
    rmSync(join(gateway.conclave.home.nodeFolder('default', 'gateway'), 'data', ETCD_CLUSTER_FILE), {
      force: true,
    });
    proxy.target = other;
    expect((await gateway.conclave.failure('put', 'a', '1')).message).toContain('may belong to a different');
    expect(await other.find('conclave/0/a')).toBeUndefined();
  });
});

describe.skipIf(!hasEtcd)('a gateway (needs etcd)', () => {
  test('trusts no revision from before etcd was restored', async () => {
    const etcd = await Etcd.start();
    const restore = await etcd.snapshot();
    const { ask, ready } = await attach(await startProxy(etcd));
    const values = {
      read: '500',
      counted: '500',
      long: 'x'.repeat(5000),
      watched: '500',
      leased: '7 EX 500',
    };
    for (const [key, value] of Object.entries(values)) await ask(`SET ${key} ${value}`);
    await ask('WATCH watched');
    await restore();
    for (const key of Object.keys(values)) await etcd.put(`conclave/0/${key}`, '7');
    await ready();
    const commands = [
      'GET read',
      'INCR counted',
      'APPEND long x',
      'PERSIST leased',
      'MULTI',
      'SET watched 1',
      'EXEC',
    ];
    expect(await Promise.all(commands.map(ask))).toEqual(['7', 8, 2, 0, 'OK', 'QUEUED', null]);
  });

  test('flushes and counts only its own databases', async () => {
    const etcd = await Etcd.start();
    const { ask } = await attach(etcd);
    const others = ['conclave/staging/0/a', 'conclave/16/a', 'conclave/1x/0/a'];
    for (const key of [...others, 'conclave/0/a', 'conclave/15/a']) await etcd.put(key, '1');
    expect(await ask('BACKUP BEGIN')).toContainEqual([expect.stringMatching(/^key/), 2]);
    expect(await ask('FLUSHALL')).toBe('OK');
    for (const key of others) expect(await etcd.find(key)).toBeDefined();
    expect(await etcd.find('conclave/15/a')).toBeUndefined();
  });

  test('is not attached under a second name, in the background or the foreground, after the first was detached', async () => {
    const etcd = await Etcd.start();
    const { conclave } = await attach(etcd, ['--cluster', 'prod']);
    await conclave.output('detach', '--cluster', 'prod');
    const second = ['attach', '--etcd', etcd.url, '--cluster', 'staging'];
    for (const flags of [[], ['--foreground']]) {
      expect(await conclave.run([...second, ...flags])).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/in this etcd belongs to the cluster "prod".*--prefix conclave\/\n/s),
      });
      expect([listClusterNames(conclave.home), conclave.pids()]).toEqual([[], []]);
    }
  });

  test('is not attached with a prefix that overlaps another', async () => {
    const etcd = await Etcd.start();
    const { conclave, result } = await attach(etcd, ['--prefix', 'app1']);
    const second = ['attach', '--etcd', etcd.url, '--cluster', 'second', '--prefix'];
    for (const prefix of ['app', 'app13/x/']) {
      expect(await conclave.failure(...second, prefix)).toMatchObject({ code: 'PREFIX_OVERLAP' });
    }
    expect(await newHome().failure(...second, 'app')).toMatchObject({
      code: 'PREFIX_OVERLAP',
      message: expect.stringContaining('overlaps the prefix "app1" of "default"'),
    });
    expect([await etcd.find('app~owner'), await etcd.find('app13/x/~owner')]).toEqual([undefined, undefined]);
    expect(result.status.warnings).toEqual([expect.stringContaining('overlaps the prefix "app"')]);
    expect(await conclave.output(...second, 'app12')).not.toContain('overlaps');
  });

  test('reports the majority of an etcd that is far away', async () => {
    const proxy = await startProxy(await Etcd.start());
    proxy.intercept = (_path, _request, forward) => sleep(450).then(forward);
    const { ask, conclave, result } = await attach(proxy);
    expect(result.status.quorum).toBe(true);
    expect(await ask('SET a 1 NX EX 100')).toBe('OK');
    expect(await conclave.json('status')).toMatchObject({ quorum: true, leader: 'e1' });
  });

  test('works behind the gRPC proxy of etcd', async () => {
    const [etcd, url] = [await Etcd.start(), await freeUrl()];
    const conclave = newHome();
    const { host } = new URL(url);
    const options = [`--endpoints=${etcd.url}`, `--listen-addr=${host}`, `--advertise-client-url=${url}`];
    const proxy = new RestartableProcess(
      'etcd',
      ['grpc-proxy', 'start', ...options],
      join(conclave.home.folder, 'log'),
    );
    proxy.start();
    onTestFinished(() => proxy.kill());
    await eventually(() => fetch(`${url}/health`));
    const { ask, result } = await attach({ url }, [], conclave);
    expect([await ask('INCR a'), await ask('INCR a'), await ask('KEYS *')]).toEqual([1, 2, ['a']]);
    expect(result.status).toMatchObject({ quorum: true, leader: null, leaderUnknown: true });
    expect(await conclave.output('wait', '--for', 'healthy')).toContain('leader unknown');
    expect(JSON.stringify(await ask('INFO'))).toMatch(/role:master.*etcd_quorum:confirmed/);
    expect(await ask('ROLE')).toEqual(['master', expect.any(Number), []]);
    expect(JSON.stringify(await ask('HELLO 3'))).toMatch(/"role".{1,2}"master"/);
  });

  test('calls a voter instead of a learner, and asks for one if it has none', async () => {
    const etcd = await Etcd.start();
    const learner = await etcd.addMember('learner');
    const { ask, result } = await attach({ url: `${learner.url},${etcd.url}` });
    expect(result.status).toMatchObject({ quorum: true, nodes: [{ role: 'leader' }, { role: 'learner' }] });
    expect(await ask('INCR a')).toBe(1);
    expect((await newHome().failure('attach', '--etcd', learner.url)).message).toContain('is a learner');
  });

  test.each([16, 2])('keeps within --max-txn-ops %i', async (limit) => {
    const etcd = await Etcd.start(`--max-txn-ops=${limit}`);
    const { ask, conclave } = await attach(etcd);
    const reader = await attach(etcd);
    // Enough for several calls. Many more would test the speed of the disk, since calls follow each other.
    const keys = numbered(4 * limit);
    const all = (value: unknown): unknown[] => keys.map(() => value);
    expect(await Promise.all(keys.map((key) => ask(`SET ${key} 1`)))).toEqual(all('OK'));
    expect(await Promise.all(keys.map((key) => reader.ask(`GET ${key}`)))).toEqual(all('1'));
    expect(await Promise.all(keys.map((key) => ask(`INCR ${key}`)))).toEqual(all(2));
    const copy = await attach(etcd, ['--prefix', 'copy/', '--cluster', 'copy'], conclave);
    await conclave.output('move', '--from', 'default', '--to', 'copy');
    expect(await ask(`DEL ${keys.slice(0, limit + 1).join(' ')}`)).toMatch(/^NOTSUPPORTED .*--max-txn-ops/);
    expect(await ask(`DEL ${keys.slice(0, limit).join(' ')}`)).toBe(limit);
    expect([await ask('FLUSHALL'), await ask('DBSIZE')]).toEqual(['OK', 0]);
    expect(await copy.ask(`MGET ${keys.join(' ')}`)).toEqual(all('2'));
  });

  test('a benchmark deletes its keys within a low --max-txn-ops', async () => {
    const { ask, conclave } = await attach(await Etcd.start('--max-txn-ops=2'));
    await ask('SET other 1');
    await conclave.output('bench', '--requests', '150', '--clients', '2');
    expect(await ask('KEYS *')).toEqual(['other']);
  });

  test('reads, flushes and shows the alarm, however it is spaced, when etcd is full', async () => {
    const etcd = await Etcd.start('--quota-backend-bytes=200000');
    const proxy = await startProxy(etcd);
    proxy.intercept = async (path, _request, forward) => {
      const answer = await forward();
      if (path !== METHODS.status.path) return answer;
      const text = answer.toString('latin1').replace(' alarm:NOSPACE ', '  alarm:NOSPACE');
      return Buffer.from(text, 'latin1');
    };
    const { ask, conclave } = await attach(proxy);
    await ask('MSET a 1 b 2');
    await eventually(async () => expect(await ask(`SET long ${'x'.repeat(90_000)}`)).toMatch(/^MISCONF/));
    await eventually(async () => expect((await conclave.run(['status'])).stdout).toContain('alarm NOSPACE'));
    expect([await ask('MGET a b'), await ask('FLUSHALL'), await ask('DBSIZE')]).toEqual([
      ['1', '2'],
      'OK',
      0,
    ]);
  });
});
