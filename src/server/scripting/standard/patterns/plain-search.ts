/** Finds one string in another, with reports of progress. */
import { countBytes } from '../../../../base/progress/work-meter.js';
import type { Pointer } from '../../machine/c-api.js';

/** The runtime's search can take the product of both lengths. So it gets only the head of the text, and a window of the subject. */
const HEAD_BYTES = 32;
const WINDOW_BYTES = 64 * 1024;

/** The address of the first copy of `text` between `from` and `end`, or null. */
export function findText(bytes: Buffer, text: Buffer, from: Pointer, end: Pointer): Pointer | null {
  const head = text.subarray(0, HEAD_BYTES);
  const lastStart = end - text.length;
  for (let at = from; at <= lastStart;) {
    const windowEnd = Math.min(at + WINDOW_BYTES, lastStart);
    const offset = bytes.subarray(at, windowEnd + head.length).indexOf(head);
    const candidate = offset < 0 ? windowEnd : at + offset;
    countBytes(candidate - at + text.length);
    if (offset >= 0 && text.compare(bytes, candidate, candidate + text.length) === 0) return candidate;
    at = candidate + 1;
  }
  return null;
}
