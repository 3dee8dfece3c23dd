/** `upgrade`, on a computer in memory whose nodes claim to be of another release. */

import { expect, test, vi } from 'vitest';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { ENDPOINT } from '../../src/cluster/local/registry/endpoint-file.js';
import { FLOOR } from '../../src/contracts/versions/releases.js';
import { lookForLeader } from '../../src/ui/repl/prompt/leader-watch.js';
import { dies, isDeaf, once } from '../cluster/local/memory/behaviours.js';
import { Desk } from '../cluster/local/memory/desk.js';
import { INSTALLED_RELEASE } from '../cluster/local/memory/node.js';
import { testFlagCoverage } from './flag-coverage.js';
import { testOperationFlags } from './operation-flags.js';

const EARLIER = { version: FLOOR.release as string, clusterVersion: FLOOR.clusterVersion as number };
const TOO_OLD = { version: '0.13.0', clusterVersion: 12 };

testFlagCoverage(['upgrade']);
testOperationFlags('upgrade');

async function clusterOf(release: typeof EARLIER, ...lines: readonly string[]): Promise<Desk> {
  const desk = new Desk();
  desk.onNode = (node) => Object.assign(node, { release });
  await desk.output(...lines);
  desk.behave({});
  // A release below the floor puts only its endpoint's release on file.
  for (const { id } of desk.record().members)
    recordRelease(desk, id, release === TOO_OLD ? undefined : release.version);
  recordRelease(desk, ENDPOINT, release.version);
  return desk;
}

function recordRelease(desk: Desk, id: string, release: string | null | undefined): void {
  const file = desk.home.nodeProcessFile('default', id);
  if (desk.files.isThere(file))
    desk.files.save(file, JSON.stringify({ ...Object(desk.files.readJson(file)), release }));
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

test('upgrade adds no endpoint, and says that the cluster lacks one', async () => {
  const desk = await clusterOf(EARLIER, 'up --nodes 1');
  expect((await desk.type('upgrade')).stderr).toContain('It keeps its mode: no endpoint.');
  expect(desk.running()).toEqual(['n1']);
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
  const desk = await clusterOf(TOO_OLD, 'up --nodes 1', 'down');
  expect(await desk.json('upgrade')).toMatchObject({ outcome: 'not running' });
  expect(desk.pids()).toEqual([]);
  expect(await desk.json('up')).toMatchObject({ upgraded: true });
});

test('commands refuse processes below the floor with one error, and change nothing', async () => {
  const desk = await clusterOf(TOO_OLD, 'up --endpoint --no-keep-connections', 'node kill n3');
  const pids = desk.pids();
  for (const line of [
    'status',
    'get a',
    'put a 1',
    'leader show',
    'wait --for healthy',
    'up',
    'up --dry-run',
    'node start n3',
    'node restart n1',
    'node restart all --rolling',
    'node add',
    'node rebuild n3 --yes',
  ]) {
    const { hint, message } = await desk.fails(line, 'UPGRADE_NEEDED');
    expect(message, line).toContain(`before ${FLOOR.release}: n1, n2, the endpoint.`);
    expect(hint, line).toMatch(/conclave upgrade\n.*conclave down$/);
  }
  expect((await desk.type('doctor --fix')).stdout).toMatch(/n1, n2, the endpoint.*conclave upgrade/s);
  expect(await lookForLeader(desk.clusters, 'default')).toMatchObject({ leader: null, quorum: false });
  expect(desk.pids()).toEqual(pids);
});

test('upgrade stops all processes below the floor before it starts one', async () => {
  const desk = await clusterOf(TOO_OLD, 'up --endpoint --no-keep-connections', 'node kill n3');
  const before = desk.pids();
  const left: number[] = [];
  desk.onNode = () => left.push(...desk.pids().filter((pid) => before.includes(pid)));
  const { stderr, stdout } = await desk.type('upgrade');
  expect(stdout).toMatch(/not served for a moment.*\nStopping and starting all nodes/);
  expect(`${stdout}${stderr}`.split('Upgraded the data')).toHaveLength(2);
  expect(left).toEqual([]);
  expect(await desk.json('status')).toMatchObject({ quorum: true, endpoint: { reachable: true } });
});

test('no node starts beside silent ones below the floor, but beside those of the previous release', async () => {
  const desk = await clusterOf(TOO_OLD, 'up', 'node kill n3', 'node pause n1,n2');
  await desk.fails('node start n3', 'UPGRADE_NEEDED');
  const recent = await clusterOf(EARLIER, 'up', 'node kill n3', 'node pause n1');
  expect(await recent.outcomes('node start n3')).toBe('n3 started');
});

test('a node that doctor has put on file again is asked for its release', async () => {
  const desk = await clusterOf(TOO_OLD, 'up --nodes 1');
  recordRelease(desk, 'n1', null);
  expect((await desk.fails('status', 'UPGRADE_NEEDED')).message).toContain(': n1');
  desk.node('n1').release = EARLIER;
  recordRelease(desk, ENDPOINT, EARLIER.version);
  await desk.output('status');
});

test('upgrade stops nothing below the floor if a node might not start again', async () => {
  const desk = await clusterOf(TOO_OLD, 'up --endpoint --no-keep-connections');
  const pids = desk.pids();
  // A disk that takes no byte at all would already stop the upgrade when it saves its intent.
  vi.spyOn(desk.home.machine, 'isFull').mockReturnValue(true);
  await desk.fails('upgrade', 'DISK_FULL');
  expect(desk.pids()).toEqual(pids);
});

test('down stops processes below the floor, and up then upgrades their data', async () => {
  const desk = await clusterOf(TOO_OLD, 'up --endpoint --no-keep-connections');
  await desk.output('down');
  expect(desk.pids()).toEqual([]);
  expect(await desk.json('up')).toMatchObject({ upgraded: true });
});

test.each(['node start n1', 'up'])('%s says once that it upgrades the data', async (line) => {
  const desk = await clusterOf(TOO_OLD, 'up --nodes 1', 'down');
  expect((await desk.type(line)).stderr).toContain('Upgraded the data of "default"');
  await desk.output('down');
  expect((await desk.type(line)).stderr).toBe('');
});

test('a command that only wakes a cluster refuses to upgrade its data', async () => {
  const desk = await clusterOf(TOO_OLD, 'up --nodes 1', 'down');
  const request = { name: 'default', settings: {}, purpose: 'wake', wait: true, rollback: true } as const;
  const wake = () => desk.clusters.up(request, { timeoutMs: 5000, isPatient: true });
  await expect(wake()).rejects.toMatchObject({ code: 'UPGRADE_NEEDED' });
  expect(desk.pids()).toEqual([]);
  expect(await desk.json('up')).toMatchObject({ upgraded: true });
  await desk.output('down');
  await wake();
  expect(await desk.column('versions')).toMatchObject([{ cluster: INSTALLED_RELEASE.clusterVersion }]);
});

/** Only its endpoint runs another release. Undefined: one that did not record its version. */
async function withEndpointOf(release: string | undefined, ...lines: readonly string[]): Promise<Desk> {
  const desk = new Desk();
  await desk.output(...lines);
  recordRelease(desk, ENDPOINT, release);
  return desk;
}

test('an endpoint below the floor is refused, and upgrade restarts only that', async () => {
  const desk = await withEndpointOf(undefined, 'up --endpoint');
  const before = desk.pids();
  expect((await desk.fails('status', 'UPGRADE_NEEDED')).message).toContain(': the endpoint.');
  await desk.output('upgrade', 'status');
  expect(desk.pids().filter((pid) => !before.includes(pid))).toHaveLength(1);
});

test('an outdated endpoint is reported, and upgrade restarts only that', async () => {
  const desk = await withEndpointOf(FLOOR.release, 'up --endpoint', 'node stop n3');
  const before = desk.pids();
  const sentence = `The endpoint of "default" runs conclave ${FLOOR.release}, but`;
  expect(await desk.output('status')).toContain(sentence);
  expect((await desk.type('doctor')).stdout).toContain(sentence);
  expect(await desk.json('status')).toMatchObject({
    endpoint: { otherVersion: { version: FLOOR.release, command: 'conclave upgrade' } },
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

test('an endpoint that doctor has put on file again is not taken for an old one', async () => {
  const desk = new Desk();
  await desk.output('up --endpoint --nodes 1');
  desk.files.remove(desk.home.nodeProcessFile('default', ENDPOINT));
  await desk.type('doctor --fix');
  expect(await desk.json('status')).toMatchObject({ endpoint: { reachable: true } });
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
  const desk = await withEndpointOf(FLOOR.release, 'up --endpoint --nodes 1', earlier);
  expect(await desk.output(`${line} --dry-run`)).toContain('Restart the endpoint');
  const { endpoint } = await desk.json('status');
  await desk.output(line);
  const status = await desk.json('status');
  expect(status.endpoint?.pid).not.toBe(endpoint?.pid);
  expect(status.endpoint).not.toHaveProperty('otherVersion');
});

test('no proxy joins nodes of the previous release', async () => {
  const desk = await clusterOf(EARLIER, 'up --endpoint --no-keep-connections');
  expect((await desk.fails('up --keep-connections', 'CLUSTER_DIFFERS', 2)).hint).toContain(
    'conclave upgrade',
  );
  expect(desk.record().version).toBe(2);
  await desk.output('upgrade', 'up --keep-connections');
  expect(await desk.json('status')).toMatchObject({ keepConnections: true });
});

test('up leaves an outdated endpoint to upgrade while nodes are outdated too', async () => {
  const desk = await withEndpointOf(FLOOR.release, 'up --keep-connections --nodes 1');
  desk.node('n1').release = { ...INSTALLED_RELEASE, version: FLOOR.release };
  recordRelease(desk, 'n1', FLOOR.release);
  const pids = desk.pids();
  expect(await desk.output('up')).toContain('is installed.\nRun: conclave upgrade');
  expect(desk.pids()).toEqual(pids);
});
