/** A new replica whose disk is slow or full. */
import { expect, it } from 'vitest';
import { diskError } from '../../../../../src/contracts/faults/disk-rule.js';
import type { SimulatedDisk } from '../../../wal/simulated-disk.js';
import { ShardedNodes } from './sharded-nodes.js';

/** The only shard has one replica, on `holder`. */
async function twoNodes() {
  const nodes = await new ShardedNodes(2, 1, 1).up();
  const [holder, other] = nodes.state(0).leader === 'n1' ? (['n1', 'n2'] as const) : (['n2', 'n1'] as const);
  return { nodes, holder, other, disk: nodes.disks.get(other) as SimulatedDisk };
}

it('a new replica gets a vote only once a restart cannot take it away again', async () => {
  const { disk, holder, nodes, other } = await twoNodes();
  await nodes.ask(holder, 'SET k v');
  const remove = disk.remove.bind(disk);
  disk.remove = (path) => (path.endsWith('/loss') ? new Promise(() => {}) : remove(path));
  await nodes.change({ demote: [holder] });
  await nodes.until(() => nodes.state(0).reports.get(other)?.isRecovering === false);
  await nodes.pass(1000);
  expect(nodes.state(0).replicas).toEqual([holder]);
  nodes.kill(other);
  await nodes.start(other);
  await nodes.settle();
  expect(nodes.state(0).replicas).toEqual([other]);
  expect(await nodes.ask(other, 'GET k')).toEqual(['v']);
});

it('a replica for which the disk has no room leaves no files', async () => {
  const { disk, holder, nodes } = await twoNodes();
  let attempts = 0;
  disk.fault = (operation, path) => {
    if (operation !== 'write' || !path.includes('/groups/2/')) return null;
    attempts += 1;
    return diskError('full');
  };
  await nodes.change({ demote: [holder] });
  await nodes.until(() => attempts > 0);
  await nodes.change({ promote: [holder] });
  await nodes.settle();
  expect([...disk.files().keys()].filter((path) => path.includes('/groups/2/'))).toEqual([]);
});
