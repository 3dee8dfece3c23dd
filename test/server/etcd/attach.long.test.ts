/** `conclave attach` to an etcd that others operate. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { identityOf, stateOf } from '../../../src/base/process/process-identity.js';
import { packageVersion } from '../../../src/base/system/package-version.js';
import type { AttachResult } from '../../../src/cluster/api/clusters.js';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { AttachedBackend } from '../../../src/cluster/local/attached/attached-backend.js';
import { readNodeProcess, writeNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { longScriptsIn } from '../../../src/contracts/liveness/script-files.js';
import { certify, saveCertified } from '../../certificates.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { Conclave } from '../../commands/conclave.js';
import { EtcdCluster, hasEtcd } from './etcd-cluster.js';
import { PASSWORD, SecuredEtcd, USER } from './secured-etcd.js';

/** The tests of one etcd share its keys under several names. */
const sharing = (name: string): string[] => ['--cluster', name, '--prefix', 'conclave/'];

async function ports(count: number): Promise<number[]> {
  const found = new Set<number>();
  while (found.size < count) found.add(await freePort());
  return [...found];
}

async function secured(days?: number): Promise<SecuredEtcd> {
  const [client = 0, peer = 0] = await ports(2);
  return new SecuredEtcd([client, peer], days);
}

describe.skipIf(!hasEtcd)('an etcd with TLS and a password', () => {
  let etcd: SecuredEtcd;
  let conclave: Conclave;

  beforeAll(async () => {
    conclave = new Conclave();
    etcd = await secured();
    await etcd.requirePassword();
  });

  afterAll(async () => {
    conclave.remove();
    await etcd.stop();
  });

  const attach = (...options: string[]): string[] => [
    ...['attach', '--etcd', etcd.url, '--cacert', etcd.authority],
    ...options,
  ];

  test('serves commands once it is attached, and keeps its data when it is detached', async () => {
    const password = etcd.file('password', `${PASSWORD}\n`);
    const text = await conclave.output(...attach('--user', USER, '--password-file', password));
    expect(text).toContain('Attached "default"');
    expect(await conclave.output('put', 'greeting', 'hello')).toBe('OK\n');
    const status: ClusterStatus = await conclave.json('status');
    expect(status).toMatchObject({ engine: 'etcd', leader: 'secured', quorum: true });
    expect(status.nodes).toMatchObject([
      { id: 'secured', role: 'leader', reachable: true, pid: null, etcd: { alarms: [] } },
    ]);
    for (const command of [
      ['node', 'kill', 'secured'],
      ['node', 'pause', 'all'],
      ['up'],
      ['down', '--wipe', '--yes'],
    ]) {
      expect(await conclave.failure(...command)).toMatchObject({ exit: 1, code: 'NOT_SUPPORTED' });
    }
    const folder = conclave.home.nodeFolder('default', 'gateway');
    expect(statSync(join(folder, 'etcd-password')).mode & 0o777).toBe(0o600);
    for (const file of ['node.json', 'node.log', 'process.json']) {
      expect(readFileSync(join(folder, file), 'utf8')).not.toContain(PASSWORD);
    }
    expect(await conclave.failure(...attach())).toMatchObject({
      code: 'CLUSTER_EXISTS',
      hint: expect.stringContaining('conclave detach'),
    });
    expect((await conclave.run(['env'])).stderr).toContain('--gateway');
    expect(await conclave.output('detach')).toContain('unchanged');
    expect(conclave.pids()).toEqual([]);
    await conclave.output(...attach('--user', USER, '--password-file', password, ...sharing('again')));
    expect(await conclave.output('get', 'greeting', '--cluster', 'again')).toBe('hello');
    await conclave.output('detach', '--cluster', 'again');
  });

  test('a wrong password, a missing user and an unknown authority each get an error of their own, and leave nothing behind', async () => {
    const wrong = etcd.file('wrong', 'wrong');
    expect(await conclave.failure(...attach('--user', USER, '--password-file', wrong))).toMatchObject({
      exit: 1,
      code: 'WRONG_PASSWORD',
    });
    expect(await conclave.failure(...attach())).toMatchObject({
      exit: 1,
      code: 'NOPERM',
      hint: expect.stringContaining('--user'),
    });
    const [other] = saveCertified(etcd.folder, certify('other'));
    const unknown = ['attach', '--etcd', etcd.url, '--cacert', other];
    expect(await conclave.failure(...unknown)).toMatchObject({
      exit: 1,
      code: 'UNREACHABLE',
      message: expect.stringContaining('not signed by an authority that you trust'),
    });
    expect(await conclave.failure('attach', '--etcd', etcd.url, '--cacert', wrong)).toMatchObject({
      exit: 2,
      code: 'BAD_CERTIFICATE',
      message: expect.stringContaining('contains no certificate'),
    });
    expect(await conclave.json('ls')).toEqual({ clusters: [] });
    expect(conclave.pids()).toEqual([]);
  });

  test('if the password is changed in etcd, the status says so until the file has the new one', async () => {
    const password = etcd.file('password', PASSWORD);
    const cluster = ['--cluster', 'outdated'];
    await conclave.output(...attach('--user', USER, '--password-file', password, ...sharing('outdated')));
    await etcd.changePassword('another');
    onTestFinished(() => etcd.changePassword(PASSWORD));
    expect(await conclave.failure('put', 'a', '1', ...cluster)).toMatchObject({
      message: expect.stringContaining('rejected the user or the password'),
    });
    expect(await conclave.output('status', ...cluster)).toMatch(/secured +wrong password/);
    const doctor = (await conclave.run(['doctor'])).stdout;
    expect(doctor).toContain('secured uses a different password than the one on record');
    expect(doctor).toContain(
      `conclave detach -c outdated ; conclave attach --etcd ${etcd.url} --cacert ${etcd.authority} --prefix conclave/ --user ${USER} --password-file FILE -c outdated`,
    );
    etcd.file('password', 'another');
    await conclave.output('put', 'a', '1', ...cluster);
    await conclave.output('detach', ...cluster);
  });

  test('a password in an argument is refused', async () => {
    const password = etcd.file('password', PASSWORD);
    const failure = await conclave.failure(
      ...attach('--user', `${USER}:secret`, '--password-file', password),
    );
    expect(failure).toMatchObject({ exit: 2, code: 'PASSWORD_IN_ARGUMENT' });
    expect(failure.message).not.toContain('secret');
  });

  test('an expired certificate is named as the reason', async () => {
    const expired = await secured(-1);
    onTestFinished(() => expired.stop());
    await expect
      .poll(async () => {
        const command = ['attach', '--etcd', expired.url, '--cacert', expired.authority];
        return (await conclave.failure(...command)).message;
      })
      .toContain('its certificate has expired');
  });
});

describe.skipIf(!hasEtcd)('an etcd of three members', () => {
  let etcd: EtcdCluster;
  let conclave: Conclave;

  beforeAll(async () => {
    conclave = new Conclave();
    etcd = EtcdCluster.start(await ports(12));
  });

  afterAll(async () => {
    conclave.remove();
    await etcd.stop();
  });

  test('is served although a member is down, which is shown as such', async () => {
    const urls = etcd.nodes.map(({ endpoint }) => endpoint).join();
    await expect.poll(async () => (await conclave.run(['attach', '--etcd', urls])).code).toBe(0);
    const before: ClusterStatus = await conclave.json('wait', '--for', 'healthy');
    const follower = before.nodes.find(({ role }) => role === 'follower')?.id ?? '';
    const elected: string[] = [];
    const { observer } = new AttachedBackend(conclave.home, requireClusterRecord(conclave.home, 'default'));
    const observing = await observer.observe((one) => {
      if (one.type === 'event' && one.event.type === 'roleChanged') elected.push(one.event.node);
    });
    onTestFinished(() => observing.close());
    expect(await conclave.output('leader', 'transfer', follower)).toContain(`${follower} leads`);
    await expect.poll(() => elected).toContain(follower);
    const victim = etcd.nodes.find(({ id }) => id === before.leader);
    await victim?.member.kill();
    expect(await conclave.output('put', 'k', 'v')).toBe('OK\n');
    await expect
      .poll(async () => {
        const { nodes }: ClusterStatus = await conclave.json('status');
        return nodes.filter(({ reachable }) => !reachable).map(({ id }) => id);
      })
      .toEqual([before.leader]);
    const again = await conclave.output('attach', '--etcd', urls, ...sharing('again'));
    expect(again).toContain(`${victim?.endpoint} cannot be used: nothing listens there`);
    victim?.member.start();
    expect(await conclave.output('wait', '--for', 'healthy')).toContain('healthy');
  });

  test('the next leader is confirmed, even if the preferred member has ended in an earlier term', async () => {
    const cluster = ['--cluster', 'preferring'];
    const [preferred] = etcd.nodes;
    const urls = etcd.nodes.map(({ endpoint }) => endpoint).join();
    await conclave.output('attach', '--etcd', urls, ...sharing('preferring'));
    expect(await conclave.output('leader', 'transfer', preferred!.id, ...cluster)).toContain('n1 leads');
    await preferred?.member.kill();
    onTestFinished(() => preferred?.member.start());
    expect(await conclave.output('wait', '--for', 'leader', ...cluster)).toMatch(/leader n[23]/);
    expect(await conclave.output('leader', 'show', ...cluster)).toMatch(/^n[23] leads/);
  });

  test('a gateway moves to another port if its own was taken while it did not run', async () => {
    const urls = etcd.nodes.map(({ endpoint }) => endpoint).join();
    const { port }: AttachResult = await conclave.json('attach', '--etcd', urls, ...sharing('moving'));
    const gateway = readNodeProcess(conclave.home, 'moving', 'gateway');
    if (gateway === null) throw new Error('the gateway has no process');
    process.kill(gateway.pid, 'SIGTERM');
    // It leaves its port before its process ends.
    const other = createServer((socket) => void socket.destroy());
    onTestFinished(() => void other.close());
    await expect
      .poll(() => {
        if (!other.listening) other.listen(port, '127.0.0.1').once('error', () => undefined);
        return other.listening;
      })
      .toBe(true);
    expect(await conclave.output('put', 'moved', 'yes', '--cluster', 'moving')).toBe('OK\n');
  });

  test('a command that finds its gateway about to stop starts another one', async () => {
    const urls = etcd.nodes.map(({ endpoint }) => endpoint).join();
    const { port }: AttachResult = await conclave.json('attach', '--etcd', urls, ...sharing('idle'));
    const gateway = readNodeProcess(conclave.home, 'idle', 'gateway');
    if (gateway === null) throw new Error('the gateway has no process');
    process.kill(gateway.pid, 'SIGTERM');
    await expect.poll(() => stateOf(gateway)).toBe('ended');
    // In its place, a process that begins to stop as soon as a client connects.
    const substitute = spawn(process.execPath, ['-e', 'setInterval(() => undefined, 1000)']);
    const identity = identityOf(substitute.pid ?? 0);
    if (identity === null) throw new Error('the process has ended');
    const recorded = { ...identity, release: packageVersion() };
    writeNodeProcess(conclave.home, 'idle', 'gateway', recorded);
    const server = createServer((socket) => {
      writeNodeProcess(conclave.home, 'idle', 'gateway', { ...recorded, isStopping: true });
      socket.destroy();
      server.close();
      substitute.kill();
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
    expect(await conclave.json('status', '--cluster', 'idle')).toMatchObject({ quorum: true });
  });

  test('status names the long script of a gateway instead of waiting for it', async () => {
    const urls = etcd.nodes.map(({ endpoint }) => endpoint).join();
    await conclave.output('attach', '--etcd', urls, ...sharing('busy'));
    const endless = "while true do redis.call('ping') end";
    const failure = conclave.failure('exec', '--cluster', 'busy', 'EVAL', endless, '0');
    await expect.poll(() => longScriptsIn(conclave.home.clusterFolder('busy'))).toHaveLength(1);
    expect(await conclave.json('status', '--cluster', 'busy')).toMatchObject({
      longScripts: [{ node: 'gateway' }],
    });
    await conclave.output('detach', '--cluster', 'busy');
    expect((await failure).message).toContain('kept its node from stopping');
  });

  test('stays an attached cluster when its damaged file is restored', async () => {
    const urls = etcd.nodes.map(({ endpoint }) => endpoint).join();
    await conclave.output('attach', '--etcd', urls, '--gateway', ...sharing('damaged'));
    const file = conclave.home.recordFile('damaged');
    const before = JSON.parse(readFileSync(file, 'utf8'));
    rmSync(file);
    await conclave.run(['doctor', '--fix']);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ attached: before.attached });
    expect(await conclave.output('detach', '--cluster', 'damaged')).toContain('unchanged');
  });

  test('without an endpoint that works, the reason is named', async () => {
    const port = await freePort();
    expect(
      await conclave.failure('attach', '--etcd', `http://127.0.0.1:${port}`, '-c', 'none'),
    ).toMatchObject({
      exit: 1,
      code: 'UNREACHABLE',
      message: expect.stringContaining('nothing listens there'),
    });
    expect(await conclave.failure('attach', '--etcd', '127.0.0.1:2379', '-c', 'none')).toMatchObject({
      exit: 2,
      code: 'BAD_ENDPOINT',
    });
  });
});
