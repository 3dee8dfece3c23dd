/**
 * Messages delayed by a faulty link, each delivered at its time. Bounded: messages that do not fit are lost.
 */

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
  private timer: NodeJS.Timeout | null = null;
  private isClosed = false;

  /** `delivered` is called after all due messages were delivered. */
  constructor(
    private readonly bytesMax: number,
    private readonly delivered: () => void,
  ) {}

  /** `atMs` is a time of `performance.now()`. Returns false if the message is lost. */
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
    if (this.timer !== null) clearTimeout(this.timer);
    const [next] = this.waiting;
    const delayMs = next === undefined ? 0 : Math.ceil(next.atMs - performance.now());
    this.timer = next === undefined ? null : setTimeout(() => this.deliverDue(), delayMs);
  }

  /** A delivery may close this object; no further message is delivered then. */
  private deliverDue(): void {
    const nowMs = performance.now();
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
