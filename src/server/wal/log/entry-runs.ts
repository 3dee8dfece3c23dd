/** Entries as runs. */
import { ITEM_LENGTH_BYTES, writeItemLength } from '../../../base/bytes/runs.js';
import type { LogEntry } from '../../../protocols/consensus/types.js';

const SLAB_BYTES = 64 * 1024;
/** Larger entries get their own memory. */
const SHARED_BYTES_MAX = 8 * 1024;

/** Small entries share this buffer, so entries that were framed together can be copied together. */
let slab = Buffer.alloc(0);
let slabEnd = 0;

/** Makes `entry` an item of a run, unless it is one. Its data is copied, so whoever proposed it may change those bytes afterwards. */
export function frameEntry(entry: LogEntry): void {
  if (entry.isFramed) return;
  const length = ITEM_LENGTH_BYTES + entry.dataBytes;
  const isShared = length <= SHARED_BYTES_MAX;
  if (isShared && slabEnd + length > slab.length) {
    slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
    slabEnd = 0;
  }
  const bytes = isShared ? slab : Buffer.allocUnsafeSlow(length);
  const start = isShared ? slabEnd : 0;
  if (isShared) slabEnd += length;
  writeItemLength(bytes, start, entry.dataBytes);
  bytes.set(entry.data, start + ITEM_LENGTH_BYTES);
  entry.frame(bytes, start, start + length);
}
