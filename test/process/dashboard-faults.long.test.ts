/** The dashboard partitions and heals a real cluster, and shows the groups that its nodes report. */
import { expect, test } from 'vitest';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { LiveActions } from '../../src/ui/dashboard/live/live-actions.js';
import { LiveSource } from '../../src/ui/dashboard/live/live-source.js';
import { groupsOf } from '../../src/ui/dashboard/model/partition.js';
import { DashboardStore } from '../../src/ui/dashboard/store.js';
import { Cluster } from './cluster.js';

const MS_MAX = 20_000;

test('the leader and another node are cut off, until one of the others is healed', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 5 });
  const { backend } = cluster;
  const actions = new LiveActions(new LocalClusters(cluster.home), backend.name, MS_MAX);
  const store = new DashboardStore(new LiveSource(backend));
  const stop = store.start();
  const groups = async (expected: readonly (readonly string[])[]): Promise<void> => {
    await expect.poll(() => groupsOf(store.current()), { timeout: MS_MAX }).toEqual(expected);
  };
  const { id: leader } = await cluster.leader();
  const group = [leader, cluster.others(leader)[0] ?? ''].sort();
  const others = cluster.ids.filter((id) => !group.includes(id));
  await groups([cluster.ids]);

  expect(await actions.partition(group)).toContain(`${group.join()} cut off`);
  await groups([group, others].sort());
  await cluster.leader(others);

  expect(await actions.perform('heal', others[0] ?? '')).toBe(`healed: partition ${group.join()}`);
  await groups([cluster.ids]);
  expect(await actions.healAll()).toBe('there are no injected faults');
  actions.close();
  stop();
});
