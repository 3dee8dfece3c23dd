/** A node that stops, or whose replicas move away. */
import { expect, it } from 'vitest';
import { ShardedNodes } from './sharded-nodes.js';

it('hands over every leadership when it stops', async () => {
  const nodes = await new ShardedNodes(3, 6).up();
  const leaders = () => nodes.states().map(({ leader }) => leader);
  expect(leaders().filter((leader) => leader === 'n1').length).toBeGreaterThan(1);
  let isDone = false;
  void nodes
    .node('n1')
    .handOver(() => true, 1000)
    .then(() => {
      isDone = true;
    });
  await nodes.until(() => isDone);
  nodes.kill('n1');
  // Far less than an election timeout.
  await nodes.pass(20);
  expect(leaders()).not.toContain(null);
});

it('frees the memory and the log of the replicas that it gave up, although no one writes', async () => {
  const nodes = new ShardedNodes(2, 2);
  nodes.snapshotLogBytes = 1e6;
  await nodes.up();
  const value = 'x'.repeat(10_000);
  for (let round = 0; round < 5; round += 1)
    await nodes.ask('n1', ...[0, 1].map((shard) => `APPEND ${nodes.keyOf(shard)} ${value}`));
  const hasValue = () =>
    [...(nodes.disks.get('n2')?.files().values() ?? [])].some((file) => file.includes(value));
  expect(hasValue()).toBe(true);
  await nodes.change({ demote: ['n2'] });
  await nodes.settle();
  await nodes.pass(1500);
  expect(hasValue()).toBe(false);
  expect(nodes.node('n2').engine.memory.dataBytes).toBeLessThan(value.length);
});
