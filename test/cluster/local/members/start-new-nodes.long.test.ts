/** New nodes whose ports are taken, or that do not start at all. */

import { afterEach, beforeEach, expect, test } from 'vitest';
import { requestContext } from '../../../../src/cluster/local/members/request-change.js';
import { startNewNodes } from '../../../../src/cluster/local/members/start-new-nodes.js';
import { requireClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { adding } from '../cluster-record.js';
import { World } from '../world.js';

let world: World;
beforeEach(() => {
  world = new World();
});
afterEach(() => world.remove());

test('they get other ports if a program takes one before they open it', async () => {
  const { record } = await world.up({ nodes: 1 });
  world.behave({ n2: 'port taken once' });
  const scene = requestContext(world.home, record, { timeoutMs: 5000 });
  const { addresses, started } = await startNewNodes(scene, adding('n2', 'n3'));
  expect(started.map(({ outcome }) => outcome)).toEqual(['started', 'started']);
  const { members } = requireClusterRecord(world.home, 'default');
  expect(members.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
  expect(members.slice(1)).toEqual(addresses);
  expect(world.pids()).toHaveLength(3);
});

test('none is left if one of them cannot start', async () => {
  const { record } = await world.up();
  world.behave({ n5: 'dies' });
  const scene = requestContext(world.home, record, { timeoutMs: 5000 });
  await expect(startNewNodes(scene, adding('n4', 'n5'))).rejects.toMatchObject({
    code: 'NODE_DID_NOT_START',
    message: expect.stringContaining('n5'),
  });
  expect(requireClusterRecord(world.home, 'default').members).toHaveLength(3);
  expect(world.pids()).toHaveLength(3);
});
