/** Decides when the next request is due. */
import type { Workload } from '../workload.js';

/** A timer may fire this late, for which the server is not to blame. */
const TIMER_MS = 1;

export interface Schedule {
  /** Takes the next request, and returns since when it has been due; null if none is due. */
  take(nowMs: number): number | null;
  /** No more requests will ever be due. */
  isOver(nowMs: number): boolean;
}

/** `startMs`: when the load begins. */
export function scheduleOf(
  { durationMs, ratePerSecond, requests }: Pick<Workload, 'durationMs' | 'ratePerSecond' | 'requests'>,
  startMs: number,
): Schedule {
  const endMs = startMs + (durationMs ?? Number.POSITIVE_INFINITY);
  const requestsMax = requests ?? Number.POSITIVE_INFINITY;
  let taken = 0;
  const isOver = (nowMs: number): boolean => taken >= requestsMax || nowMs >= endMs;
  return {
    isOver,
    take: (nowMs) => {
      // The first request is sent even if this thread was held up for the whole duration, or the server would get the blame.
      if (taken >= requestsMax || (taken > 0 && nowMs >= endMs)) return null;
      const dueMs = ratePerSecond === null ? nowMs : startMs + (1000 * taken) / ratePerSecond;
      if (dueMs > nowMs) return null;
      taken += 1;
      // A request that waits for a free client is late, and that counts as latency: otherwise a slow server
      // would look fast, because few requests are sent to it while it is slow (coordinated omission).
      return Math.min(nowMs, dueMs + TIMER_MS);
    },
  };
}
