import { afterEach, beforeEach, expect, test } from 'vitest';
import type { NodeAction } from '../../../src/cluster/api/control.js';
import type { NodeProcessState } from '../../../src/cluster/api/status.js';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { resolveSelectors } from '../../../src/cluster/local/nodes/resolve-selectors.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { nodeProcessState } from '../../../src/cluster/local/state/status.js';
import { World } from './world.js';

let world: World;

beforeEach(async () => {
  world = new World();
  await world.up();
});

afterEach(() => world.remove());

async function act(action: NodeAction, selector: string): Promise<string[]> {
  const results = await actOnNodes(world.home, 'default', action, selector, { timeoutMs: 5000 });
  return results.map((result) => `${result.id} ${result.outcome}`);
}

function states(): NodeProcessState[] {
  return ['n1', 'n2', 'n3'].map((id) =>
    nodeProcessState(world.home, readNodeProcess(world.home, 'default', id)),
  );
}

test('stops and starts nodes', async () => {
  expect(await act('stop', 'followers')).toEqual(['n2 stopped', 'n3 stopped']);
  expect(states()).toEqual(['running', 'stopped', 'stopped']);
  expect(await act('stop', 'n2')).toEqual(['n2 was not running']);
  expect(await act('start', 'all')).toEqual(['n2 started', 'n3 started']);
  expect(await act('start', 'n2')).toEqual(['n2 already running']);
  expect(states()).toEqual(['running', 'running', 'running']);
});

test('a killed node counts as crashed and can be started again', async () => {
  expect(await act('kill', 'leader')).toEqual(['n1 killed']);
  expect(states()).toEqual(['crashed', 'running', 'running']);
  expect(await act('kill', 'n1')).toEqual(['n1 was not running']);
  expect(await act('start', 'random')).toEqual(['n1 started']);
});

test('pauses and resumes nodes', async () => {
  expect(await act('pause', 'n2,n3')).toEqual(['n2 paused', 'n3 paused']);
  expect(states()).toEqual(['running', 'paused', 'paused']);
  expect(await act('pause', 'n2')).toEqual(['n2 was already paused']);
  expect(await act('resume', 'all')).toEqual(['n2 resumed', 'n3 resumed']);
  expect(states()).toEqual(['running', 'running', 'running']);
});

test('an action on all nodes succeeds even if it has nothing left to do', async () => {
  const all = (outcome: string): string[] => ['n1', 'n2', 'n3'].map((id) => `${id} ${outcome}`);
  expect(await act('start', 'all')).toEqual(all('already running'));
  expect(await act('resume', 'all')).toEqual(all('was not paused'));
  await act('pause', 'all');
  expect(await act('pause', 'all')).toEqual(all('was already paused'));
  await act('stop', 'all');
  expect(await act('stop', 'all')).toEqual(all('was not running'));
  expect(await act('kill', 'all')).toEqual(all('was not running'));
});

test('a paused node can be stopped', async () => {
  await act('pause', 'n2');
  expect(await act('stop', 'n2')).toEqual(['n2 stopped']);
});

test('restart starts a new process', async () => {
  const before = readNodeProcess(world.home, 'default', 'n2')?.pid;
  expect(await act('restart', 'n2')).toEqual(['n2 restarted']);
  expect(readNodeProcess(world.home, 'default', 'n2')?.pid).not.toBe(before);
});

test('the error for a node that does not start includes the end of its log', async () => {
  await act('stop', 'n2');
  world.behave({ n2: 'dies' });
  await expect(act('start', 'n2')).rejects.toMatchObject({
    code: 'NODE_DID_NOT_START',
    message: expect.stringContaining('terribly wrong'),
  });
});

test('an unknown cluster or node is a usage error', async () => {
  await expect(act('kill', 'n7')).rejects.toMatchObject({ code: 'UNKNOWN_NODE', kind: 'usage' });
  const other = async () => actOnNodes(world.home, 'other', 'kill', 'n1', { timeoutMs: 100 });
  await expect(other()).rejects.toMatchObject({ code: 'UNKNOWN_CLUSTER' });
});

test('a random node to query is one that runs, if any does', async () => {
  const query = (): Promise<readonly string[]> =>
    resolveSelectors(world.home, requireClusterRecord(world.home, 'default'), ['random'], 100);
  await act('kill', 'n1,n3');
  for (let time = 1; time <= 20; time += 1) expect(await query()).toEqual(['n2']);
  await act('kill', 'n2');
  expect(await query()).toHaveLength(1);
});

test('down leaves no processes behind', async () => {
  await act('pause', 'random');
  await takeDown(world.home, 'default', true, { timeoutMs: 1000 });
  expect(world.pids()).toEqual([]);
});
