import { expect, test } from 'vitest';
import { emptyState } from '../../../../../src/ui/dashboard/model/cluster-state.js';
import { observe } from '../../../../../src/ui/dashboard/model/observe.js';
import { keysFor } from '../../../../../src/ui/learn/demo/instructions.js';
import { SHARD_STORY } from '../../../../../src/ui/learn/demo/stories/shards.js';
import { captionOf, progressAfter } from '../../../../../src/ui/learn/demo/tour.js';
import { membership } from '../../../dashboard/cluster.js';
import { placed, type ShardedScene, shardedReports } from '../../../dashboard/sharded-cluster.js';

test('the tour follows a write, a failover and a move', () => {
  let progress = SHARD_STORY.start;
  const textAt = (changes: Partial<ShardedScene>): string => {
    const scene = { nodes: 5, shards: 8, ...changes };
    const state = shardedReports(scene).reduce(
      observe,
      emptyState({ ...membership(scene.nodes), shards: 8 }),
    );
    progress = progressAfter(SHARD_STORY, progress, state);
    return captionOf(SHARD_STORY, progress, state, keysFor('Left/Right')).join('\n');
  };
  const [leader = '', heir] = placed(5, 8)[2] ?? [];
  const spared = placed(5, 8).filter(([first]) => first !== leader).length;
  expect(textAt({ change: () => ({ role: 'follower' }) })).toMatch(/^1 of 8: 8 shards on 5 nodes/);
  expect(textAt({})).toMatch(/^2 of 8: user:1001 has slot 5712: shard 2/);
  expect(textAt({ change: () => ({ commitIndex: 11 }) })).toMatch(/^2 of 8/);
  expect(textAt({ change: () => ({ dataBytes: 40 }) })).toContain(
    `Select ${leader} with Left/Right, then press K`,
  );
  expect(textAt({ crashed: [leader] })).toContain(`Shards that still serve: ${spared}/8`);
  const change: ShardedScene['change'] = (shard, node) => ({
    commitIndex: 12,
    ...(shard === 2 && node === heir && { role: 'leader' }),
  });
  expect(textAt({ crashed: [leader], change })).toContain(
    `${heir} took over shard 2. Meanwhile, other shards committed ${2 * spared} writes.`,
  );
  expect(textAt({})).toContain('Press a');
  expect(textAt({ nodes: 6, actual: placed(5, 8) })).toMatch(/^7 of 8/);
  // The new node was taken back, and is added again.
  expect(textAt({})).toContain('Press a');
  expect(textAt({ nodes: 6, actual: placed(5, 8) })).toMatch(/^7 of 8/);
  expect(textAt({ nodes: 6 })).toMatch(/^8 of 8: [1-9] of 24 replicas moved/);
});
