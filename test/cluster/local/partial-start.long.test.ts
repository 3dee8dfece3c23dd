/** A node that cannot start is reported with the reason, and the other nodes start anyway. */
import { chmodSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { nodeProcessState } from '../../../src/cluster/local/state/status.js';
import { awaitEveryAnswer, World } from './world.js';

let world: World;

beforeEach(() => {
  world = new World();
});

afterEach(() => world.remove());

const states = () =>
  ['n1', 'n2', 'n3'].map((id) => nodeProcessState(world.home, readNodeProcess(world.home, 'default', id)));
const act = (action: 'start' | 'restart' | 'stop', selector: string, timeoutMs = 5000) =>
  actOnNodes(world.home, 'default', action, selector, { timeoutMs });

/** Creates a cluster that has run and is now down. */
async function stoppedCluster(): Promise<void> {
  await world.up();
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
}

describe('up', () => {
  test('starts the other nodes, and reports why one exited', async () => {
    await stoppedCluster();
    world.behave({ n3: 'dies' });
    const result = await world.up();
    expect(result).toMatchObject({
      outcome: 'restarted',
      started: ['n1', 'n2'],
      failed: [{ id: 'n3', code: 'NODE_DID_NOT_START', message: expect.stringContaining('terribly wrong') }],
    });
    expect(states()).toEqual(['running', 'running', 'crashed']);
    // Again, with only the broken node left to start.
    expect(await world.up()).toMatchObject({ outcome: 'completed', started: [], failed: [{ id: 'n3' }] });
    world.behave({});
    expect(await world.up()).toMatchObject({ outcome: 'completed', started: ['n3'], failed: [] });
  });

  test('fails with every reason if there is no quorum, and keeps the others running', async () => {
    await stoppedCluster();
    world.behave({ n1: 'port taken', n3: 'dies' });
    await expect(world.up()).rejects.toMatchObject({
      code: 'NO_QUORUM',
      message: expect.stringMatching(/1 of the 3 nodes.*n1: .*is taken.*n3: .*terribly wrong/s),
      failed: [
        { id: 'n1', code: 'PORT_TAKEN' },
        { id: 'n3', code: 'NODE_DID_NOT_START' },
      ],
    });
    await expect.poll(() => world.pids()).toHaveLength(1);
  });

  test('if no node can start, reports each of them, even one that exits late', async () => {
    await stoppedCluster();
    world.behave({ n1: 'dies', n2: 'dies late', n3: 'dies' });
    await expect(world.up()).rejects.toMatchObject({
      code: 'NO_QUORUM',
      message: expect.stringContaining('None of the 3 nodes'),
      failed: [{ id: 'n1' }, { id: 'n2', code: 'DAMAGED_LOG' }, { id: 'n3' }],
    });
    expect(states()).toEqual(['crashed', 'crashed', 'crashed']);
  });

  test('keeps a node running that does not answer in time, if the others are a quorum', async () => {
    await stoppedCluster();
    world.behave({ n2: 'silent' });
    awaitEveryAnswer();
    const result = await world.up({}, { timeoutMs: 6000 });
    expect(result.failed).toMatchObject([{ id: 'n2', code: 'TIMEOUT' }]);
    expect(states()).toEqual(['running', 'running', 'running']);
  });

  test('reports a node that exits right after its first answer', async () => {
    await world.up();
    await act('stop', 'n2');
    world.behave({ n2: 'ends when asked' });
    expect((await world.up()).failed).toMatchObject([{ id: 'n2' }]);
    expect(states()).toEqual(['running', 'crashed', 'running']);
  });

  test('reports a node whose data is lost', async () => {
    await world.up({ engine: 'paxos', wait: false });
    await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
    rmSync(join(world.home.nodeFolder('default', 'n2'), 'data'), { recursive: true });
    const { started, failed } = await world.up({ wait: false });
    expect(started).toEqual(['n1', 'n3']);
    expect(failed).toMatchObject([{ id: 'n2', code: 'DATA_LOST' }]);
  });

  test.runIf(process.getuid?.() !== 0)(
    'reports a node whose log file is not writable (not as root)',
    async () => {
      await stoppedCluster();
      chmodSync(world.home.nodeLogFile('default', 'n1'), 0o400);
      expect((await world.up()).failed).toMatchObject([{ id: 'n1', code: 'HOME_NOT_WRITABLE' }]);
    },
  );
});

describe('node start and restart', () => {
  test('one node that fails does not affect the others', async () => {
    await stoppedCluster();
    world.behave({ n1: 'dies' });
    expect(await act('start', 'all')).toMatchObject([
      { id: 'n1', outcome: 'did not start', pid: null, failure: { code: 'NODE_DID_NOT_START' } },
      { id: 'n2', outcome: 'started' },
      { id: 'n3', outcome: 'started' },
    ]);
    expect(await act('restart', 'n1,n3')).toMatchObject([
      { id: 'n1', failure: { id: 'n1' } },
      { id: 'n3', outcome: 'restarted' },
    ]);
    expect(states()).toEqual(['crashed', 'running', 'running']);
  });

  test('fail with the reasons if no node starts or there is no quorum', async () => {
    await stoppedCluster();
    world.behave({ n1: 'dies', n2: 'dies' });
    await expect(act('start', 'n1')).rejects.toMatchObject({ code: 'NODE_DID_NOT_START' });
    await expect(act('start', 'all')).rejects.toMatchObject({
      code: 'NO_QUORUM',
      failed: [{ id: 'n1' }, { id: 'n2' }],
    });
    expect(states()).toEqual(['crashed', 'crashed', 'running']);
  });

  test('report a node that does not answer', async () => {
    await stoppedCluster();
    world.behave({ n2: 'silent' });
    expect(await act('start', 'all', 5000)).toMatchObject([
      { outcome: 'started' },
      { outcome: 'did not start', failure: { code: 'TIMEOUT' } },
      { outcome: 'started' },
    ]);
  });
});
