/** Bounds the work of a backtracking matcher, such as the interpreter's, without parsing the pattern. */
import type { Pointer } from '../../machine/c-api.js';
import { BRIEF_OPERATIONS_MAX } from '../brief-work.js';

const [ESCAPE, OPTIONAL, ANY, SOME, FEW] = Buffer.from('%?*+-');
/** After `%`, these make an item that may read the whole subject. */
const SCANNING: ReadonlySet<number | undefined> = new Set(Buffer.from('b123456789'));

/**
 * The most operations that an attempt at one position can take. Each repetition multiplies the ways through the pattern. A byte
 * that only looks like one, as in `[+-]`, makes the bound higher than need be, but never too low.
 */
export function attemptOperationsMax(
  bytes: Uint8Array,
  pattern: Pointer,
  patternLength: number,
  subjectLength: number,
): number {
  let ways = 1;
  let operationsPerWay = patternLength + 1;
  const end = pattern + patternLength;
  for (let at = pattern; at < end && ways * operationsPerWay <= BRIEF_OPERATIONS_MAX; at += 1) {
    const byte = bytes[at];
    if (byte === ANY || byte === SOME || byte === FEW) ways *= subjectLength + 2;
    else if (byte === OPTIONAL) ways *= 2;
    else if (byte === ESCAPE && SCANNING.has(bytes[at + 1])) operationsPerWay += subjectLength;
  }
  return ways * operationsPerWay;
}
