/** The largest ring. */
import { describe, expect, test } from 'vitest';
import { balanceOf, RING_SIZE, Ring } from '../../../src/protocols/ring/index.js';

describe('extreme input', () => {
  test('a ring may have 100,000 nodes', () => {
    const names = Array.from({ length: 100_000 }, (_, number) => `node-${number}`);
    const ring = Ring.of(names, { virtualNodes: 10 });
    const { nodes, coefficientOfVariation } = balanceOf(ring);
    expect(nodes.reduce((sum, node) => sum + node.length, 0)).toBe(RING_SIZE);
    expect(coefficientOfVariation).toBeCloseTo(Math.sqrt(1 / 10), 1);
    const grown = ring.add('another');
    expect(grown.remove('another').locate('key')).toEqual(ring.locate('key'));
    expect(new Set(ring.preferenceList('key', 1000)).size).toBe(1000);
  });
});
