/** The counters of `INFO stats`, since the start of the node or the last CONFIG RESETSTAT. */
import type { RequestObserver } from '../monitoring/request-observer.js';

/** As in Redis. */
const RATE_WINDOW_MS = 1600;

export class ServerStatistics implements RequestObserver {
  connectionsReceived = 0;
  connectionsRejected = 0;
  commandsProcessed = 0;
  /** Client traffic, in bytes. */
  bytesReceived = 0;
  bytesSent = 0;
  /** Writes to the sockets of clients. */
  writes = 0;
  evictedKeys = 0;
  /** `Engine.expiredKeys` at the last reset. */
  expiredKeysBefore = 0;
  commandsPerSecond = 0;
  private samples: { readonly atMs: number; readonly commands: number }[];

  constructor(nowMs: number) {
    this.samples = [{ atMs: nowMs, commands: 0 }];
  }

  began(): void {
    this.commandsProcessed += 1;
  }

  /** Call it at least once a second. */
  sample(nowMs: number): void {
    const newest = { atMs: nowMs, commands: this.commandsProcessed };
    const [oldest = newest] = this.samples;
    const elapsedMs = Math.max(RATE_WINDOW_MS, newest.atMs - oldest.atMs);
    this.commandsPerSecond = Math.floor((1000 * (newest.commands - oldest.commands)) / elapsedMs);
    this.samples = [...this.samples.filter(({ atMs }) => atMs > newest.atMs - RATE_WINDOW_MS), newest];
  }
}
