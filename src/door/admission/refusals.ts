/** Counts the connections that a port refuses, and logs why. Anyone can cause refusals, so they must not fill the log. */

import type { Scheduler } from '../../base/host/scheduler.js';

const LOG_INTERVAL_MS = 60_000;
/** A user with a range of ids could otherwise cause a line for each. */
const REASONS_MAX = 16;

export class Refusals {
  /** The reasons that were logged in this interval. */
  private readonly logged = new Set<string>();
  private unlogged = 0;

  constructor(
    private readonly scheduler: Scheduler,
    private readonly log: (message: string) => void,
    private readonly counted?: () => void,
  ) {}

  /** `reason` is a clause, such as "it comes from the user with id 1001". */
  note(reason: string): void {
    const { logged } = this;
    this.counted?.();
    if (logged.size === 0) this.scheduler.after(LOG_INTERVAL_MS, () => this.endInterval(), false);
    if (logged.has(reason) || logged.size >= REASONS_MAX) this.unlogged += 1;
    else {
      logged.add(reason);
      this.log(`refused a connection, because ${reason}`);
    }
  }

  private endInterval(): void {
    if (this.unlogged > 0) this.log(`further connections refused in the last minute: ${this.unlogged}`);
    this.logged.clear();
    this.unlogged = 0;
  }
}
