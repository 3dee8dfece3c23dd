/**
 * Faults injected into the connections between this node and its clients. The tools of conclave must keep seeing the node,
 * so their commands (`contracts/faults/tool-commands.ts`) and their probes are not affected, unless the node refuses new connections.
 */
import type { Scheduler } from '../../../base/host/scheduler.js';
import type { ClientRule } from '../../../contracts/faults/client-rule.js';
import { LateMessages } from '../../../contracts/faults/late-messages.js';

/** A client rule, and when its fault began, in milliseconds since the epoch. */
export interface ClientFault {
  readonly rule: ClientRule;
  readonly sinceMs: number;
}

export class ClientFaults {
  private faults: readonly ClientFault[] = [];
  private delayMs = 0;
  private halfOpenSinceMs = Number.NEGATIVE_INFINITY;
  /** Replies are never lost. Their number and size are limited like those of other unread replies. */
  private readonly late: LateMessages;

  constructor(private readonly scheduler: Scheduler) {
    this.late = new LateMessages(scheduler, Number.POSITIVE_INFINITY, () => {});
  }

  /** Replaces all faults. If the delay becomes shorter, delayed replies are sent at once. */
  set(faults: readonly ClientFault[]): void {
    this.faults = faults;
    this.delayMs = 0;
    this.halfOpenSinceMs = Number.NEGATIVE_INFINITY;
    for (const { rule, sinceMs } of faults) {
      if (rule.type === 'delay') this.delayMs += rule.delayMs;
      if (rule.type === 'half-open') this.halfOpenSinceMs = Math.max(this.halfOpenSinceMs, sinceMs);
    }
    this.late.deliverHealed();
  }

  get isActive(): boolean {
    return this.faults.length > 0;
  }

  /** Neither requests nor replies get through. */
  get isCut(): boolean {
    return this.has('cut');
  }

  /** Connections are reset instead of being answered. */
  get resets(): boolean {
    return this.has('reset');
  }

  /** No new connection is accepted. */
  get refuses(): boolean {
    return this.has('refuse');
  }

  /** Whether a connection gets no replies. `openedAtMs` is in milliseconds since the epoch. */
  isHalfOpen(openedAtMs: number): boolean {
    return openedAtMs <= this.halfOpenSinceMs;
  }

  /** Calls `send` when a reply that is ready now may leave. */
  delay(send: () => void): void {
    const { delayMs } = this;
    if (delayMs === 0) send();
    else this.late.add(this.scheduler.nowMs() + delayMs, 0, send, () => this.delayMs < delayMs);
  }

  private has(type: ClientRule['type']): boolean {
    return this.faults.some(({ rule }) => rule.type === type);
  }
}
