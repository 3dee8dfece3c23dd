/** The log and the snapshots of a Paxos node on a disk that fills up. */
import { expect, it } from 'vitest';
import { snapshotFailed } from '../../../../../src/server/replica/contract/error-replies.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import { VirtualCluster } from '../../virtual-cluster.js';

it('a node keeps its log if the disk is too full for a snapshot', async () => {
  const cluster = await new VirtualCluster('paxos', { nodes: 1 }).restart();
  expect(await cluster.ask('n1', 'SET k v')).toEqual(['OK']);
  const { fileSystem } = cluster.hosts.get('n1') as Host;
  const open = fileSystem.open.bind(fileSystem);
  const isFull = Object.assign(new Error('no space'), { code: 'ENOSPC' });
  fileSystem.open = (path, mode) =>
    path.startsWith('/n1/snapshots') ? Promise.reject(isFull) : open(path, mode);
  const answer = await cluster.call<unknown>('n1', (engine, done) => engine.takeSnapshot?.(done));
  expect(answer).toEqual(snapshotFailed());
  fileSystem.open = open;
  await cluster.restart();
  expect(await cluster.ask('n1', 'GET k')).toEqual(['v']);
});
