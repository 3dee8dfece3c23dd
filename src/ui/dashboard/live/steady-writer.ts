/** Writes continuously, one write at a time, and reports when the cluster stops acknowledging them. */

const PAUSE_MS = 50;
/**
 * Gaps are reported if they are at least this long, and this many times longer than usual on this machine.
 */
const GAP_MS_MIN = 200;
const GAP_FACTOR = 3;
/** The weight of the newest gap in the moving average. */
const NEWEST_WEIGHT = 0.2;

export class SteadyWriter {
  private run = 0;
  private timer: NodeJS.Timeout | undefined;
  /** The average time between acknowledgements; null before the first one. */
  private usualMs: number | null = null;

  constructor(private readonly writeOne: () => Promise<unknown>) {}

  start(notify: (text: string, failed: boolean) => void): void {
    this.stop();
    void this.write(this.run, notify, null, performance.now());
  }

  stop(): void {
    this.run += 1;
    clearTimeout(this.timer);
  }

  /** `failure`: the error of the previous write; null if it succeeded. */
  private async write(
    run: number,
    notify: (text: string, failed: boolean) => void,
    failure: string | null,
    acknowledgedMs: number,
  ): Promise<void> {
    const error = await this.writeOne().then(
      () => null,
      (reason: unknown) => (reason instanceof Error ? reason.message : String(reason)),
    );
    if (run !== this.run) return;
    const nowMs = performance.now();
    const gapMs = Math.round(nowMs - acknowledgedMs);
    if (error === null && this.isUnusual(gapMs))
      notify(`writes resumed after ${gapMs} ms without an acknowledgement`, false);
    // Only the first of several failures is reported.
    if (error !== null && failure === null) notify(`write failed: ${error}`, true);
    this.timer = setTimeout(() => {
      void this.write(run, notify, error, error === null ? nowMs : acknowledgedMs);
    }, PAUSE_MS);
  }

  private isUnusual(gapMs: number): boolean {
    const usualMs = this.usualMs ?? gapMs;
    this.usualMs = usualMs + (gapMs - usualMs) * NEWEST_WEIGHT;
    return gapMs >= GAP_MS_MIN && gapMs >= GAP_FACTOR * usualMs;
  }
}
