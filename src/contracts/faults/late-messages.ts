/**
 * Messages delayed by a faulty link, each delivered at its time. Bounded: messages that do not fit are lost.
 */

import type { Cancel, Scheduler } from '../../base/host/scheduler.js';

interface LateMessage {
  readonly atMs: number;
  readonly bytes: number;
  readonly deliver: () => void;
  /** Whether a fault that delays it has ended. */
  readonly isHealed: () => boolean;
}

/** The approximate memory of a message besides its content. */
const OVERHEAD_BYTES = 256;

export class LateMessages {
  /** Sorted by time; messages with the same time keep their order of arrival. */
  private waiting: LateMessage[] = [];
  private waitingBytes = 0;
  private cancelTimer: Cancel | undefined;
  private isClosed = false;

  /** `delivered` is called after all due messages were delivered. */
  constructor(
    private readonly scheduler: Scheduler,
    private readonly bytesMax: number,
    private readonly delivered: () => void,
  ) {}

  /** `atMs` is a time of the monotonic clock. Returns false if the message is lost. */
  add(atMs: number, contentBytes: number, deliver: () => void, isHealed = (): boolean => false): boolean {
    const bytes = contentBytes + OVERHEAD_BYTES;
    const isFull = this.waitingBytes > 0 && this.waitingBytes + bytes > this.bytesMax;
    if (isFull || this.isClosed) return false;
    this.waitingBytes += bytes;
    const place = this.waiting.findLastIndex((message) => message.atMs <= atMs) + 1;
    this.waiting.splice(place, 0, { atMs, bytes, deliver, isHealed });
    if (place === 0) this.awaitNext();
    return true;
  }

  /** Delivers the messages whose fault has ended, before newer ones can overtake them. */
  deliverHealed(): void {
    if (this.waiting.length === 0) return;
    this.waiting = this.waiting
      .map((message) => (message.isHealed() ? { ...message, atMs: 0 } : message))
      .sort((one, other) => one.atMs - other.atMs);
    this.deliverDue();
  }

  /** Drops all waiting messages. */
  close(): void {
    this.isClosed = true;
    this.waiting.length = 0;
    this.awaitNext();
  }

  private awaitNext(): void {
    const { scheduler } = this;
    const [next] = this.waiting;
    this.cancelTimer?.();
    this.cancelTimer =
      next && scheduler.after(Math.ceil(next.atMs - scheduler.nowMs()), () => this.deliverDue());
  }

  /** A delivery may close this object; no further message is delivered then. */
  private deliverDue(): void {
    const nowMs = this.scheduler.nowMs();
    for (let [next] = this.waiting; next !== undefined && next.atMs <= nowMs; [next] = this.waiting) {
      this.waiting.shift();
      this.waitingBytes -= next.bytes;
      next.deliver();
    }
    if (this.isClosed) return;
    this.delivered();
    this.awaitNext();
  }
}
