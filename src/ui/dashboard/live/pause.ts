/** The pause between two queries of a feed. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Ends early, and without an error, if the signal is aborted. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}
