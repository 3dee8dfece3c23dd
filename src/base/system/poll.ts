/** Waits for a condition that nothing announces, by checking it again and again. */

import { setTimeout as sleep } from 'node:timers/promises';
import { intervalAfter, settlesWithin } from '../host/waiting.js';
import type { Excuses, Timeouts } from '../progress/timeouts.js';
import { AWAITING_CONDITION, processScheduler, timeouts } from './process-timeouts.js';

const STALL_CHECK_MS = 100;

/** A new time limit, or one that several waits share. */
export type PollOptions = ({ readonly timeoutMs: number } | { readonly deadline: Deadline }) & {
  readonly signal?: AbortSignal | undefined;
};

/** What a wait needs of time. Tests hand in a virtual one. */
export interface Clock {
  readonly timeouts: Pick<Timeouts, 'leftMs' | 'nowMs' | 'start'>;
  /** Milliseconds since the epoch. */
  wallMs(): number;
  /** Rejects if the signal is aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Repeats `action` until the returned function is called. */
  every(intervalMs: number, action: () => void): () => void;
}

export const systemClock: Clock = {
  timeouts,
  wallMs: () => Date.now(),
  sleep: (ms, signal) => sleep(ms, undefined, { signal }),
  every(intervalMs, action) {
    const timer = setInterval(action, intervalMs);
    return () => clearInterval(timer);
  },
};

export interface Waiting {
  /**
   * Calls `check` until it returns something other than undefined. `check` must return or throw once the deadline is over: only
   * it can say what is missing. Rejects if `signal` is aborted.
   */
  poll<T>(
    options: PollOptions,
    check: (deadline: Deadline) => T | undefined | Promise<T | undefined>,
  ): Promise<T>;
  /** Resolves with whether the condition came true in time. */
  pollUntil(options: PollOptions, holds: () => boolean | Promise<boolean>): Promise<boolean>;
}

export function waitingOn(clock: Clock): Waiting {
  const poll: Waiting['poll'] = async (options, check) => {
    const deadline =
      'deadline' in options ? options.deadline : new Deadline(options.timeoutMs, clock.timeouts);
    const startedMs = clock.timeouts.nowMs();
    const stopWatching = watchForStalls();
    try {
      for (;;) {
        const result = await check(deadline);
        if (result !== undefined) return result;
        await clock.sleep(intervalAfter(clock.timeouts.nowMs() - startedMs), options.signal);
      }
    } finally {
      stopWatching();
    }
  };
  return {
    poll,
    pollUntil: (options, holds) =>
      poll(options, async (deadline) => (await holds()) || (deadline.isOver ? false : undefined)),
  };
}

export const poll: Waiting['poll'] = waitingOn(systemClock).poll;
export const pollUntil: Waiting['pollUntil'] = waitingOn(systemClock).pollUntil;

/** A stall shows only in a late timer, and a check need not have one. */
function watchForStalls(): () => void {
  let fired = timeouts.expectTimer(STALL_CHECK_MS);
  const timer = setInterval(() => {
    fired();
    fired = timeouts.expectTimer(STALL_CHECK_MS);
  }, STALL_CHECK_MS).unref();
  return () => {
    clearInterval(timer);
    fired();
  };
}

/** A time limit. The delays of a slow machine do not count. If the work reports its progress, only the time without progress counts. */
export class Deadline {
  private readonly reached = new Map<string, number>();
  /** Where each log ended when it was first seen. */
  private readonly firstEnds = new Map<string, number>();
  private sinceMs: number;

  constructor(
    readonly timeoutMs: number,
    private readonly clock: Pick<Timeouts, 'leftMs' | 'nowMs'> = timeouts,
    private readonly excuses: Excuses = AWAITING_CONDITION,
  ) {
    this.sinceMs = clock.nowMs();
  }

  get remainingMs(): number {
    return this.clock.leftMs(this.sinceMs, this.timeoutMs, this.excuses);
  }

  get isOver(): boolean {
    return this.remainingMs <= 0;
  }

  /**
   * `part` has a log up to `index`, of one that ends at `end` and grows. Only coming closer counts: a node that merely keeps pace
   * with the clients would extend the time for ever, whatever else the work waits for.
   */
  approach(part: string, index: number, end: number): void {
    const firstEnd = this.firstEnds.get(part) ?? end;
    this.firstEnds.set(part, firstEnd);
    this.advance(part, Math.min(index, firstEnd));
    this.advance(`${part} closeness`, 1 / (1 + Math.max(end - index, 0)));
  }

  /** `part` has come as far as `amount`. Only a new best extends the time. */
  advance(part: string, amount: number): void {
    if (amount <= (this.reached.get(part) ?? 0)) return;
    this.reached.set(part, amount);
    this.sinceMs = this.clock.nowMs();
  }
}

/** Ends early, and without an error, if the signal is aborted. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}

/** Returns whether `work` has ended in time. It goes on otherwise. */
export function waitAtMost(timeMs: number, work: Promise<unknown>): Promise<boolean> {
  return settlesWithin(processScheduler, work, timeMs);
}
