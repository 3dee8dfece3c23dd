/** The clocks and timers of this node, with injected faults. */
import type { ClockRule } from '../../../contracts/faults/clock-rule.js';
import { DriftingClock } from '../../../contracts/faults/drifting-clock.js';

export class ClockFaults {
  private readonly clock = new DriftingClock(() => performance.now());
  private shiftMs = 0;
  /** What drifts that are over have gained. Only the monotonic clock keeps it. */
  private correctedMs = 0;
  private readonly repeated = new Set<RepeatedAction>();

  /** Replaces all faults. Without any, the wall clock is that of the machine again. */
  set(rules: readonly ClockRule[]): void {
    let rate = 1;
    this.shiftMs = 0;
    for (const rule of rules) {
      if (rule.type === 'shift') this.shiftMs += rule.byMs;
      else rate *= rule.rate;
    }
    if (rate === this.clock.rate) return;
    this.clock.setRate(rate);
    if (rate === 1) this.correctedMs = this.clock.gainedMs();
    for (const action of this.repeated) action.restart();
  }

  get rate(): number {
    return this.clock.rate;
  }

  /** Monotonic milliseconds. */
  readonly nowMs: () => number = this.clock.nowMs;

  /** The time of `performance.now()` at which this clock would have shown `shownMs`, at its present speed. */
  trueTimeOf(shownMs: number): number {
    return this.rate === 1
      ? shownMs - this.clock.gainedMs()
      : performance.now() - (this.nowMs() - shownMs) / this.rate;
  }

  /** Whole milliseconds since the epoch. */
  readonly wallMs = (): number => Date.now() + Math.round(this.aheadMs());

  /** How far the wall clock is ahead of that of the machine; negative if it is behind. */
  readonly aheadMs = (): number => this.shiftMs + this.clock.gainedMs() - this.correctedMs;

  /** Runs `action` once. The returned function cancels it. The timer does not keep the process running. */
  after(delayMs: number, action: () => void): () => void {
    const timer = setTimeout(action, this.clock.toTrueMs(delayMs)).unref();
    return () => clearTimeout(timer);
  }

  /** Like `after`, but it starts again when the speed of the clock changes, so that a slow clock has no effect once it is healed. */
  alarm(delayMs: number, action: () => void): () => void {
    const cancel = this.every(Math.max(1, Math.ceil(delayMs)), () => {
      cancel();
      action();
    });
    return cancel;
  }

  /** Runs `action` until the returned function is called. Does not catch up after a stall. */
  every(intervalMs: number, action: () => void): () => void {
    const repeated = new RepeatedAction(this.clock, intervalMs, action);
    this.repeated.add(repeated);
    return () => {
      repeated.stop();
      this.repeated.delete(repeated);
    };
  }
}

class RepeatedAction {
  private timer: NodeJS.Timeout | null = null;
  private dueMs = 0;

  constructor(
    private readonly clock: DriftingClock,
    private readonly intervalMs: number,
    private readonly action: () => void,
  ) {
    this.restart();
  }

  /** Call this when the speed of the clock has changed. */
  restart(): void {
    this.stop();
    if (this.clock.rate === 1) {
      this.timer = setInterval(this.action, this.intervalMs);
      return;
    }
    this.dueMs = this.clock.nowMs() + this.intervalMs;
    this.awaitNext();
  }

  stop(): void {
    if (this.timer !== null) clearTimeout(this.timer);
  }

  /** Timers count whole milliseconds, so an interval of 9.5 ms would be too short by 5 % each time. */
  private awaitNext(): void {
    const leftMs = this.clock.toTrueMs(this.dueMs - this.clock.nowMs());
    this.timer = setTimeout(() => {
      const nowMs = this.clock.nowMs();
      const isStalled = nowMs - this.dueMs > this.intervalMs;
      this.dueMs = (isStalled ? nowMs : this.dueMs) + this.intervalMs;
      this.awaitNext();
      this.action();
    }, leftMs);
  }
}
