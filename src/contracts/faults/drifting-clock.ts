/** A clock that may run too fast or too slow. It never jumps, whenever its speed changes. */

export class DriftingClock {
  private currentRate = 1;
  private anchorTrueMs = 0;
  private anchorMs = 0;

  /** `trueMs`: milliseconds of a clock that is right. */
  constructor(readonly trueMs: () => number) {}

  /** Monotonic milliseconds. */
  readonly nowMs = (): number => this.at(this.trueMs());

  /** How much time this clock has gained; negative if it has lost some. */
  gainedMs(): number {
    if (this.currentRate === 1) return this.anchorMs - this.anchorTrueMs;
    const trueMs = this.trueMs();
    return this.at(trueMs) - trueMs;
  }

  /** 1 is the right speed; 1.1 is 10 % faster. */
  get rate(): number {
    return this.currentRate;
  }

  setRate(rate: number): void {
    this.anchorMs = this.nowMs();
    this.anchorTrueMs = this.trueMs();
    this.currentRate = rate;
  }

  /** The time that really passes while this clock advances by `durationMs`. */
  toTrueMs(durationMs: number): number {
    return durationMs / this.currentRate;
  }

  private at(trueMs: number): number {
    return this.anchorMs + (trueMs - this.anchorTrueMs) * this.currentRate;
  }
}
