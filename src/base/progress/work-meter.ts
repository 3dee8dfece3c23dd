/**
 * Lets a process show that it is alive in the middle of synchronous work. The few primitives that all commands pass report here:
 * finding a key, using a collection, and building or encoding a reply. So a new command needs no code of its own for this.
 *
 * The state is global because it describes the thread. Nothing flows back to the callers but the abort of a script, so they stay deterministic.
 */

/** A step takes microseconds at most, and the listener reads a clock. */
const STEPS_PER_REPORT = 256;
const BYTES_PER_STEP = 256;

let listener: (() => void) | null = null;
let check: (() => void) | null = null;
let stepsLeft: number = STEPS_PER_REPORT;

/** Replaces the listener. It runs in the middle of other work, so it must not touch the store, a core or a buffer of replies. */
export function onProgress(next: (() => void) | null): void {
  listener = next;
}

/** Call this for each small unit of work, such as an element, or for several at once. */
export function countStep(steps = 1): void {
  stepsLeft -= steps;
  if (stepsLeft <= 0) reportProgress();
}

/** Like `countStep`, for work that copies or compares bytes. */
export function countBytes(byteCount: number): void {
  countStep(1 + Math.trunc(Math.min(byteCount / BYTES_PER_STEP, STEPS_PER_REPORT)));
}

/** Call this for each unit of work that may take milliseconds, such as a piece of a long reply. */
export function reportProgress(): void {
  stepsLeft = STEPS_PER_REPORT;
  listener?.();
  check?.();
}

/** Runs work during which each report also calls `replacement`. Unlike the listener, that may throw to end the work. */
export function withCheck<Result>(replacement: (() => void) | null, work: () => Result): Result {
  const suspended = check;
  check = replacement;
  try {
    return work();
  } finally {
    check = suspended;
  }
}
