/** The placement with zones, for every number of nodes, zones and replicas. */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { NODES_MAX } from '../../../src/contracts/settings/cluster-settings.js';
import { fewestMoves, movesBetween, replicasMoved } from '../../../src/contracts/shards/moves.js';
import { PLACEMENT_ALGORITHM, placeShards } from '../../../src/contracts/shards/placement.js';
import { SHARDS_MAX } from '../../../src/contracts/shards/slots.js';
import type { Holder } from '../../../src/contracts/shards/spread.js';
import { describeZones } from '../../../src/contracts/zones/zone-loss.js';
import { TEST_SEED } from '../../seed.js';

const upTo = (count: number) => Array.from({ length: count }, (_, at) => at + 1);
const SHAPES = upTo(NODES_MAX).flatMap((count) =>
  upTo(count).flatMap((zones) => upTo(count).map((replicas) => ({ count, zones, replicas }))),
);

const nodesIn = (zones: string) => [...zones].map((zone, at) => ({ name: `n${at + 1}`, weight: 1, zone }));
const inTurn = (count: number, zones: number) => 'abcdefghi'.slice(0, zones).repeat(count).slice(0, count);
const place = (nodes: readonly Holder[], shards: number, replicas: number) =>
  placeShards(nodes, { shards, replicas }, PLACEMENT_ALGORITHM);

/** Each shape as its founders have it, and with zones of random sizes. */
function* layouts(random: Random) {
  for (const { count, replicas, zones } of SHAPES) {
    const even = inTurn(count, zones);
    const uneven = [...even].map((zone, at) => (at < zones ? zone : random.pick([...even]))).join('');
    for (const letters of [even, uneven]) {
      const shards = random.integer(1, random.chance(0.2) ? SHARDS_MAX : 16);
      yield {
        nodes: nodesIn(letters),
        shards,
        replicas,
        title: `${letters}, ${shards} shards of ${replicas}`,
      };
    }
  }
}

/** The replicas in each zone, most first. Of two spreads, the one that sorts earlier is the better one. */
const spreadOf = (held: readonly Holder[]) =>
  [...Map.groupBy(held, ({ zone }) => zone).values()]
    .map(({ length }) => length)
    .sort()
    .reverse()
    .join('');

function bestSpread(nodes: readonly Holder[], replicas: number) {
  const subsets = upTo(2 ** nodes.length - 1).map((bits) => nodes.filter((_, at) => bits & (1 << at)));
  return subsets
    .filter(({ length }) => length === replicas)
    .map(spreadOf)
    .sort()[0];
}

it(`the spread is the best possible, and shares within a zone are even (seed ${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED);
  for (const { nodes, replicas, shards, title } of layouts(random)) {
    const weighted = nodes.map((node) => ({ ...node, weight: random.pick([0.1, 0.5, 1, 1, 2, 10]) }));
    const best = bestSpread(nodes, replicas);
    for (const given of [nodes, weighted]) {
      const placement = place(given, shards, replicas);
      const spreads = placement.map((held) => spreadOf(given.filter(({ name }) => held.includes(name))));
      expect(new Set(spreads), title).toEqual(new Set([best]));
      for (const equals of Map.groupBy(given, ({ weight, zone }) => `${zone} ${weight}`).values()) {
        const loads = equals.map(({ name }) => placement.filter((held) => held.includes(name)).length);
        expect(Math.max(...loads) - Math.min(...loads), title).toBeLessThanOrEqual(1);
      }
      expect(place(random.sample(given, given.length), shards, replicas), title).toEqual(placement);
    }
  }
});

it(`a node that joins or leaves moves little more than it must (seed ${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED);
  const total = { moved: 0, fewest: 0 };
  for (const { nodes, replicas, shards, title } of layouts(random)) {
    if (replicas === nodes.length) continue;
    const fewer = nodes.toSpliced(random.integer(0, nodes.length - 1), 1);
    const [former, holders] = random.chance(0.5) ? [fewer, nodes] : [nodes, fewer];
    const [before, after] = [place(former, shards, replicas), place(holders, shards, replicas)];
    const moved = replicasMoved(movesBetween(before, after));
    const fewest = fewestMoves({ before, after, holders, formerNodes: former.map(({ name }) => name) });
    expect(moved, title).toBeGreaterThanOrEqual(fewest);
    expect(moved, title).toBeLessThanOrEqual(2 * fewest + 6);
    total.moved += moved;
    total.fewest += fewest;
  }
  expect(total.moved / total.fewest).toBeLessThan(1.25);
});

it('zones that limit nothing leave the nodes equal shares', () => {
  const placement = place(nodesIn('aaaabbcc'), 32, 1).flat();
  expect(
    new Set(nodesIn('aaaabbcc').map(({ name }) => placement.filter((id) => id === name).length)),
  ).toEqual(new Set([4]));
});

// The nodes of a cluster derive their first replicas from it.
it('the placement with zones never changes between versions', () => {
  const pinned = SHAPES.map(({ count, replicas, zones }) =>
    place(nodesIn(inTurn(count, zones)), 7, replicas),
  );
  expect(
    createHash('sha256').update(JSON.stringify(pinned)).digest('hex').slice(0, 16),
  ).toMatchInlineSnapshot(`"08302f75dead7107"`);
});

it.each([
  ['abcabc', 3, 'abc'],
  ['abab', 3, ''],
  ['abcabc', 2, ''],
  // Two of the four voters of the metadata group are no majority.
  ['abca', 3, 'bc'],
  ['abcab', 5, 'abc'],
])('nodes in %s with %i replicas survive the loss of "%s"', (letters, replicas, survived) => {
  const nodes = nodesIn(letters);
  const zones = new Map(
    [...Map.groupBy(nodes, ({ zone }) => zone)].map(([zone, own]) => [zone, own.map(({ name }) => name)]),
  );
  const described = describeZones(
    zones,
    nodes.map(({ name }) => name),
    place(nodes, 16, replicas),
  );
  expect(described.flatMap(({ name, survivesLoss }) => (survivesLoss ? name : [])).join('')).toBe(survived);
});
