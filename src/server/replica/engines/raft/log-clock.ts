/**
 * The time that a leader gives its entries: its wall clock, with every step that this takes. If the log may be ahead of
 * it, the time is negated, which sets the machine's clock back (see `server/store/codec/command-codec.ts`).
 */
import type { Term } from '../../../../protocols/consensus/types.js';
import type { Store } from '../../../store/store.js';
import type { Host } from '../../contract/host.js';

/** Nodes of an earlier cluster version would ignore a negated time. */
const SETS_BACK_FROM_VERSION = 2;

export class LogClock {
  /** The last term in which this node has set the clock, and the time of its newest entry. */
  private term: Term | null = null;
  private latestMs = 0;
  /** From the monotonic clock to the time of a log that is ahead and cannot be set back yet. */
  private offsetMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly host: Pick<Host, 'clusterVersion' | 'nowMs' | 'wallMs'>,
    private readonly store: Pick<Store, 'timeMs'>,
  ) {}

  /** Whole milliseconds since the epoch, always positive. */
  nowMs(): number {
    const wallMs = Math.max(1, Math.floor(this.host.wallMs()));
    if (wallMs >= this.store.timeMs || this.canSetBack) {
      this.offsetMs = Number.NEGATIVE_INFINITY;
      return wallMs;
    }
    // Time continues from that of the log, so that keys still expire.
    const monotonicMs = Math.floor(this.host.nowMs());
    this.offsetMs = Math.max(this.offsetMs, this.store.timeMs - monotonicMs);
    return monotonicMs + this.offsetMs;
  }

  /** The time for the next entries. A new leader may not have applied the newest time in its log yet. */
  stamp(term: Term): number {
    const nowMs = this.nowMs();
    return (term !== this.term || nowMs < this.latestMs) && this.canSetBack ? -nowMs : nowMs;
  }

  /** An entry with this stamp is in the log. */
  appended(stamp: number, term: Term): void {
    if (stamp < 0) this.term = term;
    this.latestMs = Math.abs(stamp);
  }

  private get canSetBack(): boolean {
    return this.host.clusterVersion() >= SETS_BACK_FROM_VERSION;
  }
}
