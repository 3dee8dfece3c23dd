/** Every flag of `down`, on a computer in memory. */

import { expect, test } from 'vitest';
import { Desk, deskAfter } from '../cluster/local/memory/desk.js';
import { testFlagCoverage } from './flag-coverage.js';
import { testOperationFlags } from './operation-flags.js';

testFlagCoverage(['down']);
testOperationFlags('down');

test('down stops the nodes and the endpoint of one cluster, and keeps its data', async () => {
  const desk = await deskAfter('up --nodes 2 --endpoint', 'up --nodes 1 -c other');
  const node = desk.node('n1');
  expect(await desk.output('down')).toBe(
    'Cluster "default" is down: 2 nodes stopped.\nIts data is kept. Start it again with: conclave up\n',
  );
  expect([node.ending, desk.running(), desk.running('other')]).toEqual(['exit code 0', [], ['n1']]);
  expect(desk.files.isThere(desk.data('n1'))).toBe(true);
  expect(await desk.output('down')).toContain('was not running');
});

test('down ends paused, stubborn and unrecorded processes, also on a full disk', async () => {
  const desk = await deskAfter('up');
  desk.node('n1').signal('SIGSTOP');
  desk.node('n2').terminate = () => undefined;
  desk.files.remove(desk.home.nodeProcessFile('default', 'n3'));
  desk.system.disk.isFull = true;
  expect(await desk.outcomes('down')).toBe('n1 stopped, n2 killed, n3 stopped');
  expect(desk.pids()).toEqual([]);
});

test('down --wipe deletes the cluster only after a confirmation, or with --yes', async () => {
  const desk = await deskAfter('up --nodes 1', 'up --nodes 1 -c other');
  await desk.fails('down --wipe', 'CONFIRMATION_NEEDED', 2);
  expect(await desk.answer('down --wipe', 'no')).toBe('Delete cluster "default" and all its data?');
  expect(desk.running()).toEqual(['n1']);
  await desk.answer('down --wipe', 'yes');
  expect(desk.clusters.names()).toEqual(['other']);
  expect(await desk.output('down --wipe --yes -c other')).toContain('Its data is deleted.');
  expect([desk.pids(), desk.files.listFolder(desk.home.folder)]).toEqual([[], []]);
});

test('down --keep-files sets the data aside', async () => {
  const desk = await deskAfter('up --nodes 1');
  expect((await desk.type('down --keep-files')).code).toBe(2);
  const [, place] = /moved to (.+)/.exec(await desk.output('down --wipe --keep-files --yes')) ?? [];
  expect(desk.files.listFolder(`${place}/n1/data`)).toContain('log');
  expect([desk.pids(), desk.clusters.names()]).toEqual([[], []]);
});

test('down leaves nothing of an ephemeral cluster', async () => {
  const desk = await deskAfter('up --nodes 2 --ephemeral');
  expect(desk.files.listFolder(desk.home.ephemeralFolder('default'))).toEqual(['n1', 'n2']);
  expect(await desk.json('down')).toMatchObject({ wiped: true });
  expect([desk.pids(), desk.files.listFolder(desk.home.folder)]).toEqual([[], []]);
});

test('down --if-exists succeeds without a cluster, and stops one that exists', async () => {
  const desk = new Desk();
  expect((await desk.fails('down', 'UNKNOWN_CLUSTER', 2)).hint).toContain('--if-exists');
  expect(await desk.json('down --if-exists')).toEqual({ cluster: 'default', nodes: [], wiped: false });
  expect(await desk.output('up --nodes 1', 'down --if-exists')).toContain('1 node stopped');
});

test('down --all stops every cluster, and asks before it deletes any', async () => {
  const desk = await deskAfter('up --nodes 1', 'up --nodes 1 --ephemeral -c brief');
  await desk.fails('down --all -c brief', 'USAGE', 2);
  expect(await desk.answer('down --all', 'no')).toContain('the ephemeral cluster "brief" and');
  expect(await desk.answer('down --all --wipe', 'no')).toContain('clusters "brief", "default" and');
  expect(desk.pids()).toHaveLength(2);
  await desk.output('down --all --yes');
  expect([desk.pids(), desk.clusters.names()]).toEqual([[], ['default']]);
  expect(await desk.output('down --all --wipe --yes', 'down --all')).toBe('There is no cluster to stop.\n');
});

test('down --all goes on after a cluster that fails, and exits with code 1', async () => {
  const desk = await deskAfter('up --nodes 1', 'up --nodes 1 -c broken');
  desk.files.save(desk.home.recordFile('broken'), '{');
  const { code, stdout } = await desk.type('down --all --json');
  expect([code, JSON.parse(stdout)]).toMatchObject([
    1,
    { clusters: [{ cluster: 'default' }], failed: [{ cluster: 'broken' }] },
  ]);
  expect(desk.running()).toEqual([]);
});
