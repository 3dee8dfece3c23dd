/** This version beside a newer one. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execaNode } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { otherVersionsOf } from '../../src/cluster/local/state/other-versions.js';
import type { NodeReport } from '../../src/contracts/report/node-report.js';
import { encodeCommand } from '../../src/server/store/codec/command-codec.js';
import { clusterRecord } from '../cluster/local/cluster-record.js';
import { Conclave } from '../commands/conclave.js';
import { members, start, until } from '../server/peers/harness.js';

it('a node stops at a committed entry that it cannot apply, and no one calls its data damaged', async () => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const { term }: ClusterStatus = await conclave.json('up', '--nodes', '1');
  const record = requireClusterRecord(conclave.home, 'default');
  const all = [...record.members, ...(await members('newer'))];
  const { transport } = await start('newer', all, {
    clusterId: record.clusterId,
    secret: record.clusterSecret,
  });
  const payload = encodeCommand({ kind: 'single', database: 0, arguments: ['FUTURE'] }, 0);
  await until('a link', () =>
    transport.send('n1', {
      type: 'forward',
      requestId: 1,
      term: term ?? 0,
      order: { incarnation: 0, firstOpen: 1 },
      payload,
    }),
  );
  transport.flush();
  await expect.poll(() => conclave.pids()).toEqual([]);
  const { stdout } = await conclave.run(['doctor']);
  expect(stdout).toContain('unknown command "FUTURE"');
  expect(stdout).not.toMatch(/damaged|wipe|rebuild|recover/);
  const { code, hint } = await conclave.failure('up');
  expect(code).toBe('DATA_TOO_NEW');
  expect(hint).not.toMatch(/wipe|rebuild|recover/);
});

it('offers an upgrade only for nodes of an earlier version', () => {
  const reports = [
    { id: 'n1', conclaveVersion: '0.1.0' },
    { id: 'n2', conclaveVersion: '0.100.0' },
  ] as NodeReport[];
  expect(otherVersionsOf(clusterRecord([]), reports)).toMatchObject([
    { nodes: ['n1'], command: 'conclave upgrade' },
    { nodes: ['n2'], command: null },
  ]);
});

it('an upgrade leaves the nodes of a later version running', async () => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const later = join(conclave.home.folder, 'later');
  const filter = (path: string): boolean => !/dist\/(code-cache|modules|types)$/.test(path);
  for (const part of ['bin', 'dist']) cpSync(part, join(later, part), { recursive: true, filter });
  symlinkSync(resolve('node_modules'), join(later, 'node_modules'));
  for (const file of ['package.json', 'oclif.manifest.json']) {
    writeFileSync(
      join(later, file),
      JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), version: '99.0.0' }),
    );
  }
  const options = { nodeOptions: [], env: { CONCLAVE_HOME: conclave.home.folder } };
  await execaNode(join(later, 'bin', 'run.js'), ['up', '--nodes', '1'], options);
  const pids = conclave.pids();
  expect(await conclave.failure('upgrade')).toMatchObject({
    code: 'PEER_TOO_NEW',
    message: expect.stringContaining('99.0.0'),
  });
  expect(conclave.pids()).toEqual(pids);
  expect(await conclave.json('status')).not.toHaveProperty('unfinished');
});
