/**
 * How much longer than its election timeout a follower waits for a leader. Raft wants elections to be rare:
 * "broadcastTime ≪ electionTimeout" (section 3.9). A leader under load breaks that rule: it is silent while
 * its runtime collects garbage or its machine is busy, and for longer the more data it has. It has recovered
 * from such silences before and will again, so followers judge a silence by earlier ones, as the accrual
 * failure detector does (Hayashibara et al., 2004). A leader that sends regularly is replaced as fast as
 * before. Silences that the leader announced are not counted (`long-work.ts`).
 */

/** The most that a follower waits in addition to its election timeout, in election timeouts. */
const EXTRA_TIMEOUTS_MAX = 3;
/** A silence may last this many times as long as the longest recent one. */
const SAFETY_FACTOR = 3;
/** A silence is remembered for one to two periods of this many election timeouts. */
const PERIOD_TIMEOUTS = 32;

export class Patience {
  /** The leader's last message announced long work. */
  isAnnounced = false;
  private longestTicks = 0;
  private longestBeforeTicks = 0;
  private periodElapsedTicks = 0;

  /** Election timeouts are drawn from between these bounds. */
  constructor(
    private readonly timeoutTicksMin: number,
    private readonly timeoutTicksMax: number,
  ) {}

  /** Ticks to wait in addition to the election timeout. */
  get extraTicks(): number {
    const extraMax = EXTRA_TIMEOUTS_MAX * this.timeoutTicksMax;
    if (this.isAnnounced) return extraMax;
    const longest = Math.max(this.longestTicks, this.longestBeforeTicks);
    const extra = SAFETY_FACTOR * longest - this.timeoutTicksMin;
    return Math.min(Math.max(0, extra), extraMax);
  }

  /** A silence of up to this many ticks adds nothing to the wait. */
  get harmlessTicks(): number {
    return Math.floor(this.timeoutTicksMin / SAFETY_FACTOR);
  }

  tick(ticks = 1): void {
    const periodTicks = PERIOD_TIMEOUTS * this.timeoutTicksMax;
    this.periodElapsedTicks += ticks;
    while (this.periodElapsedTicks >= periodTicks) {
      this.periodElapsedTicks -= periodTicks;
      this.longestBeforeTicks = this.longestTicks;
      this.longestTicks = 0;
    }
  }

  /** The leader made contact again after a silence. */
  contactedAfter(ticks: number): void {
    if (!this.isAnnounced) this.longestTicks = Math.max(this.longestTicks, ticks);
  }
}
