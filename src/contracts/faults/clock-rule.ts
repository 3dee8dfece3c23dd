/** The faults that the clocks of a node can have. */

/** The slowest and the fastest clock. */
export const RATE_MIN = 0.1;
export const RATE_MAX = 10;

export type ClockRule =
  /** The wall clock is ahead by this much, or behind if negative. The monotonic clock is not affected. */
  | { readonly type: 'shift'; readonly byMs: number }
  /** All clocks and timers run at this rate: 1.05 is 5 % too fast. */
  | { readonly type: 'drift'; readonly rate: number };

/** The effect on the clocks, for example `is 5 s ahead`. */
export function describeClockRule(rule: ClockRule): string {
  if (rule.type === 'drift') return `runs at ${rule.rate} times its speed`;
  return `is ${Math.abs(rule.byMs) / 1000} s ${rule.byMs < 0 ? 'behind' : 'ahead'}`;
}
