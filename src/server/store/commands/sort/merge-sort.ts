/** A stable sort with pauses. */
import type { LongTask } from '../../long-task.js';
import { inSlices, SLICE_ELEMENTS } from '../elements/slices.js';

type Compare<Item> = (one: Item, other: Item) => number;

export function* mergeSort<Item>(items: readonly Item[], compare: Compare<Item>): LongTask<readonly Item[]> {
  if (items.length <= SLICE_ELEMENTS) return items.toSorted(compare);
  const middle = items.length >> 1;
  const left = yield* mergeSort(items.slice(0, middle), compare);
  yield;
  const right = yield* mergeSort(items.slice(middle), compare);
  const merged: Item[] = [];
  let taken = 0;
  yield* inSlices(items.length, (from, to) => {
    for (let at = from; at < to; at += 1) {
      const one = left[taken];
      const other = right[at - taken];
      const isLeft = other === undefined || (one !== undefined && compare(one, other) <= 0);
      merged.push((isLeft ? one : other) as Item);
      if (isLeft) taken += 1;
    }
  });
  return merged;
}
