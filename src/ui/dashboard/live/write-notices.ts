/** Reports when continuous writes fail, resume after a gap, or move to another node. */

/** Gaps are reported if they are at least this long, and this many times longer than usual on this machine. */
const GAP_MS_MIN = 200;
const GAP_FACTOR = 3;
/** The weight of the newest gap in the moving average. */
const NEWEST_WEIGHT = 0.2;

export class WriteNotices {
  private acknowledgedMs = performance.now();
  /** The average time between acknowledgements; null before the first one. */
  private usualMs: number | null = null;
  private isFailing = false;

  constructor(
    private node: string,
    private readonly notify: (text: string, failed: boolean) => void,
  ) {}

  acknowledged(by: string): void {
    const gapMs = Math.round(performance.now() - this.acknowledgedMs);
    const usualMs = this.usualMs ?? gapMs;
    if (by !== this.node) this.notify(`writes now go through ${by}: ${this.node} is unreachable`, false);
    if (gapMs >= GAP_MS_MIN && gapMs >= GAP_FACTOR * usualMs)
      this.notify(`writes resumed after ${gapMs} ms without an acknowledgement`, false);
    this.node = by;
    this.acknowledgedMs = performance.now();
    this.usualMs = usualMs + (gapMs - usualMs) * NEWEST_WEIGHT;
    this.isFailing = false;
  }

  /** Only the first of several failures is reported. */
  failed({ message }: Error): void {
    if (!this.isFailing) this.notify(`write failed: ${message}`, true);
    this.isFailing = true;
  }
}
