/** Formats times, for Node and for the page. */
import { milliseconds, seconds, significant } from '../../../base/text/figures.js';

/** A moment of the run, such as `12.3456 s`. */
export function momentText(ms: number, digits = 4): string {
  return seconds(ms, digits);
}

/** How long something took, with three digits: `0.82 ms`, `431 ms` or `2.05 s`. */
export function lengthText(ms: number): string {
  return ms < 1000 ? milliseconds(ms) : `${significant(ms / 1000)} s`;
}
