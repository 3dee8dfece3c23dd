/** Orders a list so that any beginning of it is an even sample of the whole. */

/**
 * Yields the items in the order of their positions with reversed bits (the sequence of van der Corput): for eight items,
 * those at 0, 4, 2, 6, 1, 5, 3 and 7.
 */
export function* spread<Item>(items: readonly Item[]): Generator<Item> {
  const bits = Math.ceil(Math.log2(Math.max(items.length, 1)));
  for (let count = 0; count < 2 ** bits; count += 1) {
    const item = items[reversed(count, bits)];
    if (item !== undefined) yield item;
  }
}

function reversed(number: number, bits: number): number {
  let result = 0;
  for (let bit = 0; bit < bits; bit += 1) result = result * 2 + ((number >>> bit) & 1);
  return result;
}
