/**
 * Lets a script that was slow the last time run alone, on engines that decide each key separately. Otherwise it would run between another
 * write and its reply, and that reply could grant a lock that has expired meanwhile. Requests pass in their order.
 */
import type { Host } from '../contract/host.js';
import { afterTimeout } from '../contract/timeouts.js';
import { Queue } from './queue.js';

/** A request that takes this long, apart from scripts, waits for something else. It must not hold up all others. */
const WAIT_MS_MAX = 250;

export class SlowScriptGate {
  private readonly line = new Queue<{ readonly start: () => void; readonly isSlow: boolean }>();
  /** The requests that have passed and are not answered. */
  private openCount = 0;
  private isSlowOpen = false;
  private cancelTimeout: (() => void) | null = null;

  constructor(
    private readonly host: Pick<Host, 'after' | 'defer' | 'timeouts'>,
    private readonly pass: (start: () => void) => void,
  ) {}

  /** Call `leave` once the request is answered. */
  enter(start: () => void, isSlow: boolean): void {
    if (isSlow || this.isSlowOpen || this.line.size > 0) {
      this.line.push({ start, isSlow });
      this.wait();
    } else this.admit(start);
  }

  leave(): void {
    this.openCount -= 1;
    if (this.openCount > 0) return;
    this.isSlowOpen = false;
    if (this.line.size > 0) this.wait();
  }

  private admit(start: () => void): void {
    this.openCount += 1;
    this.pass(start);
  }

  private wait(): void {
    this.cancelTimeout ??= afterTimeout(this.host, WAIT_MS_MAX, () => this.advance());
    // The last replies leave first.
    if (this.openCount === 0) this.host.defer(() => this.openCount === 0 && this.advance());
  }

  /** Admits one slow script, or all requests up to the next. */
  private advance(): void {
    const { line } = this;
    this.cancelTimeout?.();
    this.cancelTimeout = null;
    let next = line.shift();
    this.isSlowOpen = next?.isSlow === true;
    for (; next !== undefined; next = this.isSlowOpen || line.first?.isSlow ? undefined : line.shift())
      this.admit(next.start);
    if (line.size > 0) this.wait();
  }
}
