/** On Linux, the monotonic clock and all timers stop while the machine sleeps. These clocks show the time that has passed elsewhere. */

import { uptime } from 'node:os';

/**
 * Believe the one that has advanced most, so that setting the wall clock back hides nothing. The uptime of Linux counts a sleep and
 * cannot be set. Only the wall clock shows that the host of a virtual machine has slept, once it has been corrected.
 */
export function sleepClocksMs(): readonly number[] {
  // The uptime of macOS has only whole seconds, and its monotonic clock counts a sleep anyway.
  return process.platform === 'linux' ? [Date.now(), uptime() * 1000] : [Date.now()];
}
