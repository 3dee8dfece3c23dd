/** Nodes with shards at awkward moments: restarts, a full disk, and lost data. */
import { describe, expect, it } from 'vitest';
import { groupOf } from '../../../../../src/contracts/shards/slots.js';
import { SimulatedDisk } from '../../../wal/simulated-disk.js';
import { ShardedNodes } from './sharded-nodes.js';

const VALUE = 'v'.repeat(4000);
const segmentSizes = (nodes: ShardedNodes) =>
  [...(nodes.disks.get('n1')?.files() ?? [])].flatMap(([path, { length }]) =>
    path.includes('/log/') ? length : [],
  );

async function writeValues(nodes: ShardedNodes, count: number): Promise<void> {
  for (let round = 0; round < count; round += 1) {
    expect(await nodes.ask('n1', `SET ${nodes.keyOf(0)} ${VALUE}`)).toEqual(['OK']);
    await nodes.pass(50);
  }
}

describe('the shared log', () => {
  it('stays short although the node never runs for long', async () => {
    const nodes = new ShardedNodes(1, 2);
    nodes.snapshotLogBytes = 60_000;
    await nodes.up();
    for (let life = 0; life < 12; life += 1) {
      await writeValues(nodes, 6);
      await nodes.pass(1200);
      nodes.kill('n1');
      await nodes.start('n1');
    }
    expect(segmentSizes(nodes).length).toBeLessThan(10);
  });

  it('is not written again for a group that has only missed a snapshot', async () => {
    const nodes = new ShardedNodes(1, 2);
    nodes.snapshotLogBytes = 40_000;
    await nodes.up();
    (nodes.disks.get('n1') as SimulatedDisk).fault = (operation, path) =>
      operation === 'open' && path.includes(`/groups/${groupOf(0)}/`)
        ? Object.assign(new Error('no space'), { code: 'ENOSPC' })
        : null;
    await writeValues(nodes, 20);
    expect(Math.max(...segmentSizes(nodes))).toBe(16_384);
  });
});

it('a shard that lost its newest terms for good is found again by nodes that remember them', async () => {
  const nodes = await new ShardedNodes(3, 1, 1).up();
  const holder = nodes.state(0).leader as string;
  const other = nodes.ids.find((id) => id !== holder) as string;
  const earlier = new SimulatedDisk();
  for (const [path, content] of nodes.disks.get(holder)?.files() ?? [])
    earlier.put(path, Buffer.from(content));
  for (const disk of [null, null, earlier]) {
    nodes.kill(holder);
    if (disk !== null) nodes.disks.set(holder, disk);
    // The metadata group is left out: it would restore its replica first.
    nodes.carries = ({ from, message, to }) =>
      message.type === 'shard' || message.type === 'news' || ![from, to].includes(holder);
    await nodes.start(holder);
    await nodes.settle();
  }
  expect(await nodes.ask(other, 'SET k v')).toEqual(['OK']);
});
