import { expect, it, onTestFinished, vi } from 'vitest';
import { Collection } from '../../../../src/server/store/collections/collection.js';
import { hashedKey } from '../../../../src/server/store/commands/elements/dictionary.js';

function fill(collection: Collection, from: number, to: number, letter: string): Collection {
  for (let at = from; at < to; at += 1) collection.set(hashedKey(`field${at}`), letter.repeat(256));
  return collection;
}

it('a growing collection allocates little more than one buffer for each page', () => {
  const allocate = vi.spyOn(Buffer, 'allocUnsafeSlow');
  onTestFinished(() => allocate.mockRestore());
  const collection = fill(new Collection(), 0, 5000, 'a');
  expect(allocate.mock.calls.length).toBeLessThan(1.5 * [...collection.tree.pages()].length);
});

it('a fork keeps its entries while the original and other collections grow', () => {
  const original = fill(new Collection(), 0, 500, 'a');
  const fork = original.fork();
  const packed = fork.pack();
  fill(original, 500, 2000, 'b');
  fill(new Collection(), 0, 500, 'c');
  expect(fork.pack() === packed).toBe(true);
  expect(original.pack() === fill(fill(new Collection(), 0, 500, 'a'), 500, 2000, 'b').pack()).toBe(true);
});
