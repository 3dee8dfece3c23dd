/** The manager touches only processes that are its own and in sight, and deletes no data that one may still use. */

import { expect, test, vi } from 'vitest';
import { packageVersion } from '../../../src/base/system/package-version.js';
import { leaveCluster, userLock } from '../../../src/cluster/local/lifetime/dev-users.js';
import { readNodeProcess, writeNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { listLocks, takeFreeLock } from '../../../src/cluster/local/registry/operation-lock.js';
import { nodeProcessStateNow } from '../../../src/cluster/local/state/status.js';
import { Desk, deskAfter } from './memory/desk.js';
import { MemoryProcess } from './memory/system.js';

test('nothing starts, stops or repairs a node that runs out of sight', async () => {
  const desk = await deskAfter('up --nodes 1', 'down');
  new MemoryProcess(desk.system).lockedFolder = desk.data('n1');
  const ofNodes = ['start n1', 'kill n1', 'add', 'remove n1', 'replace n1', 'rebuild n1'].map(
    (words) => `node ${words}`,
  );
  for (const line of ['up', 'up --dry-run', 'down --wipe --yes', 'upgrade', 'recover', ...ofNodes])
    await desk.fails(line, 'OUT_OF_SIGHT');
  expect(await desk.findings('doctor --fix')).toMatchObject([{ kind: 'out of sight', fixed: false }]);
  for (const line of ['status', 'ls']) expect(await desk.output(line)).toContain('not visible');
});

test('a node in another network can be stopped, but not restarted', async () => {
  const desk = await deskAfter('up --nodes 1');
  vi.spyOn(desk.home.machine, 'namespaceOf').mockImplementation((pid) => (pid === 'self' ? 1 : 2));
  await desk.fails('node restart n1', 'OUT_OF_SIGHT');
  expect(await desk.output('node pause n1', 'down')).toContain('1 node stopped');
});

test('the data of a node that answers is not deleted, even if neither its process nor its lock shows', async () => {
  const desk = await deskAfter('up --nodes 1');
  desk.files.remove(desk.home.nodeProcessFile('default', 'n1'));
  for (const hidden of [{ file: '' }, { lockedFolder: null }]) {
    Object.assign(desk.node('n1'), hidden);
    await desk.fails('down --wipe --yes', 'NODE_RUNS');
  }
  expect(desk.files.isThere(desk.data('n1'))).toBe(true);
});

test('the data of a process that survives SIGKILL is not deleted', async () => {
  const desk = await deskAfter('up --nodes 1', 'node pause n1');
  desk.node('n1').signal = () => undefined;
  await desk.fails('down --wipe --yes', 'PROCESS_STUCK');
  expect(readNodeProcess(desk.home, 'default', 'n1')).toEqual({
    ...desk.node('n1').identity,
    release: packageVersion(),
  });
});

test('no node gets a signal if one belongs to another user', async () => {
  const desk = await deskAfter('up --nodes 2');
  const pids = desk.pids();
  vi.spyOn(desk.home.machine, 'maySignal').mockImplementation(({ pid }) => pid === pids[0]);
  for (const line of ['down', 'node kill all', 'node restart all']) await desk.fails(line, 'NOT_PERMITTED');
  expect(desk.pids()).toEqual(pids);
});

test('after a reboot, a program with the pid of a node is left alone', async () => {
  const desk = await deskAfter('up --nodes 1');
  await desk.ask('n1', 'SET', 'a', 'kept');
  await desk.output('node kill n1');
  const program = new MemoryProcess(desk.system);
  writeNodeProcess(desk.home, 'default', 'n1', { ...program.identity, bootId: 'before' });
  expect(await desk.output('node kill n1', 'up')).toContain('up again, with its data');
  expect([program.state, await desk.ask('n1', 'GET', 'a')]).toEqual(['running', 'kept']);
});

test('down also stops a node that the record does not list', async () => {
  const desk = await deskAfter('up --nodes 1');
  const stray = new MemoryProcess(desk.system, desk.home.nodeConfigurationFile('default', 'n9'));
  await desk.output('down');
  expect(stray.ending).toBe('SIGTERM');
});

test('a node that down has to kill does not appear as crashed, not even for a moment', async () => {
  const desk = await deskAfter('up --nodes 1');
  const node = desk.node('n1');
  const seen: string[] = [];
  node.terminate = () => void seen.push(nodeProcessStateNow(desk.home, 'default', 'n1', node.identity));
  node.onExit.add(node.terminate);
  expect(await desk.output('down')).toContain('Killed because they did not stop in time: n1.');
  expect(seen).toEqual(['running', 'stopped']);
});

test('a node of a slow cluster gets two election timeouts to stop', async () => {
  const desk = await deskAfter('up --nodes 1 --tempo slow');
  const node = desk.node('n1');
  node.terminate = () => node.after(2 * 5000 + 1000, () => node.exit('exit code 0'));
  expect(await desk.outcomes('down')).toBe('n1 stopped');
});

test('a start waits for the end of a node that is stopping', async () => {
  const desk = await deskAfter('up --nodes 1');
  const node = desk.node('n1');
  writeNodeProcess(desk.home, 'default', 'n1', {
    ...node.identity,
    release: packageVersion(),
    isStopping: true,
  });
  node.after(100, () => node.exit('exit code 0'));
  expect(await desk.outcomes('node start n1')).toBe('n1 started');
});

test('the endpoint starts with a node, and up resumes it or replaces one that hangs', async () => {
  const desk = await deskAfter('up --nodes 1 --port 4000', 'down', 'node start n1');
  const endpoint = desk.system.listenerOn(4000)!;
  endpoint.signal('SIGSTOP');
  expect(await desk.output('status')).toContain('Applications are not served');
  expect(await desk.output('up')).toContain('was resumed');
  expect(endpoint.state).toBe('running');
  endpoint.ports = [];
  expect(await desk.output('up')).toContain('was restarted');
  expect(endpoint.state).toBe('ended');
});

test('an endpoint keeps its port if the new one belongs to a stopped cluster or fails', async () => {
  const desk = await deskAfter(
    'up --nodes 1 --port 4000',
    'up --nodes 1 --base-port 4001 -c other',
    'down -c other',
  );
  await desk.fails('up --port 4001', 'PORT_TAKEN');
  desk.system.listenerOn(4000)?.onExit.add(() => desk.occupy(4002));
  await desk.fails('up --port 4002', 'PORT_TAKEN');
  expect((await desk.json('status')).endpoint).toMatchObject({ port: 4000, reachable: true });
});

test('a cluster of dev rests once its last user has left, unless up has taken it over', async () => {
  const desk = new Desk();
  const patience = { timeoutMs: 5000, isPatient: true };
  const dev = () =>
    desk.clusters.up(
      { name: 'default', settings: { nodes: 1 }, purpose: 'dev', wait: true, rollback: true },
      patience,
    );
  const leave = () => leaveCluster(desk.home, 'default', 1, patience);
  const user = new MemoryProcess(desk.system);
  takeFreeLock(desk.home, userLock('default', user.identity.pid), {
    process: user.identity,
    operation: 'use',
  });
  await dev();
  expect(await leave()).toBe(false);
  user.signal('SIGKILL');
  expect([await leave(), desk.pids(), desk.record().isResting, listLocks(desk.home)]).toEqual([
    true,
    [],
    true,
    [],
  ]);
  await desk.output('down');
  expect(desk.record().isResting).toBeUndefined();
  await dev();
  await desk.output('up');
  await dev();
  expect([await leave(), desk.pids().length]).toEqual([false, 3]);
});
