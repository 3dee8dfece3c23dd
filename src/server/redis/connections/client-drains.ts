/** The drains of a node's clients: the one before it stops, and those that tools ask for with DRAIN. */

import type { Scheduler } from '../../../base/host/scheduler.js';
import { pollUntil, timeLimitOf } from '../../../base/host/waiting.js';
import type { DrainTimes } from '../../../contracts/draining/draining.js';
import { ConnectionDrain, type DrainClock } from './connection-drain.js';
import type { Session } from './session.js';

export class ClientDrains {
  /** For whom new connections are turned away: a tool, or null for the node itself. */
  private readonly holders = new Set<object | null>();

  constructor(
    private readonly connections: ReadonlySet<Session>,
    private readonly times: DrainTimes,
    private readonly scheduler: Scheduler,
    private readonly clock: DrainClock,
  ) {}

  /** Serves no application until the connection of `holder` closes. Resolves once all that had begun is answered, or at the bound. */
  all(holder: object | null): Promise<void> {
    this.holders.add(holder);
    return this.drain([...this.connections]);
  }

  /** The same for the present clients of the endpoint. */
  ofEndpoint(): Promise<void> {
    return this.drain([...this.connections].filter(({ endpoint }) => endpoint !== null));
  }

  opened(connection: Session): void {
    if (this.holders.size > 0)
      connection.drain = new ConnectionDrain(connection, this.times, this.clock, true);
  }

  /** Once the last holder is gone, the connections that have not ended yet are served again. */
  closed(holder: Session): void {
    if (!this.holders.delete(holder) || this.holders.size > 0) return;
    for (const connection of this.connections) {
      if (connection.isClosing) continue;
      connection.drain = null;
      connection.resume();
    }
  }

  private async drain(connections: readonly Session[]): Promise<void> {
    for (const each of connections) each.drain ??= new ConnectionDrain(each, this.times, this.clock, false);
    await pollUntil(this.scheduler, timeLimitOf({ timeouts: this.clock }, this.times.totalMs), async () => {
      // After a stall, timers run first, and a client would seem silent although its bytes have arrived.
      await new Promise<void>((resolve) => this.scheduler.defer(resolve));
      for (const { drain } of connections) drain?.advance();
      return connections.every(({ drain }) => drain?.isDone !== false);
    });
  }
}
