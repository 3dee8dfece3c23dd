/** The clocks of a simulated node. Both may run fast or slow, and the wall clock may jump. */
import { DriftingClock } from '../../../contracts/faults/drifting-clock.js';

/** 2026-01-01T00:00:00Z. Any date will do, as long as it is the same in every run. */
const EPOCH_MS = 1_767_225_600_000;

/** Its true time is virtual time. */
export class NodeClock extends DriftingClock {
  private jumpedMs = 0;

  /** Milliseconds since the epoch. */
  readonly wallMs = (): number => Math.floor(EPOCH_MS + this.jumpedMs + this.nowMs());

  /** Sets the wall clock right, whatever it has gained by jumps and drifts. */
  correct(): void {
    this.jumpedMs = -this.gainedMs();
  }

  /** Moves the wall clock forward, or back if negative. Does not affect the monotonic clock. */
  jump(byMs: number): void {
    this.jumpedMs += byMs;
  }
}
