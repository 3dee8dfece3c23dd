/** The old data of a node is deleted only after the node has recovered from the others. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { signalProcess } from '../../../src/base/process/process-identity.js';
import { examine } from '../../../src/cluster/local/doctor/doctor.js';
import { rebuildNode } from '../../../src/cluster/local/members/rebuild-node.js';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { World } from './world.js';

const WAIT = { timeoutMs: 10_000 };
let world: World;
beforeEach(() => {
  world = new World();
});
afterEach(() => world.remove());

const rebuild = () => rebuildNode(world.home, 'default', 'n3', WAIT);
const act = (action: 'start' | 'stop', node: string) => actOnNodes(world.home, 'default', action, node, WAIT);
const dataFolder = () => join(world.home.nodeFolder('default', 'n3'), 'data');

it('changes nothing unless the node is down and a majority of the others is intact', async () => {
  await world.up();
  writeFileSync(join(dataFolder(), 'precious'), 'gold');
  await expect(rebuild()).rejects.toMatchObject({ code: 'NODE_RUNNING' });
  await act('stop', 'n2,n3');
  await expect(rebuild()).rejects.toMatchObject({ code: 'NO_QUORUM' });
  world.behave({ n2: 'recovers' });
  writeFileSync(join(world.home.nodeFolder('default', 'n2'), 'data', 'loss'), '');
  await act('start', 'n2');
  await expect(rebuild()).rejects.toMatchObject({ code: 'NO_QUORUM' });
  expect(readFileSync(join(dataFolder(), 'precious'), 'utf8')).toBe('gold');
});

it('waits until nodes that have just started elect a leader', async () => {
  world.behave({ n1: 'elects late', n2: 'elects late' });
  // The wait lasts a few election timeouts, and here it includes the start of the processes.
  await world.up({ wait: false, 'election-timeout': 5000 });
  await act('stop', 'n3');
  await expect(rebuild()).resolves.toMatchObject({ outcome: 'rebuilt' });
});

it('keeps the old data through failed attempts, and sets it aside after a successful one', async () => {
  await world.up();
  await act('stop', 'n3');
  const aside = `${dataFolder()}-before-rebuild`;
  writeFileSync(join(dataFolder(), 'precious'), 'gold');
  world.behave({ n3: 'dies' });
  for (const _attempt of [1, 2]) {
    await expect(rebuild()).rejects.toThrow(/n3/);
    expect(readFileSync(join(aside, 'precious'), 'utf8')).toBe('gold');
  }
  world.behave({});
  await expect(rebuild()).resolves.toMatchObject({ outcome: 'rebuilt' });
  expect(existsSync(aside)).toBe(false);
});

it('continues an interrupted rebuild, and reports if the node exits before it has recovered', async () => {
  await world.up();
  await act('stop', 'n3');
  world.behave({ n3: 'recovers' });
  const rebuild = (timeoutMs: number, onProgress = () => {}) =>
    rebuildNode(world.home, 'default', 'n3', { timeoutMs, onProgress });
  await expect(rebuild(2000)).rejects.toMatchObject({ code: 'TIMEOUT' });
  expect((await examine(world.home, false)).map(({ kind, command }) => `${kind}: ${command}`)).toContain(
    'leftover data: conclave node rebuild n3',
  );
  const recovering = readNodeProcess(world.home, 'default', 'n3') ?? expect.fail('n3 has no process');
  // It is called until the end of the process is seen, which may be gone by then.
  const kill = () => void signalProcess(recovering, 'SIGKILL');
  await expect(rebuild(10_000, kill)).rejects.toMatchObject({ code: 'NODE_ENDED' });
  await expect(rebuild(2000)).rejects.toMatchObject({ code: 'TIMEOUT' });
  const leader = readNodeProcess(world.home, 'default', 'n1')?.pid ?? 0;
  process.kill(leader, 'SIGSTOP');
  await expect(rebuild(1000)).rejects.toMatchObject({
    code: 'TIMEOUT',
    message: expect.stringContaining('n1 is paused'),
    hint: expect.stringContaining('conclave node resume n1'),
  });
  process.kill(leader, 'SIGCONT');
  rmSync(join(dataFolder(), 'loss'));
  await expect(rebuild(10_000)).resolves.toMatchObject({ outcome: 'rebuilt' });
  expect(existsSync(`${dataFolder()}-before-rebuild`)).toBe(false);
  await expect(rebuild(10_000)).rejects.toMatchObject({ code: 'NODE_RUNNING' });
});
