/** Starting and stopping when things go wrong, and the demo: no process or file may be left behind. */

import { existsSync, readdirSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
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

test('the demo prints its story and leaves nothing behind', async () => {
  const { stdout, code } = await conclave.run(['demo'], { env: { NO_COLOR: '1' } });
  expect(code).toBe(0);
  for (const words of [
    'A majority commits',
    'became leader',
    'got OK',
    'kim (answered by',
    'ms after the kill',
    'Done',
  ]) {
    expect(stdout).toContain(words);
  }
  expect(conclave.pids()).toEqual([]);
  expect(readdirSync(conclave.home.folder)).toEqual([]);
});

test('the demo of shards survives a kill and moves replicas; other engines refuse it', async () => {
  const result: Record<string, unknown> = await conclave.json('demo', '--shards', '8');
  expect(result).toMatchObject({ key: 'user:1022', slot: 81, shard: 0, addedNode: 'n6', movedReplicas: 6 });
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
    await terminal.waitFor('SHARDS 1/');
    terminal.send('s');
    await terminal.waitFor('conclave put user:1022 kim -c demo');
    await conclave.output('put', 'user:1022', 'kim', '-c', 'demo');
    await terminal.waitFor('3 of 8: Shard 0 has committed the write');
    terminal.press('down');
    await terminal.waitFor(/^▸ +1 /m);
    terminal.press('up');
    await terminal.waitFor(/^▸ +0 /m);
    terminal.send('\r');
    await terminal.waitFor(/shard 0 +★ n\d leads +term \d+ +quorum 3\/3/);
    terminal.send('\r');
    await terminal.waitFor('SET user:1022 kim');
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
  for (const words of [
    'Why no second value can be chosen',
    'n1 proposes',
    'kim (answered by n2',
    'ms after the kill',
    'Done',
  ]) {
    expect(stdout).toContain(words);
  }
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
