/** Waits on the time of a scheduler. */

import { SLOW_MACHINE, type Timeouts } from '../progress/timeouts.js';
import type { Cancel, Scheduler } from './scheduler.js';

const INTERVAL_MS_MIN = 2;
const INTERVAL_MS = 20;
const INTERVAL_MS_MAX = 100;

export interface TimeLimit {
  readonly isOver: boolean;
}

/** It begins now. The delays of a slow machine do not count. */
export function timeLimitOf(
  { timeouts }: { readonly timeouts: Pick<Timeouts, 'leftMs' | 'nowMs'> },
  timeoutMs: number,
): TimeLimit {
  const sinceMs = timeouts.nowMs();
  return {
    get isOver() {
      return timeouts.leftMs(sinceMs, timeoutMs, SLOW_MACHINE) <= 0;
    },
  };
}

/** A late timer also shows the timeouts that this process has stalled. */
export async function sleep(scheduler: Scheduler, ms: number): Promise<void> {
  const fired = scheduler.timeouts.expectTimer(ms);
  await new Promise<void>((resolve) => scheduler.after(ms, resolve));
  fired();
}

/** Ends early, and without an error, if the signal is aborted. */
export function pause(scheduler: Scheduler, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const cancel = scheduler.after(ms, end);
    signal?.addEventListener('abort', end);
    if (signal?.aborted) end();
  });
}

/** Returns whether `work` has ended in time. It goes on otherwise. */
export function settlesWithin(scheduler: Scheduler, work: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = scheduler.after(Math.max(ms, 0), () => resolve(false));
    work.then(() => resolve(true), reject).finally(cancel);
  });
}

/** Repeats `action`, which does not keep the process running. */
export function every(scheduler: Scheduler, intervalMs: number, action: () => void): Cancel {
  const again = (): void => {
    cancel = scheduler.after(intervalMs, again, false);
    action();
  };
  let cancel = scheduler.after(intervalMs, again, false);
  return () => cancel();
}

/** Checks a condition that nothing announces, until it holds or the time is over. */
export async function pollUntil(
  scheduler: Scheduler,
  limit: TimeLimit,
  holds: () => boolean | Promise<boolean>,
): Promise<void> {
  const startedMs = scheduler.nowMs();
  while (!(await holds()) && !limit.isOver)
    await sleep(scheduler, intervalAfter(scheduler.nowMs() - startedMs));
}

/** Many waits end within milliseconds. A long one checks less often, since checking takes time from the work that it waits for. */
export function intervalAfter(waitedMs: number): number {
  if (waitedMs < INTERVAL_MS) return Math.max(waitedMs, INTERVAL_MS_MIN);
  return Math.min(Math.max(waitedMs / 20, INTERVAL_MS), INTERVAL_MS_MAX);
}
