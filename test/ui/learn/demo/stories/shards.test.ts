import { expect, test } from 'vitest';
import { keyInShard } from '../../../../../src/contracts/shards/slots.js';
import { SHARD_STORY } from '../../../../../src/ui/learn/demo/stories/shards.js';
import { membership } from '../../../dashboard/cluster.js';
import { Desk } from '../../../dashboard/hand-fed-source.js';
import { placed, type ShardedScene, shardedReports } from '../../../dashboard/sharded-cluster.js';
import { Visit } from '../visit.js';

test('the tour follows a write, a failover and a move', async () => {
  const visit = new Visit(SHARD_STORY, new Desk({ nodes: 5, shards: 8 }));
  const textAt = async (changes: Partial<ShardedScene>): Promise<string> => {
    visit.desk.source.feed({
      type: 'membership',
      timeMs: visit.nowMs,
      membership: { ...membership(changes.nodes ?? 5), shards: 8 },
    });
    const line = await visit.see(...shardedReports({ nodes: 5, shards: 8, ...changes }));
    return `${visit.text}\n: ${line}`;
  };
  const [leader = '', heir] = placed(5, 8)[2] ?? [];
  const spared = placed(5, 8).filter(([first]) => first !== leader).length;
  expect(await textAt({ change: () => ({ role: 'follower' }) })).toMatch(/^1 of 10: 8 shards on 5 nodes/);
  expect(await textAt({})).toMatch(/^2 of 10: .*: put user:1001 kim$/s);
  expect(await textAt({ change: () => ({ commitIndex: 11 }) })).toMatch(/^2 of 10/);
  expect(await textAt({ change: () => ({ dataBytes: 40 }) })).toContain(`: kill ${leader}`);
  expect(await textAt({ crashed: [leader] })).toContain(`Shards that still serve: ${spared}/8`);
  const reelected = placed(5, 8).findIndex(([first]) => first !== leader);
  const change: ShardedScene['change'] = (shard, node) => ({
    commitIndex: 12,
    ...(shard === reelected && { term: 3 }),
    ...(shard === 2 && node === heir && { role: 'leader' }),
  });
  expect(await textAt({ crashed: [leader], change })).toContain(
    `${heir} took over shard 2. Meanwhile, other shards made ${2 * (spared - 1)} commits.`,
  );
  expect(visit.ran('read')).toBe('ring lookup user:1001');
  expect(visit.ran('lookup')).toBe(`start ${leader}`);
  expect(await textAt({})).toContain(': node add');
  expect(await textAt({ nodes: 6, actual: placed(5, 8) })).toMatch(/^9 of 10/);
  // The new node was taken back, and is added again.
  expect(await textAt({})).toContain(': node add');
  expect(await textAt({ nodes: 6, actual: placed(5, 8) })).toMatch(/^9 of 10/);
  expect(await textAt({ nodes: 6 })).toMatch(/^10 of 10: [1-9] of 24 replicas moved/);
});

test("the node to kill leads the shard of the viewer's own key", async () => {
  const visit = new Visit(SHARD_STORY, new Desk({ nodes: 5, shards: 8 }));
  const leaders = placed(5, 8).map(([first]) => first);
  const shard = leaders.findIndex((leader) => leader !== leaders[2]);
  await visit.see(...shardedReports({ nodes: 5, shards: 8 }));
  visit.ran('write', keyInShard(shard, 8, 'own:'));
  expect(await visit.see()).toBe(`kill ${leaders[shard]}`);
});
