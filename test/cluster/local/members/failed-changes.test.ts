/** A change of the members that fails is taken back, or stays on record if it may still take effect. */

import { expect, test, vi } from 'vitest';
import { saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import { dies, isDeaf, once } from '../memory/behaviours.js';
import { deskAfter } from '../memory/desk.js';

test('new nodes get other ports if a program takes one before they open it', async () => {
  const desk = await deskAfter('up --nodes 1');
  desk.behave({ n2: once(({ configuration }) => desk.occupy(configuration.members[1]!.clientPort)) });
  expect(await desk.outcomes('node add 2')).toBe('n2 added, n3 added');
  expect(await desk.column('reachable')).toEqual([true, true, true]);
  expect(desk.pids()).toHaveLength(3);
});

test.for([
  ['node add 2', 'cannot start', 'NODE_DID_NOT_START', dies],
  ['node add --learner', 'receives nothing', 'TIMEOUT', isDeaf],
  ['node replace n1', 'receives nothing', 'TIMEOUT', isDeaf],
] as const)('%s leaves no new node if one %s', async ([line, , code, behaviour]) => {
  const desk = await deskAfter('up --nodes 1');
  desk.behave({ n2: behaviour });
  expect((await desk.fails(`${line} --timeout 200ms`, code)).message).toContain('n2');
  expect([desk.members(), desk.running(), await desk.findings()]).toEqual([['n1'], ['n1'], []]);
});

test('what the cluster cannot have is refused before a node starts', async () => {
  const desk = await deskAfter('up --nodes 2 --engine paxos', 'node stop n2');
  desk.onNode = vi.fn();
  await desk.fails('node add 8', 'TOO_MANY_NODES', 2);
  await desk.fails('node add --weight 2', 'BAD_WEIGHT', 2);
  for (const line of ['node add --learner', 'node rebuild n2']) await desk.fails(line, 'NOT_SUPPORTED');
  for (const line of ['node add 7', 'node remove n2', 'node replace n2'])
    expect((await desk.fails(line, 'NO_QUORUM')).tookMs).toBeLessThan(100);
  expect(desk.onNode).not.toHaveBeenCalled();
});

test('a learner that is down gets no vote', async () => {
  const desk = await deskAfter('up --nodes 1', 'node add --learner', 'node kill n2');
  expect((await desk.fails('node promote n2', 'NODE_ENDED')).hint).toContain('node start n2');
  expect(desk.stored().learners).toEqual(['n2']);
});

test.for(['remove', 'replace'])('node %s drains only the node that leaves', async (action) => {
  const desk = await deskAfter('up --nodes 2');
  const spies = ['n1', 'n2'].map((id) => vi.spyOn(desk.node(id), 'answer'));
  await desk.output(`node ${action} n2`);
  expect(spies.map(({ mock }) => mock.calls.some(([[name]]) => name === 'DRAIN'))).toEqual([false, true]);
});

test('a node is removed only once its replicas have moved', async () => {
  const desk = await deskAfter('up --nodes 2 --shards 2 --replicas 1');
  for (const key of ['a', 'b']) await desk.ask('n1', 'SET', key, 'kept');
  expect(await desk.json('node remove n2')).toMatchObject({
    moves: [{ shard: 1, from: ['n2'], to: ['n1'] }],
  });
  await desk.output('node restart n1');
  expect((await desk.json('status')).shards).toMatchObject([{ leader: 'n1' }, { leader: 'n1' }]);
  for (const key of ['a', 'b']) expect(await desk.ask('n1', 'GET', key)).toBe('kept');
});

test('a removal that may still take effect says so, and stays on record', async () => {
  const desk = await deskAfter('up --nodes 2');
  const node = desk.node('n2');
  isDeaf(node);
  expect((await desk.fails('node remove followers --timeout 100ms', 'UNKNOWN_OUTCOME')).message).toContain(
    'conclave node remove n2',
  );
  node.isDeaf = false;
  await desk.system.sleep(300);
  expect((await desk.findings('doctor --fix')).map(({ command }) => command)).toContain(
    'conclave node remove n2',
  );
  expect(await desk.output('node remove followers')).toBe('n2 removed\n');
  expect(await desk.findings()).toEqual([]);
});

test('a later change overrules an unfinished one', async () => {
  const desk = await deskAfter('up --nodes 1');
  const removal = {
    kind: 'node remove',
    command: 'conclave node remove n1',
    joining: [],
    nodes: ['n1'],
  } as const;
  saveClusterRecord(desk.home, { ...desk.record(), operations: [removal] });
  await desk.output('node promote n1');
  expect(await desk.json('status')).not.toHaveProperty('unfinished');
});

test('a cluster starts after a client has removed most of its nodes', async () => {
  const desk = await deskAfter('up');
  await desk.ask('n1', 'SET', 'a', 'kept');
  await desk.ask('n1', 'RAFT', 'REMOVE', 'n2', 'n3');
  await desk.output('down', 'up');
  await desk.fails('node replace n2', 'NOT_A_MEMBER');
  for (const { command = '' } of await desk.findings()) await desk.output(command.replace('conclave ', ''));
  expect([desk.members(), await desk.findings(), await desk.ask('n1', 'GET', 'a')]).toEqual([
    ['n1'],
    [],
    'kept',
  ]);
});
