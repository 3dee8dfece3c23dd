/** A gateway while its etcd gets new members and certificates, or fills up. */
import { copyFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { METHODS } from '../../../src/contracts/etcd/messages.js';
import { certify, saveCertified } from '../../certificates.js';
import { eventually } from '../../eventually.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { attach, Etcd, freeUrl, type Gateway, startProxy } from './attached-etcd.js';
import { hasEtcd } from './etcd-cluster.js';

function untilShown({ conclave }: Gateway, command: string, text: RegExp): Promise<string> {
  return eventually(async () => {
    const { stdout } = await conclave.run([command]);
    expect(stdout).toMatch(text);
    return stdout;
  });
}

describe.skipIf(!hasEtcd)('a gateway (needs etcd)', () => {
  test('follows a member that replaces the given one, also after its own restart', async () => {
    const old = await Etcd.start();
    const { ask, conclave, ready } = await attach(old);
    await ask('SET a 1');
    const added = await old.addMember('voter');
    await eventually(async () =>
      expect(await conclave.json('status')).toMatchObject({
        nodes: [{ reachable: true }, { reachable: true }],
      }),
    );
    const { header } = await old.call('maintenance/status');
    await eventually(() => added.call('cluster/member/remove', { ID: header.member_id }));
    await old.process.kill();
    await ready();
    for (const pid of conclave.pids()) process.kill(pid, 'SIGKILL');
    await eventually(() => expect(conclave.pids()).toEqual([]));
    expect(await conclave.output('get', 'a')).toBe('1');
  });

  test('names an expired certificate, and uses the renewed one', async () => {
    const issuer = certify('authority');
    const [authority] = saveCertified(temporaryFolder(), issuer);
    const issue = (name: string, days = 1) =>
      saveCertified(temporaryFolder(), certify(name, { issuer, days }));
    const [server, client] = [issue('server'), issue('client')];
    const renew = (days: number): void => {
      for (const [at, file] of issue('client', days).entries()) copyFileSync(file, client[at]!);
    };
    const url = (await freeUrl()).replace('http', 'https');
    const etcd = await Etcd.startAlsoAt(
      url,
      `--cert-file=${server[0]}`,
      `--key-file=${server[1]}`,
      `--trusted-ca-file=${authority}`,
      '--client-cert-auth',
    );
    const gateway = await attach({ url }, ['--cacert', authority, '--cert', client[0], '--key', client[1]]);
    copyFileSync(server[1], client[1]);
    await untilShown(gateway, 'status', /keeps its earlier certificates/);
    renew(-1);
    await untilShown(gateway, 'status', /New connections to etcd will fail/);
    await etcd.process.kill();
    etcd.process.start();
    await untilShown(gateway, 'status', /quorum unknown/);
    expect(await untilShown(gateway, 'doctor', /client certificate expired/)).not.toMatch(
      /no quorum|not answer/,
    );
    expect(await gateway.ask('GET a')).toMatch(/^CLUSTERDOWN .*client certificate expired/);
    renew(1);
    await gateway.ready();
  });

  test('warns before etcd is full, and takes the blame for its own pause', async () => {
    const etcd = await Etcd.start('--quota-backend-bytes=4000000');
    // Each version of etcd needs another amount of room for the same keys. Hashing makes it save them.
    for (let key = 0; Number((await etcd.call('maintenance/status')).dbSize) < 3_300_000; key += 1)
      await etcd.put(`other${key}`, 'x'.repeat(40_000)).then(() => etcd.call('maintenance/hash'));
    const gateway = await attach(etcd);
    await untilShown(gateway, 'status', /e1 takes \d+% of its quota/);
    const pids = gateway.conclave.pids();
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    await sleep(1500);
    for (const pid of pids) process.kill(pid, 'SIGCONT');
    expect(await untilShown(gateway, 'doctor', /slow node: The gateway/)).not.toContain('slow node: e1');
  });

  test('lists the alarms if it may not read the status, and calls unknown what it cannot read', async () => {
    const etcd = await Etcd.start();
    const proxy = await startProxy(etcd);
    const gateway = await attach(proxy);
    proxy.denied = [METHODS.status.path];
    // The member of this alarm is gone.
    await etcd.call('maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: 1 });
    await untilShown(gateway, 'doctor', /has reached its quota/);
    proxy.denied = [METHODS.status.path, METHODS.alarms.path];
    for (const command of ['status', 'doctor'])
      await untilShown(gateway, command, /alarms of etcd are unknown.*quota of e1 is unknown/s);
  });
});
