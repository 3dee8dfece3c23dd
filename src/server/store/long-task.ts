/** Work on all keys of a database, divided into slices, so that its caller can do other work between them. */

/** Yields whenever it may pause, and returns its result. */
export type LongTask<Result> = Generator<undefined, Result, undefined>;

/** Runs a task without pauses. */
export function finish<Result>(task: LongTask<Result>): Result {
  let step = task.next();
  while (step.done !== true) step = task.next();
  return step.value;
}
