/** Clocks and stalls, for tests whose clients and servers all run in this process. */

import { performance as realClock } from 'node:perf_hooks';
import { onTestFinished, vi } from 'vitest';
import { timeouts } from '../src/base/system/process-timeouts.js';

const STEP_MS_MAX = 15;

/**
 * Until the test ends, `setTimeout` and `performance.now` follow real time, but by at most one short step in each turn of the
 * event loop. So a stall of the process cannot use up a timeout or skip a phase.
 */
export function useSteadyClock(): void {
  useFakeClock();
  let lastMs = Math.floor(realClock.now());
  const steps = setInterval(() => {
    const nowMs = Math.floor(realClock.now());
    vi.advanceTimersByTime(Math.min(nowMs - lastMs, STEP_MS_MAX));
    lastMs = nowMs;
  }, 1);
  onTestFinished(() => clearInterval(steps));
}

/** Until the test ends, only the test moves time. All of it counts against timeouts, since the load of the real machine says nothing about it. */
export function useFakeClock(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const spy = vi
    .spyOn(timeouts, 'leftMs')
    .mockImplementation((sinceMs, timeoutMs) => sinceMs + timeoutMs - performance.now());
  onTestFinished(() => {
    spy.mockRestore();
    vi.useRealTimers();
  });
}

/** Holds up this process, as a pause of the machine would. */
export function stall(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
}
