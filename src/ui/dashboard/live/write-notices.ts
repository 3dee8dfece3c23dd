/** Reports when continuous writes fail, resume after a gap, or move to another node. */
import type { ShardId } from '../../../contracts/shards/slots.js';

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
  /** The node of this writer. */
  private node: string;

  constructor(
    /** The node that writes go through. The writers of all shards share it, so that a change is reported once. */
    private readonly route: { node: string },
    private readonly notify: (text: string, failed: boolean) => void,
    private readonly shard: ShardId | null = null,
  ) {
    this.node = route.node;
  }

  acknowledged(by: string): void {
    const gapMs = Math.round(performance.now() - this.acknowledgedMs);
    const usualMs = this.usualMs ?? gapMs;
    const { route } = this;
    if (by !== this.node && by !== route.node)
      this.notify(`writes now go through ${by}: ${route.node} is unreachable`, false);
    if (gapMs >= GAP_MS_MIN && gapMs >= GAP_FACTOR * usualMs)
      this.notify(`writes${this.place} resumed after ${gapMs} ms without an acknowledgement`, false);
    if (by !== this.node) route.node = by;
    this.node = by;
    this.acknowledgedMs = performance.now();
    this.usualMs = usualMs + (gapMs - usualMs) * NEWEST_WEIGHT;
    this.isFailing = false;
  }

  /** Only the first of several failures is reported. */
  failed({ message }: Error): void {
    if (!this.isFailing) this.notify(`write${this.place} failed: ${message}`, true);
    this.isFailing = true;
  }

  private get place(): string {
    return this.shard === null ? '' : ` to shard ${this.shard}`;
  }
}
