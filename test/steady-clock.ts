/** A clock that leaves out stalls, for tests whose clients and servers all run in this process. */
import { onTestFinished, vi } from 'vitest';

const TICK_MS = 2;

/**
 * Until the test ends, `setTimeout` and `performance.now` advance by at most one tick in each turn of the event loop. That is
 * about as fast as real time, but a pause of the process cannot use up a timeout or skip a phase.
 */
export function useSteadyClock(): void {
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'performance'],
    shouldAdvanceTime: true,
    advanceTimeDelta: TICK_MS,
  });
  onTestFinished(() => void vi.useRealTimers());
}
