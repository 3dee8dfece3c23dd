/**
 * Lua's hook cannot interrupt a function written in C. So such a function gets a call only if even its worst case is brief.
 * Work is counted in operations of a few nanoseconds, such as testing a byte.
 *
 * Any other search runs on the compiled patterns of `patterns/`, which report their progress.
 */
import { countBytes } from '../../../base/progress/work-meter.js';

/** Some milliseconds. */
export const BRIEF_OPERATIONS_MAX: number = 2 ** 20;

let admittedMax: number = BRIEF_OPERATIONS_MAX;

/** Whether so much work may run without a report. If so, it is counted in advance. */
export function admitsAtOnce(operations: number): boolean {
  if (operations > admittedMax) return false;
  countBytes(operations);
  return true;
}

/** Runs work in which every call counts as long, so that tests reach that way with small data. */
export function withoutBriefWork<Result>(work: () => Result): Result {
  admittedMax = -1;
  try {
    return work();
  } finally {
    admittedMax = BRIEF_OPERATIONS_MAX;
  }
}
