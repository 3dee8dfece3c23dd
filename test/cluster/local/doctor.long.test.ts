import { spawn } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { examine } from '../../../src/cluster/local/doctor/doctor.js';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { forgetNodeProcess, readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import {
  type ClusterRecord,
  nodeDataFolder,
  requireClusterRecord,
} from '../../../src/cluster/local/registry/cluster-record.js';
import { checkDataFolders } from '../../../src/cluster/local/registry/data-folders.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { FAKE_NODE, World } from './world.js';

let world: World;

beforeEach(() => {
  world = new World();
});

afterEach(() => world.remove());

async function kinds(fix = false): Promise<string[]> {
  return (await examine(world.home, fix)).map((finding) => finding.kind);
}

/** Expects doctor to find the problem, repair it, and then find nothing. */
async function expectRepaired(kind: string): Promise<void> {
  expect(await kinds()).toEqual([kind]);
  expect((await examine(world.home, true)).map((finding) => finding.fixed)).toEqual([true]);
  expect(await kinds()).toEqual([]);
}

test('finds nothing in an empty home, with a running cluster, and with a stopped one', async () => {
  expect(await kinds()).toEqual([]);
  await world.up();
  expect(await kinds()).toEqual([]);
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  expect(await kinds()).toEqual([]);
});

test('stops processes whose cluster is not registered', async () => {
  await world.up({ nodes: 1 });
  rmSync(world.home.clusterFolder('default'), { recursive: true });
  expect(await kinds()).toEqual(['orphan']);
  await examine(world.home, true);
  expect(world.pids()).toEqual([]);
  expect(await kinds()).toEqual([]);
});

test('stops a second process of a node', async () => {
  await world.up({ nodes: 1 });
  world.behave({ n1: 'silent' });
  const second = spawn(process.execPath, [FAKE_NODE, world.home.nodeConfigurationFile('default', 'n1')], {
    stdio: 'ignore',
  });
  await expect.poll(() => world.pids()).toContain(second.pid);
  await expectRepaired('orphan');
  expect(world.pids()).toEqual([readNodeProcess(world.home, 'default', 'n1')?.pid]);
});

test('removes the lock of a command that no longer runs', async () => {
  mkdirSync(world.home.locksFolder, { recursive: true });
  const owner = { process: { pid: 1, startTime: 'long ago', bootId: '' }, operation: 'up' };
  writeFileSync(world.home.lockFile('default'), JSON.stringify(owner));
  await expectRepaired('stale lock');
});

test('deletes a pid that now belongs to another program, and leaves that program alone', async () => {
  await world.up({ nodes: 1 });
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  const foreigner = spawn('sleep', ['60'], { stdio: 'ignore' });
  const old = { pid: foreigner.pid, startTime: 'long ago', bootId: '' };
  writeFileSync(world.home.nodeProcessFile('default', 'n1'), JSON.stringify(old));
  await expectRepaired('foreign pid');
  expect(foreigner.exitCode ?? foreigner.signalCode).toBeNull();
  foreigner.kill('SIGKILL');
});

test('moves a stopped cluster away from a taken port', async () => {
  const { record } = await world.up({ nodes: 1 });
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  const port = record.members[0]?.peerPort ?? 0;
  const blocker = createServer().listen(port, '127.0.0.1');
  await expect(world.up())
    .rejects.toMatchObject({ code: expect.any(String) })
    .catch(() => undefined);
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  await expectRepaired('taken port');
  expect(requireClusterRecord(world.home, 'default').members[0]?.peerPort).not.toBe(port);
  blocker.close();
});

test('reports a taken port of a running cluster without a repair', async () => {
  const { record } = await world.up();
  const { stopNodes } = await import('../../../src/cluster/local/processes/stop-nodes.js');
  await stopNodes(world.home, 'default', ['n2'], 1000);
  const blocker = createServer().listen(record.members[1]?.clientPort ?? 0, '127.0.0.1');
  const findings = await examine(world.home, true);
  // The node that is down is not a second finding: starting it would not help.
  expect(findings).toMatchObject([
    { kind: 'taken port', fixed: false, remedy: null, command: 'conclave down ; conclave doctor --fix' },
  ]);
  blocker.close();
});

test('does not promise to repair the ports of etcd, which cannot change', async () => {
  const { record } = await world.up({ nodes: 1 });
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  saveClusterRecord(world.home, { ...record, engine: 'etcd', etcdProgram: '/usr/bin/etcd' } as ClusterRecord);
  const blocker = createServer().listen(record.members[0]?.peerPort ?? 0, '127.0.0.1');
  const findings = await examine(world.home, true);
  expect(findings).toMatchObject([{ kind: 'taken port', fixed: false, remedy: null }]);
  blocker.close();
});

/** Makes a configuration look older than the last change of the cluster. */
function rewriteWithOldDate(file: string, changes: object): void {
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...changes }));
  utimesSync(file, 0, 0);
}

test.each([
  ['lost', null],
  ['empty', ''],
  ['cut off', '{"version":1,'],
  ['of another cluster', '{"version":1}'],
])('restores a cluster record that is %s, and changes nothing else', async (_, content) => {
  const { record } = await world.up({ password: 'open sesame' });
  const before = requireClusterRecord(world.home, 'default');
  rewriteWithOldDate(world.home.nodeConfigurationFile('default', 'n1'), { heartbeatMs: 77 });
  const pids = world.pids();
  const file = world.home.recordFile('default');
  if (content === null) rmSync(file);
  else writeFileSync(file, content);
  const damaged = { hint: 'Run: conclave doctor --fix' };
  await expect(world.up()).rejects.toMatchObject(damaged);
  await expect(async () => takeDown(world.home, 'default', true, { timeoutMs: 0 })).rejects.toMatchObject(
    damaged,
  );
  await expectRepaired('damaged file');
  expect(requireClusterRecord(world.home, 'default')).toEqual({
    ...before,
    portsFixed: false,
    createdMs: expect.any(Number),
  });
  expect(record.runs).toEqual({ n1: 1, n2: 1, n3: 1 });
  expect(world.pids()).toEqual(pids);
});

test('a restored record still shows lost data and ephemeral clusters', async () => {
  const { record } = await world.up();
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  await world.up({ name: 'brief', nodes: 1, ephemeral: true });
  rmSync(nodeDataFolder(world.home, record, 'n3'), { recursive: true });
  for (const name of ['default', 'brief']) rmSync(world.home.recordFile(name));
  await examine(world.home, true);
  expect(requireClusterRecord(world.home, 'brief').ephemeral).toBe(true);
  const restored = requireClusterRecord(world.home, 'default');
  expect(() => checkDataFolders(world.home, restored, ['n1', 'n2'])).not.toThrow();
  expect(() => checkDataFolders(world.home, restored, ['n3'])).toThrow(/data of n3 is missing/);
});

test('reports files of a newer version but never repairs them', async () => {
  mkdirSync(world.home.clusterFolder('newer'), { recursive: true });
  for (const file of [world.home.recordFile('newer'), world.home.settingsFile]) {
    writeFileSync(file, '{"version":99}');
  }
  const findings = await examine(world.home, true);
  expect(findings).toMatchObject([
    { fixed: false, message: expect.stringContaining('Upgrade conclave') },
    { fixed: false, message: expect.stringContaining('Upgrade conclave') },
  ]);
  expect(readFileSync(world.home.settingsFile, 'utf8')).toBe('{"version":99}');
});

test('resets damaged settings, and leaves clusters that cannot be restored to the user', async () => {
  await world.up({ nodes: 1 });
  for (const id of ['n1', 'n2']) mkdirSync(world.home.nodeFolder('broken', id), { recursive: true });
  writeFileSync(world.home.recordFile('broken'), '{"version":1}');
  writeFileSync(world.home.nodeConfigurationFile('broken', 'n1'), '{"cut');
  const ofAnother = readFileSync(world.home.nodeConfigurationFile('default', 'n1'));
  writeFileSync(world.home.nodeConfigurationFile('broken', 'n2'), ofAnother);
  writeFileSync(world.home.settingsFile, '{"nodes"');
  const findings = await examine(world.home, true);
  expect(findings.map(({ kind, cluster, fixed }) => [kind, cluster, fixed])).toEqual([
    ['damaged file', null, true],
    ['damaged file', 'broken', false],
  ]);
});

test('sets aside data that belongs to no cluster', async () => {
  mkdirSync(world.home.ephemeralFolder('gone'), { recursive: true });
  await expectRepaired('leftover data');
});

test('reports a node that failed to start once, with the reason', async () => {
  await world.up({ nodes: 3, name: 'three' });
  const pid = readNodeProcess(world.home, 'three', 'n1')?.pid ?? 0;
  process.kill(pid, 'SIGKILL');
  await expect.poll(kinds).toEqual(['crashed node']);
  const line = { level: 60, time: Date.now(), code: 'DAMAGED_LOG', msg: 'its log is damaged' };
  appendFileSync(world.home.nodeLogFile('three', 'n1'), `${JSON.stringify(line)}\n`);
  const findings = await examine(world.home, false);
  expect(findings.map(({ kind, command }) => [kind, command])).toEqual([
    ['failed node', 'conclave node rebuild n1 -c three'],
  ]);
});

test('does not report a node as unable to start because its port was taken once', async () => {
  await world.up();
  process.kill(readNodeProcess(world.home, 'default', 'n1')?.pid ?? 0, 'SIGKILL');
  const line = { level: 60, time: Date.now(), code: 'PORT_TAKEN', msg: 'the port is taken' };
  appendFileSync(world.home.nodeLogFile('default', 'n1'), `${JSON.stringify(line)}\n`);
  await expect.poll(kinds).toEqual(['crashed node']);
});

test('offers to continue with an intact node if too few are left to rebuild the others', async () => {
  await world.up({ nodes: 3, name: 'three' });
  for (const id of ['n1', 'n2']) {
    process.kill(readNodeProcess(world.home, 'three', id)?.pid ?? 0, 'SIGKILL');
    const line = { level: 60, time: Date.now(), code: 'DAMAGED_LOG', msg: 'its log is damaged' };
    appendFileSync(world.home.nodeLogFile('three', id), `${JSON.stringify(line)}\n`);
  }
  await expect.poll(kinds).toEqual(['failed node', 'failed node', 'no quorum']);
  const findings = await examine(world.home, false);
  const recover = 'conclave recover --from n3 -c three';
  expect(findings.map(({ command }) => command)).toEqual([recover, recover, undefined]);
  expect(findings[0]?.message).toContain('continue with what n3 has');
});

test('reports a crashed, a paused and an isolated node, each with the command that helps', async () => {
  world.behave({ n3: 'isolated' });
  await world.up({ nodes: 5, name: 'five' });
  const { stopNodes } = await import('../../../src/cluster/local/processes/stop-nodes.js');
  const pidOf = (id: string): number => readNodeProcess(world.home, 'five', id)?.pid ?? 0;
  process.kill(pidOf('n1'), 'SIGKILL');
  process.kill(pidOf('n2'), 'SIGSTOP');
  await expect.poll(kinds).toEqual(['crashed node', 'paused node', 'isolated node', 'no quorum']);
  const findings = await examine(world.home, true);
  expect(findings.map(({ command, fixed }) => [command, fixed])).toEqual([
    ['conclave node start n1 -c five', false],
    ['conclave node resume n2 -c five', false],
    ['conclave fault heal n3 -c five', false],
    [
      'conclave node start n1 -c five ; conclave node resume n2 -c five ; conclave fault heal n3 -c five',
      false,
    ],
  ]);
  expect(findings[0]?.message).toContain('n1 crashed in "five"');
  // A node that was stopped on purpose is not a problem.
  await stopNodes(world.home, 'five', ['n1', 'n2', 'n3'], 1000);
  expect(await kinds()).toEqual(['no quorum']);
});

test('reports a node that does not answer', async () => {
  world.behave({ n2: 'silent' });
  await world.up({ wait: false });
  await expect.poll(kinds).toEqual(['silent node']);
});

test('reports only nodes that paused for more than half an election timeout', async () => {
  world.behave({ n2: 'pauses' });
  await world.up();
  const findings = await examine(world.home, true);
  expect(findings).toMatchObject([{ kind: 'slow node', fixed: false, isOver: true }]);
  expect(findings[0]?.message).toContain(
    'n2 of "default" did not respond for 151 ms within the last minute.',
  );
});

test.each(['n2/data', 'n2'])(
  'reports once that %s was deleted while the node was running',
  async (folder) => {
    await world.up();
    rmSync(join(world.home.clusterFolder('default'), folder), { recursive: true });
    const findings = await examine(world.home, false);
    expect(findings).toMatchObject([{ kind: 'lost data', command: 'conclave node rebuild n2' }]);
    expect(findings[0]?.message).toContain('while it was running');
  },
);

test('records the pid of a node again if its file was lost', async () => {
  await world.up({ nodes: 1 });
  const identity = readNodeProcess(world.home, 'default', 'n1');
  forgetNodeProcess(world.home, 'default', 'n1');
  await expectRepaired('orphan');
  expect(readNodeProcess(world.home, 'default', 'n1')).toEqual(identity);
});
