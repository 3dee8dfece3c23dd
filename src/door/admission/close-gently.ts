/** Closing a socket that has unread input resets it, which can discard the last replies. So the sending side closes first. */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';

/** How long a client may take to close its side after the last reply. */
const LINGER_MS = 1000;

/** Sends `last`, and drops what still arrives until the client has closed its side, or has had `lingerMs` for that. */
export function closeGently(link: Link, { timeouts }: Scheduler, last = '', lingerMs = LINGER_MS): void {
  if (link.destroyed) return;
  link.removeAllListeners('data').resume();
  link.end(last, () => {
    if (link.destroyed) return;
    const linger = timeouts.start(lingerMs, () => link.destroy(), { excuses: SLOW_MACHINE });
    link.once('close', () => linger.cancel());
  });
}
