/** `upgrade`, on a computer in memory whose nodes claim to be of another release. */

import { expect, test } from 'vitest';
import { modeOf } from '../../src/cluster/api/status.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { ENDPOINT } from '../../src/cluster/local/registry/endpoint-file.js';
import { saveClusterRecord } from '../../src/cluster/local/registry/registry.js';
import { upgradeCluster } from '../../src/cluster/local/upgrade/upgrade.js';
import { dies, hangs, isDeaf, once } from '../cluster/local/memory/behaviours.js';
import { Desk } from '../cluster/local/memory/desk.js';
import { INSTALLED_RELEASE } from '../cluster/local/memory/node.js';
import { testFlagCoverage } from './flag-coverage.js';
import { testOperationFlags } from './operation-flags.js';

const EARLIER = { version: '0.9.0', clusterVersion: INSTALLED_RELEASE.clusterVersion - 1 };

testFlagCoverage(['upgrade']);
testOperationFlags('upgrade');

async function clusterOf(release: typeof EARLIER, ...lines: readonly string[]): Promise<Desk> {
  const desk = new Desk();
  desk.onNode = (node) => Object.assign(node, { release });
  await desk.output(...lines);
  desk.behave({});
  return desk;
}

test('upgrade restarts the endpoint, then nodes that are down, and the leader last', async () => {
  const desk = await clusterOf(EARLIER, 'up --endpoint', 'node stop n3');
  const before = desk.pids();
  expect(await desk.output('status')).toContain('Run: conclave upgrade');
  expect(await desk.output('upgrade')).toMatch(
    /^Restarting the endpoint.*\nStarting n3.\nUpgrading n2 \(1 of 3\).\nUpgrading the proxy .*\nUpgrading the leader n1 .*now runs/s,
  );
  const after = desk.pids();
  expect(after.filter((pid) => !before.includes(pid))).toHaveLength(5);
  expect(await desk.column('versions')).toEqual(
    Array(3).fill({ conclave: INSTALLED_RELEASE.version, cluster: INSTALLED_RELEASE.clusterVersion }),
  );
  expect(await desk.output('upgrade')).toContain('already runs');
  expect(desk.pids()).toEqual(after);
});

test.each([
  ['all nodes are of an earlier release', [], { backgroundSync: true, leaseReads: true }],
  ['one node already runs the new release without them', ['node restart n2'], {}],
])('upgrade and the settings of a project that were ignored beside shards, if %s', async (_, lines, mode) => {
  const desk = await clusterOf({ ...EARLIER, clusterVersion: 11 }, 'up --shards 2');
  const record = requireClusterRecord(desk.home, 'default');
  const off = { leaseReads: undefined, adaptiveHeartbeat: undefined };
  saveClusterRecord(desk.home, { ...record, ...off, lacking: ['sync', 'lease-reads', 'adaptive-heartbeat'] });
  await desk.output(...lines);
  const projectSettings = { shards: 2, sync: false, 'lease-reads': true, 'adaptive-heartbeat': false };
  await upgradeCluster(desk.home, 'default', { timeoutMs: 5000, projectSettings }, () => {});
  expect(modeOf(requireClusterRecord(desk.home, 'default'))).toEqual(mode);
});

test('where the system does not show who connects, upgrade leads to a generated password', async () => {
  const desk = await clusterOf(EARLIER, 'up');
  const pids = desk.pids();
  desk.system.showsUsers = false;
  expect((await desk.fails('upgrade', 'NOT_SUPPORTED')).hint).toContain('conclave down && conclave up');
  expect(desk.pids()).toEqual(pids);
  await desk.output('down', 'up');
  expect(requireClusterRecord(desk.home, 'default').password).toMatch(/^\w{48}$/);
});

test('upgrade says that a restart brings the defaults which a cluster lacks', async () => {
  const desk = await clusterOf(EARLIER, 'up --endpoint --no-keep-connections --no-sync');
  expect((await desk.type('upgrade')).stderr).toMatch(
    /mode: background sync, no kept connections\.\n.*conclave down && conclave up\n/,
  );
  expect(await desk.output('status')).toContain('\nmode background sync, no kept connections\n');
});

test('upgrade does not begin while a node is paused or cut off', async () => {
  const desk = await clusterOf(EARLIER, 'up', 'node pause n3');
  const pids = desk.pids();
  expect((await desk.fails('upgrade', 'UNREACHABLE')).hint).toContain('node resume n3');
  await desk.output('node resume n3');
  isDeaf(desk.node('n3'));
  await desk.fails('upgrade --timeout 50ms', 'TIMEOUT');
  expect(desk.pids()).toEqual(pids);
  expect(await desk.json('status')).not.toHaveProperty('unfinished');
});

test('upgrade stops at a node that does not come back, and the next one finishes', async () => {
  const desk = await clusterOf(EARLIER, 'up');
  desk.behave({ n2: once(dies) });
  await desk.fails('upgrade', 'NODE_DID_NOT_START');
  expect(await desk.json('status')).toMatchObject({ unfinished: [{ command: 'conclave upgrade' }] });
  expect(await desk.outcomes('upgrade')).toBe('n2 started, n3 upgraded, n1 upgraded');
});

test('upgrade never goes back to an earlier version', async () => {
  const desk = await clusterOf({ ...INSTALLED_RELEASE, version: '99.0.0' }, 'up --nodes 1');
  expect(await desk.type('upgrade')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('cannot go back'),
  });
});

test('upgrade leaves a stopped cluster to its next start', async () => {
  const desk = await clusterOf(EARLIER, 'up --nodes 1', 'down');
  expect(await desk.json('upgrade')).toMatchObject({ outcome: 'not running' });
  expect(desk.pids()).toEqual([]);
  expect(await desk.json('up')).toMatchObject({ upgraded: true });
});

test('upgrade passes --yes on to the step for the prefix in etcd, which --keep-layout leaves out', async () => {
  const desk = new Desk();
  desk.onNode = hangs;
  await desk.output(`up --nodes 1 --engine etcd --no-wait --etcd-binary ${process.execPath}`, 'down');
  expect(await desk.output('upgrade')).toContain('run: conclave upgrade\n');
  expect(await desk.output('upgrade --yes')).toContain('run: conclave upgrade --yes\n');
  expect(await desk.output('upgrade --keep-layout')).not.toContain('prefix');
});

test('no node starts or joins beside one of the first release, so upgrade restarts them together', async () => {
  const desk = await clusterOf(EARLIER, 'up --nodes 2');
  for (const { file } of [desk.node('n1'), desk.node('n2')])
    desk.files.save(file, JSON.stringify({ ...Object(desk.files.readJson(file)), founders: undefined }));
  for (const line of ['node restart n1', 'node add']) await desk.fails(line, 'UPGRADE_NEEDED');
  expect(desk.running()).toEqual(['n1', 'n2']);
  expect(await desk.output('upgrade')).toMatch(/not served for a moment.*\nStopping and starting all nodes/);
});

test('a command that only wakes a cluster leaves its data to upgrade', async () => {
  const desk = await clusterOf(EARLIER, 'up --nodes 1', 'down');
  const request = { name: 'default', settings: {}, purpose: 'wake', wait: true, rollback: true } as const;
  await desk.clusters.up(request, { timeoutMs: 5000, isPatient: true });
  expect(await desk.column('versions')).toMatchObject([{ cluster: EARLIER.clusterVersion }]);
  // The command would also start a watchdog, which is a real process.
  await upgradeCluster(desk.home, 'default', { timeoutMs: 5000 }, () => undefined);
  expect(await desk.column('versions')).toMatchObject([{ cluster: INSTALLED_RELEASE.clusterVersion }]);
});

/** Only its endpoint runs another release. Undefined: one that did not record its version. */
async function withEndpointOf(release: string | undefined, ...lines: readonly string[]): Promise<Desk> {
  const desk = new Desk();
  await desk.output(...lines);
  const file = desk.home.nodeProcessFile('default', ENDPOINT);
  desk.files.save(file, JSON.stringify({ ...Object(desk.files.readJson(file)), release }));
  return desk;
}

test.each([
  [undefined, 'an earlier conclave'],
  ['0.1.0', 'conclave 0.1.0'],
])('an endpoint of release %s is reported, and upgrade restarts only that', async (release, words) => {
  const desk = await withEndpointOf(release, 'up --endpoint', 'node stop n3');
  const before = desk.pids();
  const sentence = `The endpoint of "default" runs ${words}, but`;
  expect(await desk.output('status')).toContain(sentence);
  expect((await desk.type('doctor')).stdout).toContain(sentence);
  expect(await desk.json('status')).toMatchObject({
    endpoint: { otherVersion: { version: release ?? 'unknown', command: 'conclave upgrade' } },
  });
  expect(await desk.json('upgrade')).toMatchObject({ outcome: 'upgraded', endpointChange: 'restarted' });
  expect(desk.pids().filter((pid) => !before.includes(pid))).toHaveLength(1);
  expect(await desk.output('status')).not.toContain('upgrade');
  expect(await desk.output('upgrade')).toContain('already runs');
});

test('upgrade restarts an endpoint whose process is not on file', async () => {
  const desk = await withEndpointOf(undefined, 'up --endpoint --nodes 1');
  desk.files.remove(desk.home.nodeProcessFile('default', ENDPOINT));
  expect(await desk.json('upgrade')).toMatchObject({ endpointChange: 'restarted' });
});

test('neither upgrade nor up replaces a newer endpoint', async () => {
  const desk = await withEndpointOf('99.0.0', 'up --endpoint --nodes 1');
  const pids = desk.pids();
  expect((await desk.fails('upgrade', 'PEER_TOO_NEW')).message).toContain('The endpoint');
  await desk.output('up');
  expect(desk.pids()).toEqual(pids);
});

test.each([
  ['up', 'status'],
  ['up --keep-connections', 'status'],
  ['up', 'node stop all'],
])('%s replaces an endpoint that alone is outdated, after %s', async (line, earlier) => {
  const desk = await withEndpointOf(undefined, 'up --endpoint --nodes 1', earlier);
  expect(await desk.output(`${line} --dry-run`)).toContain('Restart the endpoint');
  const { endpoint } = await desk.json('status');
  await desk.output(line);
  const status = await desk.json('status');
  expect(status.endpoint?.pid).not.toBe(endpoint?.pid);
  expect(status.endpoint).not.toHaveProperty('otherVersion');
});

test('up leaves an outdated endpoint to upgrade while nodes are outdated too', async () => {
  const desk = await withEndpointOf(undefined, 'up --keep-connections --nodes 1');
  desk.node('n1').release = { ...INSTALLED_RELEASE, version: '0.12.0' };
  const pids = desk.pids();
  expect(await desk.output('up')).toContain('It may not keep connections.\nRun: conclave upgrade');
  expect(desk.pids()).toEqual(pids);
});
