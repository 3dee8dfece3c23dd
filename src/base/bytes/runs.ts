/**
 * A _run_ is a sequence of items in one range of bytes. Each item is the length of its data, in 4 bytes, little-endian, and then
 * the data. Commands are forwarded, replicated and stored as runs, so nobody has to copy them one by one.
 */

export const ITEM_LENGTH_BYTES = 4;

/** The length of the data of the item that starts at `at`. */
export function readItemLength(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16);
  return (low | ((bytes[at + 3] as number) << 24)) >>> 0;
}

export function writeItemLength(bytes: Uint8Array, at: number, length: number): void {
  bytes[at] = length;
  bytes[at + 1] = length >>> 8;
  bytes[at + 2] = length >>> 16;
  bytes[at + 3] = length >>> 24;
}

/** The number of items from `start` up to but not including `end`; null if the range does not end with a whole item. */
export function countItems(bytes: Uint8Array, start: number, end: number): number | null {
  if (end > bytes.length) return null;
  let count = 0;
  let at = start;
  for (; at + ITEM_LENGTH_BYTES <= end; count += 1) at += ITEM_LENGTH_BYTES + readItemLength(bytes, at);
  return at === end ? count : null;
}

/** Views of the data of all items. `run` must end with a whole item. */
export function itemsOf(run: Uint8Array): readonly Uint8Array[] {
  const items: Uint8Array[] = [];
  for (let at = 0; at < run.length;) {
    const start = at + ITEM_LENGTH_BYTES;
    at = start + readItemLength(run, at);
    items.push(run.subarray(start, at));
  }
  return items;
}
