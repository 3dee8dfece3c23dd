/** Closes the connections that have been idle for longer than Redis's setting `timeout`. */
import type { SharedNotes } from '../pubsub/shared-notes.js';

interface Connection {
  readonly mayBeSilent: boolean;
  readonly totals: { readonly bytesIn: number; readonly bytesOut: number };
  destroy(): void;
}

export class IdleTimeout {
  /** With 0, no connection is closed. */
  seconds = 0;
  /** Sweeps compare the traffic of a connection, so that its requests and replies need not read a clock. */
  private readonly seen = new WeakMap<Connection, { readonly bytes: number; readonly atMs: number }>();
  private sweptMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly notes: SharedNotes) {
    notes.follow('timeout', (value) => {
      this.seconds = Number(value) || 0;
    });
  }

  /** Gives the other nodes the setting of this one. Only nodes with a log of their own hear of it. */
  share(done?: () => void): void {
    this.notes.write('timeout', String(this.seconds), done);
  }

  /** Call it several times a second. */
  sweep(connections: Iterable<Connection>, nowMs: number): void {
    // After a long script, a sweep runs before the requests that have arrived are read. So silence is proven only up to the sweep before.
    const provenMs = this.sweptMs;
    this.sweptMs = nowMs;
    if (this.seconds === 0) return;
    for (const connection of connections) {
      const { bytesIn, bytesOut } = connection.totals;
      const bytes = bytesIn + bytesOut;
      const seen = this.seen.get(connection);
      if (seen?.bytes !== bytes || connection.mayBeSilent) this.seen.set(connection, { bytes, atMs: nowMs });
      else if (provenMs - seen.atMs > 1000 * this.seconds) connection.destroy();
    }
  }
}
