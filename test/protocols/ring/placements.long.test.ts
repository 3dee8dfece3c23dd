/** Placement on very many nodes. */
import { expect, test } from 'vitest';
import { MaglevHash } from '../../../src/protocols/ring/index.js';

test('Maglev uses a larger table for many nodes, and rejects more nodes than entries', () => {
  const names = (count: number): string[] => Array.from({ length: count }, (_, number) => `n${number}`);
  expect(MaglevHash.of(names(600)).tableBytes).toBe(4 * 65_537);
  expect(MaglevHash.of(names(700)).tableBytes).toBe(4 * 655_373);
  expect(() => MaglevHash.of(names(655_374))).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});
