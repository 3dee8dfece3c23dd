/** The time and the timers of a process. Code that talks over links is handed them, so that the simulator can run it on virtual time. */

import type { Timeouts } from '../progress/timeouts.js';

/** Stops a timer. It does nothing once that has fired. */
export type Cancel = () => void;

/** No timer reports the end of a sleep of the machine, so whoever must notice it reads the clocks this often. */
export const SLEEP_CHECK_MS = 100;

export interface Scheduler {
  /** Knows which time must not count against a timeout. Its clock is `nowMs`. */
  readonly timeouts: Timeouts;
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Milliseconds since the epoch; may jump. */
  wallMs(): number;
  /** Runs `action` once after the delay. The process keeps running for it, unless `keepsAlive` is false. */
  after(delayMs: number, action: () => void, keepsAlive?: boolean): Cancel;
  /** Runs `action` after the input that has already arrived is handled. */
  defer(action: () => void): void;
  /** Runs `action` when the present input or timer is handled, before any other. */
  soon(action: () => void): void;
}
