import fc from 'fast-check';
import { expect, it } from 'vitest';
import { movesBetween, placeShards } from '../../../src/contracts/shards/placement.js';
import { SHARDS_MAX, shardIds, shardOfSlot, slotsOf } from '../../../src/contracts/shards/slots.js';

const nodesOf = (weights: readonly number[]) => weights.map((weight, at) => ({ name: `n${at + 1}`, weight }));
const equal = (count: number) => nodesOf(Array(count).fill(1));
const SIXTEEN = { shards: 16, replicas: 3 };
const loadOf = (placement: readonly (readonly string[])[], node: string) =>
  placement.filter((nodes) => nodes.includes(node)).length;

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
it('the placement never changes between versions', () => {
  expect(placeShards(nodesOf([1, 1, 2, 1, 0.5]), { shards: 8, replicas: 3 }).map(String)).toEqual([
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

it.each([3, 4, 5, 6, 7, 8, 9])(
  '%i nodes have at most 1.1 times their share of the replicas, and share the leaders',
  (count) => {
    const placement = placeShards(equal(count), SIXTEEN);
    const leaders = placement.map((nodes) => nodes.slice(0, 1));
    for (const { name } of equal(count)) {
      expect(loadOf(placement, name)).toBeLessThanOrEqual(Math.ceil((1.1 * 48) / count));
      expect([Math.floor(16 / count), Math.ceil(16 / count)]).toContain(loadOf(leaders, name));
    }
  },
);

it('a sixth node moves few replicas', () => {
  const moves = movesBetween(placeShards(equal(5), SIXTEEN), placeShards(equal(6), SIXTEEN));
  expect(moves.flatMap(({ to }) => to).length).toBeLessThanOrEqual(10);
  expect(moves.every(({ from, to }) => from.length === to.length)).toBe(true);
});

it('a heavier node gets more', () => {
  const placement = placeShards(nodesOf([1, 1, 1, 1, 1, 3]), { shards: 64, replicas: 2 });
  expect(loadOf(placement, 'n6')).toBeGreaterThan(2 * loadOf(placement, 'n1'));
});

it('each shard gets distinct nodes, whatever their weights and order', () => {
  const weights = fc.array(fc.constantFrom(0.01, 0.5, 1, 2, 20), { minLength: 1, maxLength: 9 });
  const property = fc.property(
    weights,
    fc.integer({ min: 1, max: 64 }),
    fc.integer({ min: 1, max: 9 }),
    (given, shards, replicas) => {
      const placement = placeShards(nodesOf(given), { shards, replicas });
      expect(placement.map((nodes) => new Set(nodes).size)).toEqual(
        Array(shards).fill(Math.min(replicas, given.length)),
      );
      expect(placeShards(nodesOf(given).reverse(), { shards, replicas })).toEqual(placement);
    },
  );
  fc.assert(property, { numRuns: 25 });
});
