/** Delta debugging of a list (Zeller and Hildebrandt 2002). */

/** Removes all items, then half of them at a time, then quarters, and so on, until no single one can go and leave it `failing`. */
export async function reduceList<Item>(
  items: readonly Item[],
  failing: (candidate: readonly Item[]) => Promise<boolean>,
): Promise<readonly Item[]> {
  if (items.length === 0 || (await failing([]))) return [];
  let kept = items;
  let size = Math.ceil(items.length / 2);
  while (size >= 1) {
    const before = kept;
    for (let from = 0; from < kept.length;) {
      const candidate = kept.toSpliced(from, size);
      if (await failing(candidate)) kept = candidate;
      else from += size;
    }
    if (kept === before) size = Math.floor(size / 2);
  }
  return kept;
}
