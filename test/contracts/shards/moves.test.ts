import { expect, it } from 'vitest';
import { explainedMoves, keysMoved } from '../../../src/contracts/shards/moves.js';
import { distancesOf, placeShards } from '../../../src/contracts/shards/placement.js';
import { replicasMovedText } from '../../../src/ui/cli/clusters/moves-text.js';

const nodesOf = (names: string) => names.split(',').map((name) => ({ name, weight: 1 }));

function change(from: string, to: string, shards: number, replicas: number) {
  const before = placeShards(nodesOf(from), { shards, replicas }, 2);
  const after = placeShards(nodesOf(to), { shards, replicas }, 2);
  const changed = `${from},${to}`.split(',').filter((name) => !from.includes(name) || !to.includes(name));
  return { after, changed, moves: explainedMoves(before, after, { holders: nodesOf(to), changed }) };
}

it('every move between two old nodes has a reason that is true, and no other move has one', () => {
  const kinds = new Set<string>();
  for (const [from, to] of [
    ['n1,n2,n3,n4', 'n1,n2,n3,n4,n5'],
    ['n1,n2,n3,n4,n5,n6', 'n1,n3,n4,n5,n6'],
    ['n1,n2,n3,n4,n5', 'n1,n3,n4,n5,n6'],
  ] as const) {
    for (const [shards, replicas] of [
      [7, 1],
      [16, 1],
      [16, 3],
      [33, 3],
    ] as const) {
      const { after, changed, moves } = change(from, to, shards, replicas);
      const share = (shards * replicas) / nodesOf(to).length;
      const loadOf = (node: string) => after.filter((nodes) => nodes.includes(node)).length;
      const distances = distancesOf(nodesOf(to), shards);
      for (const { reasons = [], shard, ...move } of moves) {
        const obvious = [...move.from, ...move.to].filter((node) => changed.includes(node)).length;
        expect(reasons).toHaveLength(Math.max(0, move.to.length - obvious));
        for (const reason of reasons) {
          const [one = '', other = ''] = reason.match(/n\d/g) ?? [];
          const kind = /nearer|more|less/.exec(reason)?.[0] ?? '';
          kinds.add(kind);
          if (kind === 'more') expect(loadOf(one) + 1).toBeGreaterThan(Math.ceil(share));
          else if (kind === 'less') expect(loadOf(one) - 1).toBeLessThan(Math.floor(share));
          else expect(distances[shard]?.get(one)).toBeLessThan(distances[shard]?.get(other) as number);
        }
      }
    }
  }
  expect([...kinds].sort()).toEqual(['less', 'more', 'nearer']);
});

it('the keys of a shard count as moved if it gains a node, but not if it only loses one', () => {
  expect(keysMoved(change('n1,n2,n3', 'n1,n2,n3,n4', 8, 1).moves.slice(0, 2), 8)).toBe(0.25);
  expect(keysMoved(change('n1,n2', 'n1,n2,n3', 8, 3).moves, 8)).toBe(1);
  expect(keysMoved(change('n1,n2,n3', 'n1,n2', 8, 3).moves, 8)).toBe(0);
});

it('replicas are said to have moved only if one node has given them to another', () => {
  const texts = [
    change('n1,n2', 'n1,n2,n3', 8, 3),
    change('n1,n2,n3', 'n1,n2', 8, 3),
    change('n1', 'n1,n2', 8, 1),
  ];
  expect(texts.map(({ moves }) => replicasMovedText(moves))).toEqual([
    '8 replicas added',
    '8 replicas dropped',
    '4 replicas moved',
  ]);
});
