/** When a cluster may give up all nodes but one, and which one it keeps. */

import { expect, test } from 'vitest';
import { registerMembers } from '../../../../src/cluster/local/members/save-members.js';
import { adding } from '../cluster-record.js';
import { Desk, deskAfter } from '../memory/desk.js';

const PATIENCE = { timeoutMs: 5000 };

test('a disk that fails is not lost, and a node that never became a member neither counts nor survives', async () => {
  const desk = await deskAfter('up');
  expect((await desk.fails('recover --yes', 'HAS_MAJORITY')).message).toContain('needs no recovery');
  await desk.output('down');
  for (const id of ['n2', 'n3']) desk.logFailure(id, 'DISK_FAILURE');
  expect((await desk.fails('recover --from n1', 'HAS_MAJORITY')).message).toContain('n1, n2, n3');
  registerMembers(
    desk.home,
    desk.record(),
    [{ id: 'n4', host: '127.0.0.1', clientPort: 1, peerPort: 2 }],
    adding('n4'),
  );
  for (const id of ['n2', 'n3']) desk.logFailure(id, 'DAMAGED_LOG');
  await desk.fails('recover --from n4', 'UNKNOWN_NODE', 2);
  await desk.fails('recover --from n2', 'DATA_LOST');
  expect(await desk.answer('recover --from n1', 'no')).toContain(
    '. n2, n3 can never come back.\nContinue "default" with n1 alone?',
  );
});

test('recover continues with the newest data, under another identity', async () => {
  const desk = await deskAfter('up --nodes 4', 'node stop n3');
  const { clusterId } = desk.record();
  await desk.ask('n1', 'SET', 'a', 'late');
  await desk.output('down');
  desk.lose('n1', 'n2');
  for (const line of ['node start n1', 'node rebuild n1'])
    expect((await desk.type(line)).stderr).toMatch(/conclave recover\n$/);
  expect(await desk.answer('recover --from n3', 'no')).toContain('n4 has newer data');
  expect(await desk.json('recover --yes')).toMatchObject({ leader: 'n4', quorum: true });
  expect([desk.running(), await desk.findings(), await desk.ask('n4', 'GET', 'a')]).toEqual([
    ['n4'],
    [],
    'late',
  ]);
  expect(desk.record().clusterId).not.toBe(clusterId);
});

test('a confirmation is void once the majority has returned, or another recovery has run', async () => {
  const desk = await deskAfter('up --nodes 2', 'down');
  desk.files.move(desk.data('n2'), '/backup');
  const control = desk.clusters.open('default').control!;
  const survivor = await desk.withRealCopy(() => control.examineSurvivor('n1', PATIENCE));
  const confirm = (what = survivor) => desk.withRealCopy(() => control.recover(what, PATIENCE));
  await expect(confirm({ ...survivor, others: [] })).rejects.toMatchObject({ code: 'CLUSTER_CHANGED' });
  desk.files.move('/backup', desk.data('n2'));
  await desk.output('up');
  await desk.ask('n1', 'SET', 'a', 'late');
  await expect(confirm()).rejects.toMatchObject({ code: 'HAS_MAJORITY' });
  await desk.output('down');
  desk.lose('n1');
  await desk.output('recover --yes');
  await expect(confirm()).rejects.toMatchObject({ code: 'UNKNOWN_NODE' });
  expect(await desk.ask('n2', 'GET', 'a')).toBe('late');
});

test('a shard can be lost although most nodes are intact', async () => {
  const desk = new Desk();
  const { shards } = await desk.json('up --shards 1 --replicas 2');
  await desk.output('down');
  desk.lose(shards[0]!.replicas[0]!);
  expect(await desk.findings()).toMatchObject([{ command: 'conclave recover' }]);
  expect(await desk.answer('recover', 'no')).toContain('The last writes to shard 0 may be lost.');
});
