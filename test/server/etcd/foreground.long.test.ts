/** Who starts and stops the gateway to an attached etcd. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { freePort } from '../../cluster/local/free-ports.js';
import type { Conclave } from '../../commands/conclave.js';
import { eventually } from '../../eventually.js';
import { attach, Etcd, newHome, startProxy } from './attached-etcd.js';
import { hasEtcd } from './etcd-cluster.js';

const READY = 'Applications can connect';

function serve(conclave: Conclave, url: string, ...options: string[]) {
  const { child, outcome } = conclave.start(['attach', '--etcd', url, '--foreground', ...options]);
  onTestFinished(() => void child.kill('SIGKILL'));
  let log = '';
  child.stderr?.on('data', (text) => {
    log += text;
  });
  return { child, outcome, logs: (text: string) => eventually(() => expect(log).toContain(text)) };
}

describe.skipIf(!hasEtcd)('a gateway', () => {
  test('in the foreground waits for etcd, ends with its command, and is started by no other', async () => {
    const [etcd, conclave, port] = [await Etcd.start(), newHome(), String(await freePort())];
    await etcd.process.kill();
    const first = serve(conclave, etcd.url, '--port', port);
    await first.logs('Waiting for etcd');
    etcd.process.start();
    await first.logs(`${READY} to redis://127.0.0.1:${port}`);
    await conclave.output('put', 'a', '1');
    expect((await serve(conclave, etcd.url).outcome).stderr).toContain('already runs the gateway');
    first.child.kill('SIGKILL');
    await eventually(() => expect(conclave.pids()).toEqual([]));

    await expect(
      actOnNodes(conclave.home, 'default', 'start', 'gateway', { timeoutMs: 20_000 }),
    ).rejects.toThrow('is not running');
    const [up, doctor] = await Promise.all([conclave.failure('up'), conclave.run(['doctor', '--json'])]);
    expect(up).toMatchObject({ code: 'UNREACHABLE' });
    expect(JSON.parse(doctor.stdout).findings).toMatchObject([
      { kind: 'failed node', message: expect.stringContaining('is not running. Start the service') },
    ]);
    expect(
      await conclave.failure('attach', '--etcd', etcd.url, '--foreground', '--prefix', 'other/'),
    ).toMatchObject({ code: 'CLUSTER_EXISTS' });
    expect(conclave.pids()).toEqual([]);

    await etcd.process.kill();
    const second = serve(conclave, etcd.url, '--port', port, '--election-timeout', '5s');
    await second.logs('Waiting for etcd');
    etcd.process.start();
    await second.logs(READY);
    expect(await conclave.output('get', 'a')).toBe('1');
    expect(requireClusterRecord(conclave.home, 'default').electionTimeoutMs).toBe(5000);
    conclave.kill();
    expect(await second.outcome).toMatchObject({ code: 1, stderr: expect.stringContaining('(SIGKILL)') });
  });

  test('in the foreground answers a running write after SIGTERM', async () => {
    const [proxy, conclave] = [await startProxy(await Etcd.start()), newHome()];
    const { child, logs, outcome } = serve(conclave, proxy.url);
    await logs(READY);
    proxy.intercept = async (_path, request, forward) => {
      if (request.includes('last words') && !child.killed) {
        child.kill('SIGTERM');
        await logs('"stopping"');
        // Other nodes would have closed their connections by then.
        await sleep(1200);
      }
      return forward();
    };
    expect(await conclave.output('put', 'a', 'last words')).toBe('OK\n');
    expect(await outcome).toMatchObject({ code: 0, stdout: '' });
    expect(conclave.pids()).toEqual([]);
  });

  test('in the background is missed by env, started by up, and replaced by one in the foreground', async () => {
    const [etcd, port] = [await Etcd.start(), String(await freePort())];
    const { conclave } = await attach(etcd, ['--port', port]);
    conclave.kill();
    expect((await conclave.run(['env'])).stderr).toContain('is not running.\nTo start it: conclave up');
    expect(await conclave.output('up', '--dry-run')).toContain('Start the gateway');
    expect(await conclave.failure('up', '--nodes', '5')).toMatchObject({ code: 'NOT_SUPPORTED' });
    expect(await conclave.output('up')).toContain(`up again at redis://127.0.0.1:${port}`);
    expect(
      await conclave.failure('attach', '--etcd', etcd.url, '--foreground', '--port', new URL(etcd.url).port),
    ).toMatchObject({ code: 'PORT_TAKEN' });
    expect((await conclave.run(['env'])).stderr).toBe('');
    await serve(conclave, etcd.url).logs(`${READY} to redis://127.0.0.1:${port}`);
    expect(conclave.pids()).toHaveLength(1);
  });

  test('has the password and the mode of its last command, however it is started', async () => {
    const [etcd, conclave, port] = [await Etcd.start(), newHome(), await freePort()];
    const passwordOptions = (password: string): string[] => {
      const file = join(conclave.home.folder, 'clients.txt');
      writeFileSync(file, `${password}\n`, { mode: 0o600 });
      return ['--client-password-file', file];
    };
    const infoWith = async (password?: string): Promise<string> => {
      const redis = new Redis(port, '127.0.0.1', { password, lazyConnect: true, retryStrategy: () => null });
      let refusal = '';
      redis.on('error', ({ message }) => {
        refusal ||= message;
      });
      return redis
        .info()
        .catch(({ message }) => refusal || message)
        .finally(() => redis.disconnect());
    };
    const options = ['--port', String(port), '--standalone', ...passwordOptions('first-secret')];
    expect(await conclave.output('attach', '--etcd', etcd.url, ...options)).not.toContain('first-secret');
    conclave.kill();
    rmSync(conclave.home.recordFile('default'));
    await conclave.run(['doctor', '--fix']);
    // This command starts the gateway, and sends READONLY, which a standalone Redis refuses.
    expect(await conclave.output('exec', 'EXISTS', 'health', '--consistency', 'stale')).toContain('0');
    expect(requireClusterRecord(conclave.home, 'default').version).toBe(4);
    expect(await conclave.output('env')).toContain(`redis://default:first-secret@127.0.0.1:${port}`);
    expect(await infoWith()).toContain('NOAUTH');
    expect(await infoWith('first-secret')).toMatch(/redis_mode:standalone.*role:master.*cluster_enabled:0/s);
    expect(await conclave.output('logs')).not.toContain('first-secret');

    const second = serve(conclave, etcd.url, ...passwordOptions('second-secret'));
    await second.logs(READY);
    expect(await infoWith('first-secret')).toContain('WRONGPASS');
    expect(await infoWith('second-secret')).toContain('redis_mode:cluster');
    expect(requireClusterRecord(conclave.home, 'default').version).toBe(2);
    second.child.kill('SIGTERM');
    expect((await second.outcome).stderr).not.toContain('-secret');

    const third = serve(conclave, etcd.url);
    await third.logs(READY);
    await third.logs('Clients no longer need a password');
    expect(await infoWith()).toContain('role:master');
    const bothPiped = ['--user', 'app', '--password-file', '-', '--client-password-file', '-'];
    expect(await conclave.failure('attach', '--etcd', etcd.url, ...bothPiped)).toMatchObject({
      code: 'BAD_PASSWORD_FILE',
      message: expect.stringContaining('only one'),
    });
  });
});
