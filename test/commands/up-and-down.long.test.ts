/** Starting and stopping when things go wrong, and the demo: no process or file may be left behind. */

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { freeBasePort } from '../cluster/local/free-ports.js';
import { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterEach(() => {
  const left = conclave.pids();
  conclave.remove();
  expect(left).toEqual([]);
});

test('an ephemeral cluster works and leaves no files', async () => {
  const status: ClusterStatus = await conclave.json('up', '--ephemeral', '--nodes', '1', '-c', 'short');
  expect(status).toMatchObject({ cluster: 'short', quorum: true, leader: 'n1' });
  expect(await conclave.output('put', 'a', 'b', '-c', 'short')).toBe('OK\n');
  expect(await conclave.output('down', '-c', 'short')).toContain('data is deleted');
  expect(readdirSync(conclave.home.folder)).toEqual([]);
});

test.each([1, 2, 5])('a cluster can have %i nodes', async (nodes) => {
  const status: ClusterStatus = await conclave.json('up', '--nodes', String(nodes));
  expect(status.nodes).toHaveLength(nodes);
  expect(await conclave.output('incr', 'a')).toBe('1\n');
  await conclave.output('down', '--wipe', '--yes');
});

test('--base-port sets the ports, and an error names an occupied one', async () => {
  const basePort = await freeBasePort(3);
  const status: ClusterStatus = await conclave.json('up', '--nodes', '1', '--base-port', String(basePort));
  expect(status.nodes[0]).toMatchObject({ port: basePort, peerPort: basePort + 100 });
  await conclave.output('down', '--wipe', '--yes');
  const blocker = createServer().listen(basePort + 100, '127.0.0.1');
  expect(await conclave.failure('up', '--base-port', String(basePort))).toMatchObject({
    exit: 1,
    code: 'PORT_TAKEN',
    message: expect.stringContaining(String(basePort + 100)),
  });
  blocker.close();
});

test('doctor moves a stopped cluster whose port is occupied', async () => {
  const { nodes }: ClusterStatus = await conclave.json('up', '--nodes', '1');
  await conclave.output('put', 'a', 'b');
  await conclave.output('down');
  const blocker = createServer().listen(nodes[0]?.port ?? 0, '127.0.0.1');
  expect(await conclave.failure('up')).toMatchObject({ exit: 1, code: 'PORT_TAKEN' });
  expect(conclave.pids()).toEqual([]);
  expect((await conclave.run(['doctor'])).code).toBe(1);
  expect(await conclave.output('doctor', '--fix')).toContain('taken port');
  const moved: ClusterStatus = await conclave.json('up');
  expect(moved.nodes[0]?.port).not.toBe(nodes[0]?.port);
  expect(await conclave.output('get', 'a')).toBe('b');
  blocker.close();
  await conclave.output('down');
});

test('two simultaneous up commands create one cluster', async () => {
  const outcomes = await Promise.all([conclave.run(['up']), conclave.run(['up'])]);
  expect(outcomes.map((outcome) => outcome.code)).toEqual([0, 0]);
  expect(outcomes.filter((outcome) => outcome.stdout.includes('is already running'))).toHaveLength(1);
  expect(conclave.pids()).toHaveLength(3);
  await conclave.output('down');
});

test('a signal during up rolls everything back', async () => {
  const { child, outcome } = conclave.start(['up', '--tempo', 'slow']);
  await expect.poll(() => conclave.pids().length, { timeout: 60_000, interval: 10 }).toBe(3);
  child.kill('SIGTERM');
  const { code, stderr } = await outcome;
  expect(code).toBe(143);
  expect(stderr).toContain('rolled back');
  expect(readdirSync(conclave.home.folder)).toEqual([]);
});

test('a node killed during its start is reported, and everything is rolled back', async () => {
  const { outcome } = conclave.start(['up', '--tempo', 'slow']);
  await expect.poll(() => conclave.pids().length, { timeout: 60_000, interval: 10 }).toBe(3);
  process.kill(conclave.pids()[0] ?? 0, 'SIGKILL');
  const { code, stderr } = await outcome;
  expect(code).toBe(1);
  expect(stderr).toMatch(/Node n\d exited during startup \(SIGKILL\)/);
  expect(existsSync(conclave.home.recordFile('default'))).toBe(false);
});

test('up works after an earlier up was killed and left its lock', async () => {
  const { child, outcome } = conclave.start(['up', '--tempo', 'slow']);
  await expect.poll(() => conclave.pids().length, { timeout: 60_000, interval: 10 }).toBe(3);
  child.kill('SIGKILL');
  await outcome;
  expect(existsSync(conclave.home.lockFile('default'))).toBe(true);
  expect((await conclave.run(['up'])).code).toBe(0);
  // The cluster is still slow: a round takes more than a second.
  await conclave.output('wait', '--for', 'leader', '--timeout', '30s');
  await conclave.output('wait', '--for', 'converged', '--timeout', '30s');
  await conclave.output('down');
});

test('up works after a reboot, when other processes have the old process IDs', async () => {
  await conclave.output('up', '--nodes', '1');
  await conclave.output('put', 'a', 'b');
  conclave.kill();
  const file = conclave.home.nodeProcessFile('default', 'n1');
  writeFileSync(file, JSON.stringify({ pid: process.pid, startTime: '1', bootId: 'before' }));
  expect(await conclave.output('up')).toContain('up again, with its data');
  expect(await conclave.output('get', 'a')).toBe('b');
  await conclave.output('down');
});

test('the timing of a cluster is saved', async () => {
  await conclave.output('up', '--nodes', '1', '--heartbeat', '20', '--election-timeout', '100');
  expect(await conclave.failure('up', '--heartbeat', '30')).toMatchObject({
    exit: 2,
    code: 'CLUSTER_DIFFERS',
  });
  await conclave.output('down');
});

test('up --no-wait returns without a quorum, and wait --for healthy succeeds later', async () => {
  await conclave.output('up', '--no-wait', '--nodes', '2');
  // No leader can be elected while one of two nodes is cut off, so an `up` that waited would fail.
  await conclave.output('wait', '--for', 'healthy');
  await conclave.output('fault', 'isolate', 'n1');
  await conclave.output('down');
  expect(await conclave.json('up', '--no-wait')).toMatchObject({ quorum: false, leader: null });
  await conclave.output('fault', 'heal');
  await conclave.output('wait', '--for', 'healthy');
  await conclave.output('down');
});

test('the demo prints its story and leaves nothing behind', async () => {
  const { stdout, code } = await conclave.run(['demo'], { env: { NO_COLOR: '1' } });
  expect(code).toBe(0);
  for (const words of ['became leader', 'acknowledged', 'kim (answered by', 'ms after the kill', 'Done']) {
    expect(stdout).toContain(words);
  }
  expect(conclave.pids()).toEqual([]);
  expect(readdirSync(conclave.home.folder)).toEqual([]);
});

test('the demo of shards survives a kill and moves replicas; other engines refuse it', async () => {
  const result: Record<string, unknown> = await conclave.json('demo', '--shards', '8');
  expect(result).toMatchObject({ key: 'user:1001', slot: 5712, shard: 2, addedNode: 'n6', movedReplicas: 6 });
  expect(result.newLeader).not.toBe(result.leader);
  expect(readdirSync(conclave.home.folder)).toEqual([]);
  expect((await conclave.run(['demo', '--shards', '8', '--engine', 'paxos'])).code).toBe(2);
});

test('the read-only tour of shards notices real writes, and an opened shard shows its own log', async () => {
  const env = { CONCLAVE_HOME: conclave.home.folder, LC_ALL: 'C.UTF-8' };
  const terminal = new PseudoTerminal(['demo', '--shards', '4', '--tempo', 'normal', '--readonly'], {
    rows: 40,
    env,
  });
  try {
    await terminal.waitFor('conclave put user:1001 kim -c demo');
    await conclave.output('put', 'user:1001', 'kim', '-c', 'demo');
    await terminal.waitFor('3 of 8: Shard 1 has committed the write');
    terminal.press('down');
    await terminal.waitFor(/^▸ +1 /m);
    terminal.send('\r');
    await terminal.waitFor(/shard 1 +★ n\d leads +term \d+ +quorum 3\/3/);
    terminal.send('\r');
    await terminal.waitFor('SET user:1001 kim');
    terminal.send('q');
    await terminal.waitFor('The demo cluster was deleted');
  } finally {
    await terminal.close();
  }
});

test('the demo uses the engine from the environment', async () => {
  const { stdout, code } = await conclave.run(['demo'], {
    env: { NO_COLOR: '1', CONCLAVE_ENGINE: 'paxos' },
  });
  expect(code).toBe(0);
  for (const words of ['no leader needed', 'kim (answered by n2', 'ms after the kill', 'Done']) {
    expect(stdout).toContain(words);
  }
  expect(stdout.replace(/\s+/g, ' ')).toMatch(
    /n2 refused ballot \d+\.n3: .* n3 adopted "A" and appended B: "AB" was chosen\. Why adopt\?.* refused ballot \d+\.n1 with "AC".* n1 adopted "AB" and appended C: "ABC" was chosen/,
  );
  expect(stdout).not.toMatch(/became leader|leads in term/);
  expect(readdirSync(conclave.home.folder)).toEqual([]);
});

test('Ctrl-C during the demo leaves nothing behind', async () => {
  const { child, outcome } = conclave.start(['demo']);
  await expect.poll(() => conclave.pids().length, { timeout: 60_000, interval: 10 }).toBe(3);
  child.kill('SIGINT');
  expect((await outcome).code).toBe(130);
  expect(readdirSync(conclave.home.folder)).toEqual([]);
});
