/** The node's end of the connection that remains once the endpoint has handed a client over: see `contracts/handover/handover.ts`. */

import type { Link } from '../../../base/host/link.js';
import { REPORT_MS, Signal, signalOfAge } from '../../../contracts/handover/handover.js';

/** Shared by all lifelines of a node, so that many clients cause no more reports than one. */
export interface RequestReports {
  latestMs: number;
}

export class Lifeline {
  /** Takes `link` away from its session. `socket` is the client's. */
  constructor(
    private readonly link: Link,
    socket: Link,
    private readonly reports: RequestReports,
  ) {
    // The listeners for `close` stay, since one of Node's frees the memory of TLS.
    link.removeAllListeners('data').removeAllListeners('end');
    // Without the endpoint, nobody could close the connection if this node hangs.
    link.on('end', () => socket.destroy()).on('close', () => socket.destroy());
  }

  reportRequests(nowMs: number): void {
    if (nowMs - this.reports.latestMs < REPORT_MS) return;
    this.reports.latestMs = nowMs;
    this.link.write(Buffer.of(Signal.requests));
  }

  /** Call this only once the socket is closed here, because the endpoint then reads from it. */
  end(hasClientLeft: boolean, replyAgeMs: number): void {
    this.link.write(Buffer.of(hasClientLeft ? Signal.clientLeft : signalOfAge(replyAgeMs)));
    this.link.destroy();
  }
}
