import { hash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fairBounds } from '../../../src/contracts/shards/even-holders.js';
import { movesBetween, replicasMoved } from '../../../src/contracts/shards/moves.js';
import { placeShards, type ShardPlacement } from '../../../src/contracts/shards/placement.js';
import { SHARDS_MAX, shardIds, shardOfSlot, slotsOf } from '../../../src/contracts/shards/slots.js';
import { IS_CAMPAIGN } from '../../seed.js';

const nodesOf = (weights: readonly number[]) => weights.map((weight, at) => ({ name: `n${at + 1}`, weight }));
const equal = (count: number) => nodesOf(Array(count).fill(1));
const SOME_SHARDS = [1, 8, 19];
const loadOf = (placement: readonly (readonly string[])[], node: string) =>
  placement.filter((nodes) => nodes.includes(node)).length;

/** Every count of nodes and replicas. The campaigns also try every count of shards. */
const SHAPES = equal(9).flatMap((_, at) =>
  (IS_CAMPAIGN ? shardIds(SHARDS_MAX).map((id) => id + 1) : SOME_SHARDS).flatMap((shards) =>
    equal(at + 1).map((__, fewer) => ({ count: at + 1, shards, replicas: fewer + 1 })),
  ),
);
const placements = new Map<string, ShardPlacement>();

function placed(nodes: ReturnType<typeof equal>, sharding: { shards: number; replicas: number }) {
  const key = JSON.stringify([nodes.length, sharding]);
  if (!placements.has(key)) placements.set(key, placeShards(nodes, sharding, 2));
  return placements.get(key) as ShardPlacement;
}

it('the ranges of the shards cover every slot once', () => {
  for (let shards = 1; shards <= SHARDS_MAX; shards += 1) {
    const ranges = shardIds(shards).map((shard) => slotsOf(shard, shards));
    expect(ranges.map(([first]) => first)).toEqual([0, ...ranges.slice(0, -1).map(([, last]) => last + 1)]);
    expect(ranges.at(-1)?.[1]).toBe(16_383);
    expect(ranges.map((range) => range.map((slot) => shardOfSlot(slot, shards)))).toEqual(
      shardIds(shards).map((id) => [id, id]),
    );
  }
});

// The nodes of a cluster derive their first replicas from it.
it('algorithm 1 never changes between versions', () => {
  expect(placeShards(nodesOf([1, 1, 2, 1, 0.5]), { shards: 8, replicas: 3 }, 1).map(String)).toEqual([
    'n3,n2,n1',
    'n2,n3,n1',
    'n4,n2,n3',
    'n1,n2,n3',
    'n3,n4,n1',
    'n4,n3,n1',
    'n5,n4,n3',
    'n2,n4,n3',
  ]);
});

it('algorithm 2 never changes between versions', () => {
  const pinned = SHAPES.filter(({ shards }) => SOME_SHARDS.includes(shards)).map(({ count, ...sharding }) =>
    placed(equal(count), sharding),
  );
  const weighted = placeShards(nodesOf([1, 1, 2, 1, 0.5]), { shards: 8, replicas: 3 }, 2);
  expect(weighted.map(String)).toEqual([
    'n3,n2,n1',
    'n2,n3,n4',
    'n4,n2,n3',
    'n5,n2,n3',
    'n1,n3,n4',
    'n4,n3,n5',
    'n3,n4,n1',
    'n2,n1,n3',
  ]);
  expect(hash('sha1', JSON.stringify(pinned))).toBe('44a111ef1bdd8710a06f5854699496f6c205c652');
});

it('the replicas on equal nodes differ by at most one, and so do the leaders', () => {
  const uneven = SHAPES.filter(({ count, ...sharding }) => {
    const placement = placed(equal(count), sharding);
    return [placement, placement.map((nodes) => nodes.slice(0, 1))].some((counted) => {
      const loads = equal(count).map(({ name }) => loadOf(counted, name));
      return Math.max(...loads) - Math.min(...loads) > 1;
    });
  });
  expect(uneven).toEqual([]);
});

it('adding or removing a node moves at most 1.2 times the replicas that it gains or loses, on average', () => {
  let [moved, needed] = [0, 0];
  for (const { count, ...sharding } of SHAPES.filter(({ count, replicas }) => replicas < count)) {
    const [fewer, more] = [placed(equal(count - 1), sharding), placed(equal(count), sharding)];
    moved += replicasMoved(movesBetween(fewer, more));
    needed += loadOf(more, `n${count}`);
  }
  expect(moved / needed).toBeLessThanOrEqual(1.2);
});

it.each([
  [[1, 1, 1, 1, 1, 3], 64, 2, [16, 16, 16, 16, 16, 48]],
  // A node has at most one replica of each shard, and the others divide the rest.
  [[10, 1, 1, 2], 16, 2, [16, 4, 4, 8]],
  [[10, 5, 0.1, 0.1], 10, 3, [10, 10, 5, 5]],
])('nodes of weights %j divide %i shards of %i replicas as %j', (weights, shards, replicas, loads) => {
  const placement = placeShards(nodesOf(weights), { shards, replicas }, 2);
  expect(nodesOf(weights).map(({ name }) => loadOf(placement, name))).toEqual(loads);
});

it.each([1, 2])(
  `algorithm %i gives each shard distinct nodes, whatever their weights and order`,
  async (algorithm) => {
    const weights = fc.array(fc.constantFrom(0.1, 0.3, 0.5, 1, 2, 10), { minLength: 1, maxLength: 9 });
    const property = fc.property(
      weights,
      fc.integer({ min: 1, max: 64 }),
      fc.integer({ min: 1, max: 9 }),
      (given, shards, replicas) => {
        const count = Math.min(replicas, given.length);
        const placement = placeShards(nodesOf(given), { shards, replicas }, algorithm);
        expect(placement.map((nodes) => new Set(nodes).size)).toEqual(Array(shards).fill(count));
        expect(placeShards(nodesOf(given).reverse(), { shards, replicas }, algorithm)).toEqual(placement);
        if (algorithm === 1) return;
        const outside = [...fairBounds(nodesOf(given), shards, count)].filter(
          ([name, { max, min }]) => loadOf(placement, name) < min || loadOf(placement, name) > max,
        );
        expect(outside).toEqual([]);
      },
    );
    await fc.assert(property, { numRuns: 25 });
  },
);
