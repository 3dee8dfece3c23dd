/** Divides work on many elements of a collection, so that a node can do other work between the slices. */
import type { LongTask } from '../../long-task.js';

export const SLICE_ELEMENTS = 256;

/** Calls `work` for consecutive parts of the numbers below `count`. `to` is excluded. */
export function* inSlices(count: number, work: (from: number, to: number) => void): LongTask<void> {
  for (let from = 0; from < count; from += SLICE_ELEMENTS) {
    if (from > 0) yield;
    work(from, Math.min(from + SLICE_ELEMENTS, count));
  }
}

/** Calls `test` for each item, and counts those for which it returns true. */
export function* countInSlices<Item>(
  items: readonly Item[],
  test: (item: Item) => unknown,
): LongTask<number> {
  let count = 0;
  for (let at = 0; at < items.length; at += 1) {
    if (at > 0 && at % SLICE_ELEMENTS === 0) yield;
    if (test(items[at] as Item) === true) count += 1;
  }
  return count;
}
