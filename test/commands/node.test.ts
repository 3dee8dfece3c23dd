/** Every command on nodes and each of its flags, on a computer in memory. */

import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { nodeFileSystem } from '../../src/server/wal/files/node-file-system.js';
import { encodeLoss, LOSS_FILE } from '../../src/server/wal/loss.js';
import { deskAfter } from '../cluster/local/memory/desk.js';
import { testFlagCoverage } from './flag-coverage.js';
import { testOperationFlags } from './operation-flags.js';

testFlagCoverage(['node']);
for (const words of [
  'start n1',
  'stop n1',
  'kill n1',
  'pause n1',
  'resume n1',
  'restart n1',
  'add',
  'promote n1',
  'replace n1',
])
  testOperationFlags(`node ${words}`);
for (const words of ['remove n2', 'demote n2']) testOperationFlags(`node ${words}`, ['up --nodes 2']);
testOperationFlags('node restart n2 --rolling', ['up']);
testOperationFlags('node rebuild n3 --yes', ['up', 'node stop n3']);

test('node stop ends the selected nodes gracefully, and node start brings them back', async () => {
  const desk = await deskAfter('up');
  const node = desk.node('n2');
  expect(await desk.output('node stop followers')).toBe('n2 stopped\nn3 stopped\n');
  expect(node.ending).toBe('exit code 0');
  expect(await desk.column('process')).toEqual(['running', 'stopped', 'stopped']);
  expect(await desk.outcomes('node stop n2')).toBe('n2 was not running');
  expect(await desk.outcomes('node start all')).toBe('n2 started, n3 started');
  expect(await desk.column('reachable')).toEqual([true, true, true]);
  expect(await desk.output('node start n2')).toBe(
    `n2 already running (pid ${desk.node('n2').identity.pid})\n`,
  );
});

test('node kill crashes the leader, and the selector then means its successor', async () => {
  const desk = await deskAfter('up');
  const node = desk.node('n1');
  expect(await desk.output('node kill leader')).toBe('n1 killed\n');
  expect(node.ending).toBe('SIGKILL');
  expect(await desk.column('process')).toEqual(['crashed', 'running', 'running']);
  expect(await desk.outcomes('node kill n1')).toBe('n1 was not running');
  const second = await desk.outcomes('node pause leader');
  expect(second).toMatch(/^n[23] paused$/);
  expect(await desk.outcomes('node start random')).toBe('n1 started');
});

test('node pause halts the processes until node resume, also on a full disk', async () => {
  const desk = await deskAfter('up');
  const states = () => desk.running().map((id) => desk.node(id).state);
  desk.system.disk.isFull = true;
  expect(await desk.outcomes('node pause n2,n3')).toBe('n2 paused, n3 paused');
  expect(states()).toEqual(['running', 'paused', 'paused']);
  expect(await desk.outcomes('node pause n2')).toBe('n2 was already paused');
  expect(await desk.outcomes('node resume all')).toBe('n2 resumed, n3 resumed');
  expect(states()).toEqual(['running', 'running', 'running']);
});

test('an action on all nodes succeeds even if it has nothing left to do', async () => {
  const desk = await deskAfter('up --nodes 2');
  for (const [action, outcome] of [
    ['start', 'already running'],
    ['resume', 'was not paused'],
    ['pause', 'paused'],
    ['pause', 'was already paused'],
    ['stop', 'stopped'],
    ['stop', 'was not running'],
    ['kill', 'was not running'],
  ])
    expect(await desk.outcomes(`node ${action} all`)).toBe(`n1 ${outcome}, n2 ${outcome}`);
});

test('an unknown cluster or node is a usage error', async () => {
  const desk = await deskAfter('up --nodes 1');
  for (const action of ['kill', 'remove', 'replace', 'rebuild'])
    await desk.fails(`node ${action} n7`, 'UNKNOWN_NODE', 2);
  await desk.fails('node kill n1 -c other', 'UNKNOWN_CLUSTER', 2);
  await desk.fails('node replace all', 'ONE_NODE_ONLY', 2);
});

test('node restart stops the nodes together, and with --rolling one at a time, the leader last', async () => {
  const desk = await deskAfter('up');
  const starts: string[] = [];
  desk.onNode = ({ id }) => starts.push(`${id} of ${desk.running().length}`);
  expect(await desk.outcomes('node restart n2,n3')).toBe('n2 restarted, n3 restarted');
  expect(starts.splice(0)).toEqual(['n2 of 2', 'n3 of 3']);
  expect(await desk.output('node restart all --rolling')).toMatch(
    /^n2 restarted.*\nn3 restarted.*\nn1 restarted.*\n$/,
  );
  expect(starts).toEqual(['n2 of 3', 'n3 of 3', 'n1 of 3']);
  await desk.output('node stop n1');
  await desk.fails('node restart n2 --rolling', 'RESTART_REFUSED');
});

test('node restart all mentions --rolling only where that would have kept the cluster serving', async () => {
  const desk = await deskAfter('up');
  expect((await desk.type('node restart all')).stderr).toContain('conclave node restart all --rolling\n');
  expect((await desk.type('node restart n2')).stderr).toBe('');
  expect((await (await deskAfter('up --nodes 2')).type('node restart all')).stderr).toBe('');
});

test('with shards, an action on a leader says on standard error which group that has led', async () => {
  expect((await (await deskAfter('up')).type('node kill leader')).stderr).toBe('');
  const desk = await deskAfter('up --shards 2');
  expect((await desk.type('node restart leader:key=a')).stderr).toMatch(/^n\d led shard 1.\n$/);
  expect(await desk.type('node kill leader')).toMatchObject({
    stdout: expect.stringMatching(/^n\d killed\n$/),
    stderr: expect.stringMatching(/^n\d led the metadata group.*\n +conclave node kill leader:key=KEY\n$/),
  });
});

test('node start --accept-loss gives up the end of a log only after a confirmation, or with --yes', async () => {
  const desk = await deskAfter('up --nodes 1');
  // The log's own module removes the note, without the machine.
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(nodeFileSystem, 'remove').mockImplementation(async (path) => desk.files.remove(path));
  vi.spyOn(nodeFileSystem, 'syncFolder').mockResolvedValue();
  const note = (of: 'disk' | 'tail') =>
    desk.files.save(join(desk.data('n1'), LOSS_FILE), encodeLoss({ of, reason: 'it is cut off' }));
  note('tail');
  await desk.fails('node start n1 --accept-loss --yes', 'NODE_RUNNING');
  await desk.output('down');
  expect(await desk.answer('node start n1 --accept-loss', 'no')).toBe(
    'n1: it is cut off.\nAccept this loss?',
  );
  expect((await desk.fails('node start n1', 'LOST_WRITES')).hint).toContain('--accept-loss');
  expect(await desk.outcomes('node start n1 --accept-loss --yes')).toBe('n1 started');
  await desk.output('down');
  note('disk');
  await desk.fails('node start n1 --accept-loss --yes', 'DATA_LOST');
});

test.for(['raft', 'paxos'])(
  'node add gives as many nodes the data and a vote, so node remove can take the first (%s)',
  async (engine) => {
    const desk = await deskAfter(`up --nodes 1 --engine ${engine}`);
    await desk.ask('n1', 'SET', 'a', 'kept');
    expect(await desk.output('node add 2')).toMatch(/^n2 added \(pid \d+\)\nn3 added \(pid \d+\)\n$/);
    expect(await desk.output('node remove n1')).toBe('n1 removed\n');
    expect(desk.running()).toEqual(['n2', 'n3']);
    expect(desk.members()).toEqual(['n2', 'n3']);
    expect(desk.files.readJson(desk.node('n2').file)).toMatchObject({ members: desk.stored().members });
    expect(desk.files.isThere(desk.home.nodeFolder('default', 'n1'))).toBe(false);
    expect(await desk.json('wait --for healthy')).not.toHaveProperty('unfinished');
    expect(await desk.ask('n3', 'GET', 'a')).toBe('kept');
  },
);

test('node add --learner --name adds a node without a vote, which node promote gives and node demote takes', async () => {
  const desk = await deskAfter('up --nodes 1');
  await desk.fails('node add 2 --name spare', 'BAD_NODE_NAME', 2);
  for (const [words, outcome, role] of [
    ['add --learner --name', 'added', 'learner'],
    ['demote', 'was already a learner', 'learner'],
    ['promote', 'promoted', 'follower'],
    ['promote', 'was already a voter', 'follower'],
    ['demote', 'demoted', 'learner'],
  ]) {
    expect(await desk.outcomes(`node ${words} spare`)).toBe(`spare ${outcome}`);
    expect(await desk.column('role')).toEqual(['leader', role]);
    expect(desk.stored().learners).toEqual(role === 'learner' ? ['spare'] : []);
  }
});

test('node add --weight sets the share of the replicas, which a replacement inherits', async () => {
  const desk = await deskAfter('up --nodes 1 --shards 2 --replicas 1');
  expect(await desk.output('node add --weight 2')).toMatch(
    /replicas? moved\n.*\n +\d +n1 +n2\n[\s\S]*\n2 of 2 replicas moved/,
  );
  await desk.output('node replace n2');
  const { holders, shards } = await desk.json('status');
  expect(holders).toMatchObject([
    { name: 'n1', weight: 1 },
    { name: 'n3', weight: 2 },
  ]);
  for (const { planned, replicas } of shards) expect(replicas).toEqual(planned);
});

test('node remove asks at a prompt, keeps the last voter, and uses up the name', async () => {
  const desk = await deskAfter('up --nodes 2');
  expect(await desk.answer('node remove followers', 'no')).toBe('Remove n2 from "default" for good?');
  expect(desk.running()).toEqual(['n1', 'n2']);
  await desk.answer('node remove followers', 'yes');
  for (const action of ['remove', 'demote'])
    expect((await desk.fails(`node ${action} n1`, 'CHANGE_REFUSED')).hint).toContain('add a node first');
  expect(await desk.json('status')).not.toHaveProperty('unfinished');
  await desk.fails('node add --name n2', 'BAD_NODE_NAME', 2);
  expect(await desk.outcomes('node add')).toBe('n3 added');
});

test('node replace --name puts a new node in the place of the old one, whose data is set aside', async () => {
  const desk = await deskAfter('up --nodes 2');
  const { stderr, stdout } = await desk.type('node replace n2 --name spare');
  expect(stdout).toMatch(/^spare added.*\nn2 removed\n$/);
  expect(desk.files.listFolder(/moved to (.+)/.exec(stderr)?.[1] ?? '')).toContain('log');
  expect(desk.running()).toEqual(['n1', 'spare']);
  expect(await desk.column('role')).toEqual(['leader', 'follower']);
  await desk.output('node demote spare', 'node replace spare');
  expect(await desk.column('role')).toEqual(['leader', 'learner']);
  expect(desk.stored().learners).toEqual(['n3']);
  expect(await desk.json('status')).not.toHaveProperty('unfinished');
});

test('node rebuild sets the data aside and restores it from the others, after a confirmation or with --yes', async () => {
  const desk = await deskAfter('up', 'node stop n3');
  await desk.ask('n1', 'SET', 'a', 'kept');
  expect(await desk.answer('node rebuild n3', 'no')).toBe(
    'Discard the remaining data of n3 in cluster "default"?',
  );
  expect(desk.running()).toEqual(['n1', 'n2']);
  const { stderr, stdout } = await desk.type('node rebuild n3 --yes');
  expect(stdout).toContain('n3 is rebuilt and can vote again');
  expect(desk.files.listFolder(/moved to (.+)/.exec(stderr)?.[1] ?? '')).toContain('log');
  expect(await desk.column('recovering')).toEqual([undefined, undefined, undefined]);
  expect(await desk.ask('n3', 'GET', 'a')).toBe('kept');
});

test('node remove asks only at a prompt, and not with --yes', async () => {
  const desk = await deskAfter('up --nodes 5');
  expect(await desk.answer('node remove n5', 'no')).toContain('Remove n5');
  expect(await desk.answer('node remove n5 --yes', 'yes')).toBe('');
  await desk.output('node remove n4');
  expect(desk.members()).toEqual(['n1', 'n2', 'n3']);
});

test('node replace --yes replaces the node', async () => {
  expect((await deskAfter('up', 'node replace n3 --yes')).members()).toEqual(['n1', 'n2', 'n4']);
});

test('node add --zone chooses the zone, which is otherwise the smallest', async () => {
  const desk = await deskAfter('up --zones a,b,c', 'node add --zone a', 'node add');
  expect(await desk.column('zone')).toEqual(['a', 'b', 'c', 'a', 'b']);
});
