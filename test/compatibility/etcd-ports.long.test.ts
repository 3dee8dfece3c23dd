/** A local etcd of 0.13.0 or earlier has TCP ports in its own data, and moves to sockets. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { callEtcd, type MemberList } from '../../src/base/process/call-etcd.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { Conclave } from '../commands/conclave.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { extraPortsOf } from '../server/etcd/extra-ports.js';
import { BUILDING, hasHistory, releasedProgram } from './previous-release.js';
import { filesLike } from './stored-home.js';

const RELEASE_WITH_PORTS = '268bf2bdf';
const PATIENT = ['--timeout', '60s'];
const NOBODY = 65_534;

/** n3 is down, and has missed a write. */
async function oldCluster() {
  const conclave = new Conclave({ timing: 'default' });
  onTestFinished(() => conclave.remove());
  const program = await releasedProgram(RELEASE_WITH_PORTS);
  const env = { CONCLAVE_HOME: conclave.home.folder };
  const old = (line: string) => execa(process.execPath, [program, ...line.split(' '), ...PATIENT], { env });
  for (const line of ['up --engine etcd', 'node stop n3', 'wait --for leader', 'put kept value'])
    await old(line);
  return { conclave, old, members: requireClusterRecord(conclave.home, 'default').members };
}

async function expectOnSockets(conclave: Conclave): Promise<void> {
  expect(await extraPortsOf(conclave.home)).toEqual([]);
  const place = { folder: conclave.home.etcdSocketsFolder('default'), socket: 'n1:2379' };
  const { members = [] } = await callEtcd<MemberList>(place, 'cluster/member/list');
  expect(members.flatMap(({ peerURLs }) => peerURLs).sort()).toEqual(
    [1, 2, 3].map((n) => `unix://n${n}:2380`),
  );
}

/** What a user reads at a port of a member. */
async function membersSeenBy(uid: number, port: number): Promise<string> {
  const script = `exec 3<>/dev/tcp/127.0.0.1/${port}; printf 'GET /members HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3`;
  return (await execa('bash', ['-c', script], { uid, cwd: '/', reject: false })).stdout;
}

describe.skipIf(!hasHistory || !hasEtcd)(
  'a local etcd with ports (needs etcd and the Git history)',
  BUILDING,
  () => {
    test('leaves them after a killed migration and without one member, which follows without a port', async () => {
      const { conclave, members, old } = await oldCluster();
      const [first] = members;
      // A migration that is killed may have changed only some of the addresses.
      const call = (path: string, body: object): Promise<Response> =>
        fetch(`http://127.0.0.1:${first?.etcdPort}/v3/cluster/member/${path}`, {
          method: 'POST',
          body: JSON.stringify(body),
        });
      const listed = (await (await call('list', {})).json()) as MemberList;
      const ID = listed.members?.find(({ name }) => name === 'n2')?.ID;
      expect((await call('update', { ID, peerURLs: ['unix://n2:2380'] })).ok).toBe(true);
      await old('down');

      // Without a majority nothing can change, so the port for peers stays open, but only to the owner.
      await conclave.output('node', 'start', 'n1', ...PATIENT);
      expect(await extraPortsOf(conclave.home)).toEqual([first?.peerPort]);
      if (process.getuid?.() === 0) {
        await expect.poll(() => membersSeenBy(0, first?.peerPort ?? 0)).toContain('peerURLs');
        expect(await membersSeenBy(NOBODY, first?.peerPort ?? 0)).toBe('');
      }
      conclave.kill();
      await expect(old('up')).rejects.toThrow('newer version');

      await conclave.output('node', 'start', 'n1,n2', ...PATIENT);
      await expect.poll(() => extraPortsOf(conclave.home)).toEqual([]);
      await expectOnSockets(conclave);
      // Members save their snapshots in the background.
      await expect.poll(() => filesLike(conclave, /\.snap$/).length).toBeGreaterThanOrEqual(2);
      conclave.kill();

      // Whoever has the former ports now must not be taken for a member.
      let calls = 0;
      const strangers = members.map(({ peerPort }) =>
        createServer((socket) => {
          calls += 1;
          socket.destroy();
        }).listen(peerPort, '127.0.0.1'),
      );
      onTestFinished(() => strangers.forEach((server) => void server.close()));
      await Promise.all(strangers.map((server) => once(server, 'listening')));
      await conclave.output('node', 'start', 'n1,n2', ...PATIENT);
      await conclave.output('wait', '--for', 'leader', ...PATIENT);
      expect(calls).toBe(0);

      await conclave.output('up', ...PATIENT);
      await conclave.output('wait', '--for', 'converged', ...PATIENT);
      expect(await conclave.output('get', 'kept', '--at', 'n3')).toBe('value');
      await expectOnSockets(conclave);

      await conclave.output('node', 'stop', 'n2');
      await conclave.output('node', 'rebuild', 'n2', '--yes', ...PATIENT);
      await conclave.output('wait', '--for', 'converged', ...PATIENT);
      expect(await conclave.output('get', 'kept', '--at', 'n2')).toBe('value');
      await expectOnSockets(conclave);
    });

    test('leaves them with the upgrade of its running nodes', async () => {
      const { conclave } = await oldCluster();
      await conclave.output('upgrade', ...PATIENT);
      await expectOnSockets(conclave);
      expect(await conclave.output('get', 'kept', '--at', 'n3')).toBe('value');
    });
  },
);
