/** A time that all processes of the machine understand. Unlike a duration, it stays right if it is passed on late. */

import { sleepClocksMs } from '../system/sleep-clocks.js';

/** The time by the monotonic clock, and by the clocks that count a sleep if that matters. The first to get there decides. */
export type Deadline = readonly number[];

/** The clocks are read before `durationMs` is, so that a pause between the two readings makes the time earlier, not later. */
export function deadlineIn(durationMs: () => number, countsSleep: boolean): Deadline {
  const clocks = countsSleep ? clocksMs() : clocksMs().slice(0, 1);
  const leftMs = durationMs();
  return clocks.map((ms) => ms + leftMs);
}

export function msUntil(deadline: Deadline): number {
  return Math.min(...clocksMs().map((ms, place) => (deadline[place] ?? Number.POSITIVE_INFINITY) - ms));
}

function clocksMs(): readonly number[] {
  return [Number(process.hrtime.bigint() / 1_000_000n), ...sleepClocksMs()];
}
