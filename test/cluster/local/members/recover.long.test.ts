/** When a cluster may give up all nodes but one. */

import { appendFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { takeDown } from '../../../../src/cluster/local/lifetime/down.js';
import { examineSurvivor } from '../../../../src/cluster/local/members/recover.js';
import { registerMembers } from '../../../../src/cluster/local/members/save-members.js';
import { adding } from '../cluster-record.js';
import { World } from '../world.js';

const WAIT = { timeoutMs: 5000 };
let world: World;
beforeEach(() => {
  world = new World();
});
afterEach(() => world.remove());

/** As a node logs why it cannot run. */
function logFailure(id: string, code: string): void {
  const line = { level: 60, time: Date.now(), code, msg: 'it failed' };
  appendFileSync(world.home.nodeLogFile('default', id), `${JSON.stringify(line)}\n`);
}

test('a disk that fails or is full is not lost: the cluster waits until it works again', async () => {
  await world.up();
  await takeDown(world.home, 'default', false, WAIT);
  for (const id of ['n2', 'n3']) logFailure(id, 'DISK_FAILURE');
  await expect(examineSurvivor(world.home, 'default', 'n1', WAIT)).rejects.toMatchObject({
    code: 'HAS_MAJORITY',
    message: expect.stringContaining('n1, n2, n3'),
  });
  for (const id of ['n2', 'n3']) logFailure(id, 'DAMAGED_LOG');
  await expect(examineSurvivor(world.home, 'default', 'n1', WAIT)).resolves.toMatchObject({
    id: 'n1',
    others: ['n2', 'n3'],
  });
});

test('a node that never became a member neither counts nor survives', async () => {
  const { record } = await world.up();
  registerMembers(
    world.home,
    record,
    [{ id: 'n4', host: '127.0.0.1', clientPort: 1, peerPort: 2 }],
    adding('n4'),
  );
  await takeDown(world.home, 'default', false, WAIT);
  for (const id of ['n2', 'n3']) logFailure(id, 'DAMAGED_LOG');
  await expect(examineSurvivor(world.home, 'default', 'n4', WAIT)).rejects.toMatchObject({
    code: 'UNKNOWN_NODE',
  });
  const { others } = await examineSurvivor(world.home, 'default', 'n1', WAIT);
  expect(others).toEqual(['n2', 'n3']);
});
