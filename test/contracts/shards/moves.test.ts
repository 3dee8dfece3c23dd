import { expect, it } from 'vitest';
import {
  explainedMoves,
  fewestMoves,
  movesBetween,
  replicasMoved,
} from '../../../src/contracts/shards/moves.js';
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
          const [one = ''] = reason.match(/n\d/g) ?? [];
          const kind = /nearer|more|less/.exec(reason)?.[0] ?? '';
          kinds.add(kind);
          if (kind === 'more') expect(loadOf(one) + 1).toBeGreaterThan(Math.ceil(share));
          else if (kind === 'less') expect(loadOf(one) - 1).toBeLessThan(Math.floor(share));
          else
            expect(distances[shard]?.get(one)).toBeLessThan(
              Math.max(...move.from.map((node) => distances[shard]?.get(node) ?? 0)),
            );
        }
      }
    }
  }
  expect([...kinds].sort()).toEqual(['less', 'more', 'nearer']);
});

it('the fewest moves are those that a search through all even placements finds', () => {
  const pairsOf = (names: readonly string[]) =>
    names.flatMap((one, at) => names.slice(at + 1).map((other) => [one, other]));
  const before = [
    ['a', 'b'],
    ['a', 'b'],
    ['a', 'c'],
    ['c', 'd'],
  ];
  const found = ['a,b,c,d,e', 'a,b,c', 'b,c,d', 'a,b,c,e', 'a,b,c,d'].map((names) => {
    const holders = nodesOf(names);
    const even = before
      .reduce<string[][][]>(
        (some) => some.flatMap((start) => pairsOf(names.split(',')).map((pair) => [...start, pair])),
        [[]],
      )
      .filter((placement) =>
        holders.every(
          ({ name }) =>
            Math.abs(placement.flat().filter((node) => node === name).length - 8 / holders.length) < 1,
        ),
      );
    const fewest = Math.min(...even.map((after) => replicasMoved(movesBetween(before, after))));
    expect(fewestMoves({ before, after: even[0] ?? [], formerNodes: [...'abcd'], holders })).toBe(fewest);
    return fewest;
  });
  expect(found).toEqual([1, 1, 3, 2, 1]);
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
