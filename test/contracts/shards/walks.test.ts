import { expect, test } from 'vitest';
import { placeShards, ringKeyOf } from '../../../src/contracts/shards/placement.js';
import { walksOf } from '../../../src/contracts/shards/walks.js';
import { Ring } from '../../../src/protocols/ring/index.js';

const CLUSTERS = [
  [1],
  [1, 1, 1],
  [1, 1, 1, 1, 1],
  [1, 2, 0.5, 1],
  [10, 1, 0.1, 1, 1],
  Array<number>(9).fill(1),
];

test.each([
  [1, ['beyond', 'chosen', 'full']],
  [2, ['beyond', 'chosen', 'full', 'yielded']],
])(
  'under algorithm %i, a walk has the order of the ring, the real placement and true reasons',
  (algorithm, kinds) => {
    const verdicts = new Set<string>();
    const untrue: string[] = [];
    for (const weights of CLUSTERS) {
      const nodes = weights.map((weight, at) => ({ name: `n${at + 1}`, weight }));
      const ring = Ring.of(nodes);
      for (const sharding of [
        { shards: 1, replicas: 3 },
        { shards: 12, replicas: 3 },
        { shards: 16, replicas: 1 },
        { shards: 64, replicas: 3 },
      ]) {
        const placement = placeShards(nodes, sharding, algorithm);
        const loadOf = (node: string): number => placement.filter((held) => held.includes(node)).length;
        for (const [shard, { hash, stops }] of walksOf(nodes, sharding, algorithm).entries()) {
          const isTrue = stops.every(({ bounds, node, verdict }, at) => {
            verdicts.add(verdict);
            const later = stops.slice(at + 1).filter((stop) => placement[shard]?.includes(stop.node));
            if (placement[shard]?.includes(node)) return verdict === 'chosen';
            if (later.length === 0) return verdict === 'beyond';
            if (verdict === 'full') return loadOf(node) >= bounds.max;
            return verdict === 'yielded' && later.every((stop) => loadOf(stop.node) === stop.bounds.min);
          });
          const isInOrder =
            stops.map(({ node }) => node).join() ===
            ring.preferenceList(ringKeyOf(shard), nodes.length).join();
          if (!isTrue || !isInOrder || hash !== ring.hashOf(ringKeyOf(shard)))
            untrue.push(`${weights}: shard ${shard} of ${sharding.shards}`);
        }
      }
    }
    expect(untrue).toEqual([]);
    expect([...verdicts].sort()).toEqual(kinds);
  },
);
