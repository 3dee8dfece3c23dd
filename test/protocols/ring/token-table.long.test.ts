import { expect, test } from 'vitest';
import { balanceOf, movementBetween, RING_SIZE, Ring } from '../../../src/protocols/ring/index.js';
import type { TokenTable } from '../../../src/protocols/ring/token-table.js';
import { contents } from './arbitraries.js';

/** Enough virtual nodes for two nodes to claim about nine of the same tokens. */
const CROWDED = { virtualNodes: 200_000 } as const;

test('on a real ring, collisions do not depend on the order of additions', () => {
  const [both, reversed] = [Ring.of(['n1', 'n2'], CROWDED), Ring.of(['n2'], CROWDED).add('n1')];
  const shared = both.table.tokens.filter((each, at) => at > 0 && each === both.table.tokens[at - 1]);
  expect(shared.length).toBeGreaterThan(0);
  const ownerOf = (ring: Ring, place: number): string | undefined =>
    ring.nodes[ring.table.owners[ring.table.positionOf(place)] ?? -1]?.name;
  for (const place of shared) {
    expect([ownerOf(both, place), ownerOf(reversed, place)]).toEqual(['n1', 'n1']);
    expect(ownerOf(both.remove('n1'), place)).toBe('n2');
    expect(ownerOf(both.remove('n2'), place)).toBe('n1');
  }
  const alone = Ring.of(['n2'], CROWDED);
  expect(isSameTable(both.remove('n1').table, alone.table)).toBe(true);
  expect(isSameTable(reversed.table, both.table)).toBe(true);
  const arcs = [...both.arcs()];
  expect(arcs).toHaveLength(both.table.length - shared.length);
  expect(arcs.reduce((sum, arc) => sum + arc.length, 0)).toBe(RING_SIZE);
  expect(balanceOf(both).nodes.reduce((sum, node) => sum + node.length, 0)).toBe(RING_SIZE);
  expect(movementBetween(both, reversed).moves).toEqual([]);
  const fewer = movementBetween(both, alone);
  expect(fewer.moved).toBe(balanceOf(both).nodes[0]?.share);
  expect(contents(Ring.of([]).add('n1'))).toEqual(contents(Ring.of(['n1'])));
});

/** Compares bytes, because the tables are too long to compare value by value. */
function isSameTable(one: TokenTable, other: TokenTable): boolean {
  const bytesOf = ({ buffer }: Uint32Array): Buffer => Buffer.from(buffer);
  return (
    bytesOf(one.tokens).equals(bytesOf(other.tokens)) && bytesOf(one.owners).equals(bytesOf(other.owners))
  );
}
