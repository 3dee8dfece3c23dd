/** Polling that slows down when it is expensive. */
import { setTimeout as sleep } from 'node:timers/promises';

const PAUSE_MS_MIN = 1000;
/** Keeps the cluster busy for at most a tenth of the time. */
export const PAUSE_FACTOR = 9;

/** Runs `work` again and again until the signal is aborted. `work` resolves with whether it succeeded. */
export async function repeat(work: () => Promise<boolean>, signal: AbortSignal): Promise<void> {
  let earlierMs = 0;
  while (!signal.aborted) {
    const startedMs = performance.now();
    // A failure took its time waiting, not working.
    const busyMs = (await work()) ? performance.now() - startedMs : 0;
    // So did a single slow success, perhaps for an election.
    const pauseMs = Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * Math.min(busyMs, earlierMs));
    earlierMs = busyMs;
    await sleep(pauseMs, undefined, { signal, ref: false }).catch(() => undefined);
  }
}
