/** Counts what a check costs, and stops it when a limit is exceeded. */
import type { CheckBounds, ExceededBound } from './verdict.js';

/** The clock is read once per this many steps. */
const STEPS_PER_CLOCK_CHECK = 256;

export class Budget {
  steps = 0;
  private memoryBytes = 0;
  private bound: ExceededBound | null = null;

  constructor(private readonly bounds: CheckBounds) {}

  get exceeded(): ExceededBound | null {
    return this.bound;
  }

  spendStep(): void {
    this.steps += 1;
    if (this.steps > this.bounds.stepsMax) this.bound ??= 'steps';
    if (this.steps % STEPS_PER_CLOCK_CHECK === 0) this.checkClock();
  }

  checkClock(): void {
    if (this.bounds.elapsedMs() > this.bounds.timeMs) this.bound ??= 'time';
  }

  /** A negative number releases memory. */
  hold(bytes: number): void {
    this.memoryBytes += bytes;
    if (this.memoryBytes > this.bounds.memoryBytesMax) this.bound ??= 'memory';
  }

  /** Releases the memory of one search, so that the next one can use as much. */
  releaseMemory(): void {
    this.memoryBytes = 0;
    if (this.bound === 'memory') this.bound = null;
  }
}
