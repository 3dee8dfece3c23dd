/** Operations in the record of a cluster, and quick repairs. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { identityOf } from '../../../src/base/process/process-identity.js';
import { LocalBackend } from '../../../src/cluster/local/backend/local-backend.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { storedMembers } from '../../../src/cluster/local/registry/stored-members.js';
import { damageRemedy } from '../../../src/server/wal/damage-remedy.js';
import { clusterRecord } from '../../cluster/local/cluster-record.js';
import { Site } from './site.js';

const PATIENCE = { timeoutMs: 5000 };
const MOVE = { kind: 'move', command: 'conclave move', from: 'another cluster', prefix: '\xff' } as const;
const RECORD = clusterRecord([{ id: 'n1', host: '127.0.0.1', clientPort: 1 }]);

function siteWith(fields: object = {}): Site {
  const site = new Site();
  saveClusterRecord(site.home, { ...RECORD, ...fields });
  return site;
}

test('an operation is on record until it ends or is abandoned', async () => {
  const site = siteWith();
  const saved = (): unknown => JSON.parse(readFileSync(site.home.recordFile('default'), 'utf8'));
  const backend = new LocalBackend(site.home, RECORD);
  await backend.markOperation(MOVE, 'running', PATIENCE);
  expect(await site.run('status')).toContain(`in progress (process ${process.pid})`);
  expect(await site.advice()).not.toContain(MOVE.command);
  await backend.markOperation(MOVE, 'stopped', PATIENCE);
  expect(await site.advice()).toContain(MOVE.command);
  expect(saved()).toMatchObject({ version: 2, operations: [MOVE] });
  await site.json('doctor --abandon');
  expect(saved()).toEqual({ ...RECORD, members: storedMembers(RECORD.members).members });
});

test('two processes do not work on the same operation', async () => {
  const { home } = siteWith({ operations: [{ ...MOVE, worker: identityOf(process.ppid) }] });
  await expect(new LocalBackend(home, RECORD).markOperation(MOVE, 'running', PATIENCE)).rejects.toMatchObject(
    { code: 'CLUSTER_BUSY' },
  );
});

test.each([
  [{ joining: ['n2', 'n3'] }, 'conclave node add 2'],
  [{ isBeingRecovered: true }, 'conclave recover --from n1'],
  [
    { unfinishedMove: { from: 'source id', prefix: 'a b' } },
    "conclave move --from source --to default --prefix='a b'",
  ],
])('the mark %j of format 1 is an unfinished operation', async (mark, command) => {
  const site = siteWith(mark);
  saveClusterRecord(site.home, { ...RECORD, name: 'source', clusterId: 'source id' });
  expect(await site.json('status')).toMatchObject({ unfinished: [{ command, pid: null }] });
});

test.each([{ unfinishedMove: { from: 'x' } }, { operations: [{ kind: 'node add', command: '' }] }])(
  '%j is reported as damage',
  (fields) => {
    expect(() => requireClusterRecord(siteWith(fields).home, 'default')).toThrow(/is damaged/);
  },
);

test('a confirmation does not hold for a later cluster of the same name', async () => {
  const { home } = siteWith();
  const backend = new LocalBackend(home, RECORD);
  const { control } = backend;
  saveClusterRecord(home, { ...RECORD, clusterId: 'successor', createdMs: 2 });
  for (const action of [
    () => control.takeDown(true, PATIENCE),
    () => control.rebuild('n1', PATIENCE, () => undefined),
    () => control.acceptLoss({ id: 'n1', reason: '' }, PATIENCE),
    () => backend.markOperation(MOVE, 'running', PATIENCE),
  ]) {
    await expect(action()).rejects.toMatchObject({ code: 'CLUSTER_CHANGED' });
  }
});

test('starting over and clearing up leftovers keep the files', async () => {
  const site = siteWith();
  for (const cluster of ['default', 'unregistered']) {
    mkdirSync(site.home.clusterFolder(cluster), { recursive: true });
    writeFileSync(join(site.home.clusterFolder(cluster), 'precious'), '');
  }
  await site.run('down --wipe --keep-files --yes', 'doctor --fix', 'doctor');
  const kept = readdirSync(site.home.asideFolder(null), { recursive: true, encoding: 'utf8' });
  expect(kept.filter((name) => name.endsWith('precious'))).toHaveLength(2);
});

test('a damaged node of two is not advised to wipe the other one', () => {
  expect(damageRemedy('raft', 2)).toMatch(/"conclave recover"\.$/);
});

test('a record of format 1 is saved in a format that earlier releases refuse', () => {
  expect(requireClusterRecord(siteWith({ version: 1 }).home, 'default').version).toBeGreaterThan(1);
});
