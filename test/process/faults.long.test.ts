/** Faults that the tools begin: they are kept in the folders of the nodes, whether those run or not. */
import { expect, test } from 'vitest';
import { beginFault } from '../../src/cluster/api/faults/begin-fault.js';
import { Cluster } from './cluster.js';

const LEADER_MS_MAX = 20_000;

test('faults survive a restart, wait for a node that is down, and end with their time', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  const { backend } = cluster;
  const begin = (...words: string[]) => beginFault(backend, words, LEADER_MS_MAX);
  const faultsOf = async (id: string) => (await cluster.status(id, 'without digest'))?.faults;
  const { id: leader } = await cluster.leader();
  const [other = '', down = ''] = cluster.others(leader);

  await cluster.command('node', 'stop', down);
  const [isolation, delay] = await Promise.all([
    begin('isolate', `${other},${down}`),
    begin('delay', '5ms', '--from', other),
  ]);
  expect(isolation.id).not.toBe(delay.id);
  const expected = ['isolated', 'link to all nodes delays messages by 5 ms'];
  expect((await faultsOf(other))?.toSorted()).toEqual(expected);

  await cluster.command('node', 'restart', other);
  await cluster.start(down);
  expect((await faultsOf(other))?.toSorted()).toEqual(expected);
  expect(await faultsOf(down)).toEqual(['isolated']);

  await backend.control?.faults.heal({ ids: null, nodes: null });
  expect([await faultsOf(other), await faultsOf(down)]).toEqual([[], []]);
  await cluster.converged();

  // A node never notices a fault that has ended before it reads it.
  await begin('isolate', 'all', '--for', '1500ms');
  await expect.poll(() => faultsOf(leader), { interval: 20 }).toEqual([]);
  await cluster.converged();
  const changes = (await cluster.events(leader)).filter(({ type }) => type === 'faultsChanged');
  expect(changes).toMatchObject([{ faults: ['isolated'] }, { faults: [] }]);
});
