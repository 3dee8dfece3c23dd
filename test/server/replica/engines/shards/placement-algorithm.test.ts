/** A cluster that an earlier release placed gets the even placement, but only when its voters change anyway. */
import { expect, it } from 'vitest';
import { ShardedNodes } from './sharded-nodes.js';

async function earlierCluster(): Promise<ShardedNodes> {
  const nodes = new ShardedNodes(4, 8, 1);
  nodes.firstPlacementAlgorithm = 1;
  return nodes.up();
}

const countsOf = (nodes: ShardedNodes) =>
  nodes.ids.map((id) => nodes.states().filter(({ replicas }) => replicas.includes(id)).length);

async function changed(nodes: ShardedNodes, change: Parameters<ShardedNodes['change']>[0]) {
  expect(await nodes.change(change)).toBe('OK');
  await nodes.pass(100);
  await nodes.settle();
  return countsOf(nodes);
}

it('a new cluster is even from its start, and after its voters have changed', async () => {
  const nodes = new ShardedNodes(4, 8, 1);
  expect(countsOf(await nodes.up())).toEqual([2, 2, 2, 2]);
  await changed(nodes, { demote: ['n4'] });
  expect(await changed(nodes, { promote: ['n4'] })).toEqual([2, 2, 2, 2]);
});

it('after an upgrade, only a change of the voters evens the shards out, and all keys survive that and a restart', async () => {
  const nodes = await earlierCluster();
  const keys = nodes.states().map(({ id }) => nodes.keyOf(id));
  await nodes.ask('n1', ...keys.map((key) => `SET ${key} ${key}`));
  const learner = { id: 'n5', host: 'h', clientPort: 1, peerPort: 2 };
  expect(await changed(nodes, { add: [learner] })).toEqual([0, 3, 2, 3]);
  await changed(nodes, { demote: ['n4'] });
  expect(await changed(nodes, { promote: ['n4'] })).toEqual([2, 2, 2, 2]);
  for (const id of nodes.ids) nodes.kill(id);
  for (const id of nodes.ids) await nodes.start(id);
  await nodes.pass(2000);
  await nodes.settle();
  expect(countsOf(nodes)).toEqual([2, 2, 2, 2]);
  expect(await nodes.ask('n1', ...keys.map((key) => `GET ${key}`))).toEqual(keys);
});
