/** Logs the requests that a gateway has failed: the first one at once, and then one line for all those of each interval. */

import type { Log } from '../../../base/host/log.js';
import type { Scheduler } from '../../../base/host/scheduler.js';
import type { ErrorReply } from '../../../base/resp/reply.js';
import { isOwnFailure } from './node-incidents.js';
import type { ObservedRequest } from './request-observer.js';

const INTERVAL_MS = 10_000;

export class FailureLog {
  /** The failures that are not logged yet, by their code. */
  private readonly counts = new Map<string, number>();
  /** Without arguments, which may be secret. */
  private last = { command: '', error: '' };
  private isPaused = false;

  constructor(
    private readonly log: Pick<Log, 'warn'>,
    private readonly scheduler: Scheduler,
  ) {}

  requestFailed({ specification }: Pick<ObservedRequest, 'specification'>, error: ErrorReply): void {
    if (specification === null || !isOwnFailure(specification.name, error)) return;
    const code = error.code ?? 'ERR';
    this.counts.set(code, (this.counts.get(code) ?? 0) + 1);
    this.last = { command: specification.name, error: error.message };
    if (!this.isPaused) this.write();
  }

  private write(): void {
    this.isPaused = this.counts.size > 0;
    if (!this.isPaused) return;
    this.log.warn({ failed: Object.fromEntries(this.counts), ...this.last }, 'requests have failed');
    this.counts.clear();
    this.scheduler.after(INTERVAL_MS, () => this.write(), false);
  }
}
