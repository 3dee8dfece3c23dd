import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { identityOf } from '../../../../src/base/process/process-identity.js';
import { Deadline } from '../../../../src/base/system/poll.js';
import { awaitOtherDrains } from '../../../../src/server/node/process/stopping-together.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const NEVER = 3_600_000;
/** The clock of this process extends a deadline by every delay that it has seen, also in other test files. */
const OVER = new Deadline(1, { nowMs: () => 0, leftMs: () => 0 });

/** A node whose process is this one. Returns its folder. */
function addNode(cluster: string, id: string, marks: object): string {
  const folder = join(cluster, id);
  mkdirSync(folder, { recursive: true });
  if (id !== '.endpoint') writeFileSync(join(folder, 'node.json'), '{}');
  writeFileSync(join(folder, 'process.json'), JSON.stringify({ ...identityOf(process.pid), ...marks }));
  return folder;
}

it('a node goes on only once the others that stop have drained', async () => {
  const cluster = temporaryFolder();
  const [n1 = '', n2 = ''] = ['n1', 'n2'].map((id) => addNode(cluster, id, { isStopping: true }));
  const first = awaitOtherDrains(n1, true, new Deadline(NEVER));
  expect(JSON.parse(readFileSync(join(n1, 'process.json'), 'utf8'))).toMatchObject({ isDrained: true });
  expect(await Promise.race([first, nextTurn()])).toBeUndefined();
  expect(await awaitOtherDrains(n2, true, new Deadline(NEVER))).toEqual(['n1']);
  expect(await first).toEqual(['n2']);
});

it('it waits neither for a node that stays or has ended, nor for the endpoint', async () => {
  const cluster = temporaryFolder();
  addNode(cluster, 'n2', {});
  addNode(cluster, 'n3', { isStopping: true, startTime: '1' });
  addNode(cluster, '.endpoint', { isStopping: true });
  expect(await awaitOtherDrains(addNode(cluster, 'n1', {}), true, new Deadline(NEVER))).toEqual([]);
});

it('after a bare signal, it sees a node that handles the same signal later, and gives up on it at the bound', async () => {
  const cluster = temporaryFolder();
  const stopping = awaitOtherDrains(addNode(cluster, 'n1', {}), false, OVER);
  await nextTurn();
  addNode(cluster, 'n2', { isStopping: true });
  expect(await stopping).toEqual(['n2']);
});
