/** A pause between attempts that doubles each time, up to a limit. */
import { invariant } from '../../../protocols/consensus/invariant.js';

export class Backoff {
  /** The earliest time of the next attempt, in monotonic milliseconds. */
  dueMs = Number.NEGATIVE_INFINITY;
  private pauseMs = 0;

  constructor(
    private readonly pauseMsMin: number,
    private readonly pauseMsMax: number,
  ) {
    invariant(pauseMsMin > 0 && pauseMsMin <= pauseMsMax, 'a backoff must begin between 0 and its limit');
  }

  /** Begins the next pause. After a quiet time of several long pauses, that is the shortest one again. */
  pause(nowMs: number): void {
    if (nowMs - this.dueMs > 3 * this.pauseMsMax) this.reset();
    this.pauseMs = Math.min(this.pauseMsMax, Math.max(this.pauseMsMin, 2 * this.pauseMs));
    this.dueMs = nowMs + this.pauseMs;
  }

  reset(): void {
    this.dueMs = Number.NEGATIVE_INFINITY;
    this.pauseMs = 0;
  }
}
