/** The time of a run. It stands still while conclave itself does, as under Ctrl-Z, and remembers the delays that a busy machine causes. */

const TICK_MS = 10;
/** No more than this counts of the time between two ticks. */
const GAP_MS_MAX = 250;
/** Shorter delays are usual. A longer one is cut, so that one Ctrl-Z does not look like a machine that is always busy. */
const DELAY_MS = { least: 25, most: 1000 };

export class Clock {
  private elapsedMs = 0;
  private lastMs = performance.now();
  private readonly delays: { readonly atMs: number; readonly ms: number }[] = [];
  private readonly timer = setInterval(() => this.advance(), TICK_MS).unref();

  get nowMs(): number {
    this.advance();
    return Math.round(this.elapsedMs);
  }

  /** conclave or a node has just taken this long for something that should happen at once. */
  noteDelay(ms: number): void {
    if (ms >= DELAY_MS.least) this.delays.push({ atMs: this.elapsedMs, ms: Math.min(ms, DELAY_MS.most) });
  }

  /** The sum of the delays since then that lasted at least `leastMs`. */
  delayedMs(sinceMs: number, leastMs: number): number {
    this.advance();
    return this.delays
      .filter(({ atMs, ms }) => atMs >= sinceMs && ms >= Math.min(leastMs, DELAY_MS.most))
      .reduce((sum, { ms }) => sum + ms, 0);
  }

  /** Like `setTimeout`, by this clock. Returns the function that cancels it. */
  after(ms: number, act: () => void): () => void {
    const endMs = this.nowMs + ms;
    const check = (): void => {
      const leftMs = endMs - this.nowMs;
      if (leftMs > 0) timer = setTimeout(check, leftMs);
      else act();
    };
    let timer = setTimeout(check, ms);
    return () => clearTimeout(timer);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  close(): void {
    clearInterval(this.timer);
  }

  private advance(): void {
    const gapMs = performance.now() - this.lastMs;
    this.lastMs += gapMs;
    this.elapsedMs += Math.min(gapMs, GAP_MS_MAX);
    this.noteDelay(gapMs);
  }
}
