/** What `doctor` finds and repairs, on a computer in memory. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readNodeProcess, writeNodeConfiguration } from '../../src/cluster/local/processes/node-files.js';
import { releaseLock, takeFreeLock } from '../../src/cluster/local/registry/operation-lock.js';
import { saveClusterRecord } from '../../src/cluster/local/registry/registry.js';
import { hangs, isolate } from '../cluster/local/memory/behaviours.js';
import { Desk, deskAfter } from '../cluster/local/memory/desk.js';
import { MemoryProcess } from '../cluster/local/memory/system.js';
import { testFlagCoverage } from './flag-coverage.js';

testFlagCoverage(['doctor']);

const kinds = async (desk: Desk) => (await desk.findings()).map(({ kind }) => kind);

async function expectRepaired(desk: Desk, kind: string): Promise<void> {
  expect(await desk.findings()).toMatchObject([{ kind, fixed: false }]);
  expect(await desk.findings('doctor --fix')).toMatchObject([{ kind, fixed: true }]);
  expect(await kinds(desk)).toEqual([]);
}

test('doctor --json finds nothing in an empty home, a running cluster or a stopped one', async () => {
  const desk = new Desk();
  expect(await desk.json('doctor')).toEqual({ healthy: true, findings: [] });
  for (const line of ['up --nodes 2 --endpoint', 'down'])
    expect(await desk.output(line, 'doctor')).toBe('No problems found.\n');
});

test('doctor exits with code 1 until --fix has removed the lock of a command that has ended', async () => {
  const desk = new Desk();
  const command = new MemoryProcess(desk.system);
  takeFreeLock(desk.home, 'default', { process: command.identity, operation: 'up' });
  expect(await kinds(desk)).toEqual([]);
  command.signal('SIGKILL');
  expect(await desk.type('doctor')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^found {2}stale lock.*doctor --fix/s),
  });
  expect(await desk.output('doctor --fix')).toMatch(/^fixed {2}stale lock/);
  expect(await kinds(desk)).toEqual([]);
});

test('doctor --abandon gives up the move into its --cluster, and waits up to --timeout for the lock', async () => {
  const desk = await deskAfter('up --nodes 1 -c other');
  const move = { kind: 'move', command: 'conclave move', from: 'elsewhere', prefix: '' } as const;
  const upgrade = { kind: 'upgrade', command: 'conclave upgrade' } as const;
  saveClusterRecord(desk.home, { ...desk.record('other'), operations: [move, upgrade] });
  expect(await desk.findings('doctor --fix')).toMatchObject([
    { command: move.command },
    { command: upgrade.command },
  ]);
  takeFreeLock(desk.home, 'other', { process: desk.home.machine.ownIdentity(), operation: 'up' });
  expect((await desk.fails('doctor --abandon -c other --timeout 250ms', 'CLUSTER_BUSY')).tookMs).toBeCloseTo(
    250,
    -2,
  );
  releaseLock(desk.home, 'other');
  expect(await desk.findings('doctor --abandon --cluster other')).toMatchObject([
    { command: upgrade.command },
  ]);
});

test('doctor stops a second process of a node, records a lost pid, and stops the node of a deleted cluster', async () => {
  const desk = await deskAfter('up --nodes 1');
  const { file, identity } = desk.node('n1');
  const second = new MemoryProcess(desk.system, file);
  await expectRepaired(desk, 'orphan');
  expect([second.state, desk.pids()]).toEqual(['ended', [identity.pid]]);
  desk.files.remove(desk.home.nodeProcessFile('default', 'n1'));
  await expectRepaired(desk, 'orphan');
  expect(readNodeProcess(desk.home, 'default', 'n1')).toEqual({ ...identity, release: null });
  desk.files.remove(desk.home.clusterFolder('default'));
  await expectRepaired(desk, 'orphan');
  expect(desk.pids()).toEqual([]);
});

test('doctor deletes a pid that now belongs to another program', async () => {
  const desk = await deskAfter('up --nodes 1', 'down');
  desk.files.save(
    desk.home.nodeProcessFile('default', 'n1'),
    JSON.stringify({ pid: process.pid, startTime: 'long ago', bootId: '' }),
  );
  await expectRepaired(desk, 'foreign pid');
});

test('doctor moves a cluster away from a taken port only once it is stopped', async () => {
  const desk = await deskAfter('up', 'node stop n2');
  await desk.ask('n1', 'SET', 'a', 'kept');
  const { peerPort } = desk.record().members[1]!;
  desk.occupy(peerPort);
  // The node that is down is not a second finding: starting it would not help.
  expect(await desk.findings('doctor --fix')).toMatchObject([
    { kind: 'taken port', fixed: false, remedy: null, command: 'conclave down ; conclave doctor --fix' },
  ]);
  await desk.output('down');
  await expectRepaired(desk, 'taken port');
  expect((await desk.json('up')).nodes[1]?.peerPort).not.toBe(peerPort);
  expect(await desk.ask('n2', 'GET', 'a')).toBe('kept');
});

test('doctor moves a local etcd to free ports, but not from one that its members still need', async () => {
  const desk = new Desk();
  desk.onNode = hangs;
  await desk.output(`up --nodes 1 --engine etcd --no-wait --etcd-binary ${process.execPath}`, 'down');
  desk.occupy(desk.record().members[0]!.clientPort);
  expect(await desk.findings('doctor --fix')).toMatchObject([{ kind: 'taken port', fixed: true }]);
  const members = desk.record().members.map((member) => ({ ...member, peerPort: 7501, etcdPort: 7601 }));
  saveClusterRecord(desk.home, { ...desk.record(), members });
  desk.occupy(7501);
  expect(await desk.findings('doctor --fix')).toMatchObject([
    { kind: 'taken port', fixed: false, remedy: null },
  ]);
});

test('doctor starts an endpoint that has crashed, unless its port is taken', async () => {
  const desk = await deskAfter('up --nodes 1 --port 4000');
  desk.system.listenerOn(4000)?.signal('SIGKILL');
  const program = desk.occupy(4000);
  expect(await kinds(desk)).toEqual(['taken port']);
  program.signal('SIGKILL');
  await expectRepaired(desk, 'failed endpoint');
});

test.for([
  ['lost', null],
  ['empty', ''],
  ['cut off', '{"version":1,'],
  ['of another cluster', '{"version":1}'],
] as const)(
  'doctor restores a record that is %s from the newest file of a node, and changes nothing else',
  async ([, content]) => {
    const desk = new Desk();
    const request = {
      name: 'default',
      settings: { nodes: 2 },
      password: 'open sesame',
      wait: true,
      rollback: true,
    };
    await desk.clusters.up(request, { timeoutMs: 1000, isPatient: true });
    const [before, pids, file] = [desk.record(), desk.pids(), desk.home.recordFile('default')];
    writeNodeConfiguration(desk.home, { ...before, heartbeatMs: 77 }, 'n1');
    await desk.system.sleep(5);
    writeNodeConfiguration(desk.home, before, 'n2');
    if (content === null) desk.files.remove(file);
    else desk.files.save(file, content);
    for (const line of ['up', 'down --wipe --yes'])
      expect((await desk.type(line)).stderr).toContain('Run: conclave doctor --fix');
    await expectRepaired(desk, 'damaged file');
    expect(desk.record()).toEqual({ ...before, createdMs: expect.any(Number) });
    expect(desk.pids()).toEqual(pids);
  },
);

test('a record without the first placement of its shards is damaged, and gets it back from the nodes', async () => {
  const desk = await deskAfter('up --nodes 1 --shards 2');
  const { firstPlacementAlgorithm, ...rest } = desk.record();
  expect({ firstPlacementAlgorithm, version: rest.version }).toEqual({
    firstPlacementAlgorithm: 2,
    version: 5,
  });
  desk.files.save(desk.home.recordFile('default'), JSON.stringify(rest));
  await expectRepaired(desk, 'damaged file');
  expect(desk.record()).toMatchObject({ firstPlacementAlgorithm, version: 5 });
});

test('a restored record still shows lost data and ephemeral clusters', async () => {
  const desk = await deskAfter('up', 'down', 'up --nodes 1 --ephemeral -c brief');
  desk.lose('n3');
  for (const name of ['default', 'brief']) desk.files.remove(desk.home.recordFile(name));
  await desk.findings('doctor --fix');
  expect(desk.record('brief').ephemeral).toBe(true);
  expect(await desk.findings()).toMatchObject([
    {
      message: expect.stringContaining('data of n3 is missing'),
      command: 'conclave up ; conclave node rebuild n3',
    },
  ]);
});

test('doctor sets aside data that belongs to no cluster', async () => {
  const desk = new Desk();
  desk.files.makeFolder(desk.home.ephemeralFolder('gone'));
  await expectRepaired(desk, 'leftover data');
  expect(desk.files.listFolder(desk.home.asideFolder(null))).toHaveLength(1);
});

test('doctor advises to rebuild a damaged node, and to recover if too few are left for that', async () => {
  const desk = await deskAfter('up -c three', 'node kill n1 -c three');
  // The port may be free again.
  desk.logFailure('n1', 'PORT_TAKEN', 'three');
  expect(await kinds(desk)).toEqual(['crashed node']);
  desk.logFailure('n1', 'DAMAGED_LOG', 'three');
  expect(await desk.findings()).toMatchObject([
    { kind: 'failed node', command: 'conclave node rebuild n1 -c three' },
  ]);
  await desk.output('node kill n2 -c three');
  desk.logFailure('n2', 'DAMAGED_LOG', 'three');
  const failed = {
    kind: 'failed node',
    command: 'conclave recover --from n3 -c three',
    message: expect.stringContaining('continue with what n3 has'),
  };
  const findings = await desk.findings();
  expect(findings).toMatchObject([failed, failed, { kind: 'no quorum' }]);
  expect(findings[2]?.command).toBeUndefined();
});

test('doctor reports a crashed, a paused and an isolated node, each with the command that helps', async () => {
  const desk = await deskAfter('up --nodes 5 -c five', 'node kill n1 -c five', 'node pause n2 -c five');
  isolate(desk.node('n3', 'five'));
  const commands = ['node start n1', 'node resume n2', 'fault heal n3'].map(
    (words) => `conclave ${words} -c five`,
  );
  const findings = await desk.findings('doctor --fix');
  expect(findings.map(({ command, fixed, kind }) => [kind, command, fixed])).toEqual([
    ['crashed node', commands[0], false],
    ['paused node', commands[1], false],
    ['isolated node', commands[2], false],
    ['no quorum', commands.join(' ; '), false],
  ]);
  expect(findings[0]?.message).toContain('n1 crashed in "five"');
  // A node that was stopped on purpose is not a problem.
  await desk.output('node stop n1,n2,n3 -c five');
  expect(await kinds(desk)).toEqual(['no quorum']);
});

test('doctor reports a node that does not answer, and one that ran out of memory', async () => {
  const desk = await deskAfter('up');
  desk.node('n2').ports = [];
  expect(await kinds(desk)).toEqual(['silent node']);
  await desk.output('node kill n2');
  desk.files.append(desk.home.nodeLogFile('default', 'n2'), 'JavaScript heap out of memory\n');
  expect(await kinds(desk)).toEqual(['out of memory']);
});

test('doctor mentions only a pause of more than half an election timeout, and still succeeds', async () => {
  const desk = await deskAfter('up --nodes 2');
  desk.node('n1').reported = { longestPauseMs: 150 };
  desk.node('n2').reported = { longestPauseMs: 151 };
  const message = expect.stringContaining(
    'n2 of "default" did not respond for 151 ms within the last minute.',
  );
  expect(await desk.json('doctor --fix')).toMatchObject({
    findings: [{ kind: 'slow node', fixed: false, isOver: true, message }],
  });
});

test('doctor reports injected faults, another version and full memory', async () => {
  const desk = await deskAfter('up --nodes 1');
  desk.node('n1').reported = {
    faults: ['slow disk'],
    conclaveVersion: '0.9.0',
    dataBytes: 2 ** 21,
    dataBytesMax: 2 ** 20,
  };
  expect((await desk.findings()).map(({ command }) => command)).toEqual([
    'conclave fault heal n1',
    'conclave upgrade',
    'conclave node stop all ; conclave up --max-memory 4mb',
  ]);
});

test.for(['n2/data', 'n2'])(
  'doctor reports once that %s was deleted while the node was running',
  async (folder) => {
    const desk = await deskAfter('up');
    desk.files.remove(join(desk.home.clusterFolder('default'), folder));
    expect(await desk.findings()).toMatchObject([
      {
        kind: 'lost data',
        command: 'conclave node rebuild n2',
        message: expect.stringContaining('while it was running'),
      },
    ]);
  },
);

test('doctor --yes changes nothing, and causes no warning', async () => {
  expect(await new Desk().type('doctor --fix --yes')).toMatchObject({ code: 0, stderr: '' });
});
