/** Runs long work in short turns, so that the event loop can handle signals and show progress. */
import { setImmediate as nextTurn } from 'node:timers/promises';

/** How long to work between two turns of the event loop. */
const TURN_MS = 20;

/** `work` yields its progress every few milliseconds. Returns its result. */
export async function runInTurns<Progress, Result>(
  work: Generator<Progress, Result>,
  onProgress: (progress: Progress) => void,
): Promise<Result> {
  let turnEndsMs = performance.now() + TURN_MS;
  for (;;) {
    const { done, value } = work.next();
    if (done === true) return value;
    if (performance.now() < turnEndsMs) continue;
    onProgress(value);
    await nextTurn();
    turnEndsMs = performance.now() + TURN_MS;
  }
}
