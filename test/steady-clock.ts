/** A clock that leaves out stalls, for tests whose clients and servers all run in this process. */
import { performance as realClock } from 'node:perf_hooks';
import { onTestFinished, vi } from 'vitest';

const STEP_MS_MAX = 15;

/**
 * Until the test ends, `setTimeout` and `performance.now` follow real time, but by at most one short step in each turn of the
 * event loop. So a stall of the process cannot use up a timeout or skip a phase.
 */
export function useSteadyClock(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  let lastMs = Math.floor(realClock.now());
  const steps = setInterval(() => {
    const nowMs = Math.floor(realClock.now());
    vi.advanceTimersByTime(Math.min(nowMs - lastMs, STEP_MS_MAX));
    lastMs = nowMs;
  }, 1);
  onTestFinished(() => {
    clearInterval(steps);
    vi.useRealTimers();
  });
}
