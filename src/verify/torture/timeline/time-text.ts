/** Formats times, for Node and for the page. */
import { milliseconds, significant } from '../../../base/text/figures.js';

/** How long something took, with three digits: `0.82 ms`, `431 ms` or `2.05 s`. */
export function lengthText(ms: number): string {
  return ms < 1000 ? milliseconds(ms) : `${significant(ms / 1000)} s`;
}
