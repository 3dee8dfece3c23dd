/** A node with shards that continues alone, with the best copy of each shard that is left. */
import { expect, it } from 'vitest';
import { shardIds } from '../../../../../src/contracts/shards/slots.js';
import { TEST_SEED } from '../../../../seed.js';
import { type SimulatedDisk, seeded } from '../../../wal/simulated-disk.js';
import { ShardedNodes } from './sharded-nodes.js';

const SHARDS = 6;

function forEachShard(nodes: ShardedNodes, at: string, command: (key: string) => string): Promise<unknown[]> {
  return nodes.ask(at, ...shardIds(SHARDS).map((shard) => command(nodes.keyOf(shard))));
}

/** Every shard has `old` in a snapshot, and `new` only in the logs of nodes other than n1. All nodes are down. */
async function withOutdatedSurvivor(): Promise<ShardedNodes> {
  const nodes = await new ShardedNodes(4, SHARDS).up();
  await forEachShard(nodes, 'n1', (key) => `SET ${key} old`);
  let taken = 0;
  for (const { engine } of nodes.running.values()) engine.takeSnapshot(() => void taken++);
  await nodes.until(() => taken === 4);
  nodes.kill('n1');
  await nodes.until(() => nodes.states().every(({ leader }) => leader !== null));
  expect(await forEachShard(nodes, 'n2', (key) => `APPEND ${key} +new`)).toEqual(Array(SHARDS).fill(7));
  for (const id of ['n2', 'n3', 'n4']) nodes.kill(id);
  return nodes;
}

it('takes the newest copy of every shard, although the power fails again and again', async () => {
  const nodes = await withOutdatedSurvivor();
  const random = seeded(TEST_SEED);
  let failures = 0;
  for (let steps = 40; !nodes.running.has('n1'); steps += 30 + Math.floor(60 * random())) {
    const disk = nodes.disks.get('n1') as SimulatedDisk;
    disk.stepsLeft = steps;
    await Promise.race([nodes.start('n1', ['n2', 'n3', 'n4']), disk.powerIsOut]);
    disk.stepsLeft = Number.POSITIVE_INFINITY;
    if (nodes.running.has('n1')) break;
    nodes.disks.set('n1', disk.afterPowerLoss(random));
    failures += 1;
  }
  expect(failures).toBeGreaterThan(2);
  await nodes.settle();
  expect(await forEachShard(nodes, 'n1', (key) => `GET ${key}`)).toEqual(Array(SHARDS).fill('old+new'));
});

it('begins shards without a copy empty, and moves replicas again although placements had changed', async () => {
  const nodes = await new ShardedNodes(4, SHARDS, 1).up();
  for (const change of [{ demote: ['n4'] }, { promote: ['n4'] }]) {
    await nodes.change(change);
    await nodes.settle();
  }
  await forEachShard(nodes, 'n1', (key) => `SET ${key} value`);
  const expected = nodes
    .states()
    .map(({ replicas }) => (['n1', 'n2'].includes(replicas.join()) ? 'value' : null));
  expect(new Set(expected).size).toBe(2);
  for (const id of nodes.ids) nodes.kill(id);
  await nodes.start('n1', ['n2']);
  await nodes.settle();
  await nodes.start('n5');
  for (const change of [
    { addByName: ['n5'] },
    { promote: ['n5'] },
    { demote: ['n1'] },
    { promote: ['n1'] },
  ]) {
    await nodes.pass(300);
    expect(await nodes.change(change)).toBe('OK');
    await nodes.settle();
  }
  expect(new Set(nodes.states().flatMap(({ replicas }) => replicas))).toEqual(new Set(['n1', 'n5']));
  expect(await forEachShard(nodes, 'n5', (key) => `GET ${key}`)).toEqual(expected);
});
