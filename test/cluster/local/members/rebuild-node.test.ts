/** The old data of a node is kept until the node has recovered from the others. */

import { expect, test } from 'vitest';
import { dies, isDeaf } from '../memory/behaviours.js';
import { deskAfter } from '../memory/desk.js';

const REBUILD = 'node rebuild n3 --yes';
const BRIEFLY = `${REBUILD} --timeout 100ms`;

test('nothing changes unless the node is down and a majority of the others is intact', async () => {
  const desk = await deskAfter('up');
  desk.files.save(`${desk.data('n3')}/precious`, 'gold');
  await desk.fails(REBUILD, 'NODE_RUNNING');
  await desk.output('node stop n3');
  desk.node('n2').reported = { recovering: 'lost' };
  await desk.fails(BRIEFLY, 'NO_QUORUM');
  await desk.output('node stop n2');
  await desk.fails(REBUILD, 'NO_QUORUM');
  expect(desk.files.readText(`${desk.data('n3')}/precious`)).toBe('gold');
});

test('a rebuild waits until nodes that have just started elect a leader', async () => {
  const desk = await deskAfter('up', 'down', 'up --no-wait', 'node kill n3');
  expect(await desk.outcomes(REBUILD)).toBe('n3 rebuilt');
});

test('the old data outlasts failed attempts, and a later one continues', async () => {
  const desk = await deskAfter('up', 'node stop n3');
  const aside = `${desk.data('n3')}-before-rebuild`;
  desk.files.save(`${desk.data('n3')}/precious`, 'gold');
  desk.behave({ n3: dies });
  await desk.fails(REBUILD, 'NODE_DID_NOT_START');
  desk.behave({ n3: isDeaf });
  await desk.fails(BRIEFLY, 'TIMEOUT');
  expect(await desk.findings()).toMatchObject([
    { kind: 'leftover data', command: 'conclave node rebuild n3' },
    { kind: 'recovering node' },
  ]);
  desk.system.queue.after(50, () => desk.node('n3').signal('SIGKILL'));
  await desk.fails(REBUILD, 'NODE_ENDED');
  await desk.fails(BRIEFLY, 'TIMEOUT');
  await desk.output('node pause n1');
  expect(await desk.fails(BRIEFLY, 'TIMEOUT')).toMatchObject({
    message: expect.stringContaining('n1 is paused'),
    hint: expect.stringContaining('conclave node resume n1'),
  });
  expect(desk.files.readText(`${aside}/precious`)).toBe('gold');
  desk.node('n3').isDeaf = false;
  await desk.output('node resume n1', REBUILD);
  expect(desk.files.isThere(aside)).toBe(false);
  await desk.fails(REBUILD, 'NODE_RUNNING');
});
