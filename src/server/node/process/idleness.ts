/** How long a node has had no clients. */

import type { ClientServer } from '../../redis/connections/client-server.js';

type Usage = Pick<ClientServer, 'connections' | 'connectionsReceived'>;

const CHECK_MS = 1000;

/**
 * The tools start the gateway to an attached cluster when they need it, and no one has to stop it. Returns a function that stops the
 * watch.
 */
export function watchIdleness(clients: Usage, idleMsMax: number, expired: () => void): () => void {
  const idleness = new Idleness(performance.now());
  const check = (): void => {
    if (idleness.measure(clients, performance.now()) >= idleMsMax) expired();
  };
  const timer = setInterval(check, Math.min(CHECK_MS, idleMsMax));
  return () => clearInterval(timer);
}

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
