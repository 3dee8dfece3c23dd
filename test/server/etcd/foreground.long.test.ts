/** Who starts and stops the gateway to an attached etcd. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { nodeEntryFile } from '../../../src/cluster/local/processes/launch.js';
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

    const context = { home: conclave.home, entryFile: nodeEntryFile() };
    await expect(actOnNodes(context, 'default', 'start', 'gateway', { timeoutMs: 20_000 })).rejects.toThrow(
      'is not running',
    );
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
    const second = serve(conclave, etcd.url, '--port', port);
    await second.logs('Waiting for etcd');
    etcd.process.start();
    await second.logs(READY);
    expect(await conclave.output('get', 'a')).toBe('1');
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
});
