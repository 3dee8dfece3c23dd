/** A client whose machine has vanished closes nothing, and a blocked one would still get the next job. Only a probe of TCP finds that out. */
import type { Link } from './link.js';

/** The default of Redis's `tcp-keepalive`. */
export const KEEPALIVE_SECONDS = 300;
/** Linux refuses a longer time, and would keep its own of two hours. */
const SECONDS_MAX = 32_767;

/** Has the system probe the other side after this long a silence, and fail the link if no probe is answered. 0 turns that off. */
export function probeAfter(link: Link, seconds: number): void {
  link.setKeepAlive(seconds > 0, 1000 * Math.min(seconds, SECONDS_MAX));
}
