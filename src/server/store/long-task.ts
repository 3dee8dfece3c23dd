/** Work on all keys of a database, divided into slices, so that its caller can do other work between them. */
import { reportProgress } from '../../base/progress/work-meter.js';

/** Yields whenever it may pause, and returns its result. */
export type LongTask<Result> = Generator<undefined, Result, undefined>;

/** Runs a task without pauses. */
export function finish<Result>(task: LongTask<Result>): Result {
  let step = task.next();
  for (; step.done !== true; step = task.next()) reportProgress();
  return step.value;
}
