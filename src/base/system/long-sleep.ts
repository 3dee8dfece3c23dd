/** Waits for a time that a user chose, which may be longer than one timer can wait. */
import { setTimeout as sleep } from 'node:timers/promises';
import { WAIT_MS_MAX } from '../text/duration.js';

/** Rejects with AbortError if aborted. */
export async function longSleep(ms: number, signal: AbortSignal): Promise<void> {
  for (let leftMs = Math.max(0, ms); leftMs >= 0; leftMs -= WAIT_MS_MAX) {
    await sleep(Math.min(leftMs, WAIT_MS_MAX), undefined, { signal });
  }
}
