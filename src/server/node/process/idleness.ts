/** How long a node has had no clients. */

import type { ClientServer } from '../../redis/connections/client-server.js';

type Usage = Pick<ClientServer, 'connections' | 'connectionsReceived'>;

export class Idleness {
  private received = 0;

  /** `usedMs`: when it was used last, on the monotonic clock. */
  constructor(private usedMs: number) {}

  /** In milliseconds, at this moment. Call it regularly. */
  measure({ connections, connectionsReceived }: Usage, nowMs: number): number {
    // Most commands begin and end between two calls.
    if (connections > 0 || connectionsReceived > this.received) this.usedMs = nowMs;
    this.received = connectionsReceived;
    return nowMs - this.usedMs;
  }
}
