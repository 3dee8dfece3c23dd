/**
 * The time that a leader gives its entries: its wall clock, with every step that this takes. If the log may be ahead of
 * it, the time is negated, which sets the machine's clock back (see `server/store/codec/command-codec.ts`).
 */
import type { Term } from '../../../../protocols/consensus/types.js';
import type { Host } from '../../contract/host.js';

export class LogClock {
  /** The last term in which this node has set the clock, and the time of its newest entry. */
  private term: Term | null = null;
  private latestMs = 0;

  constructor(private readonly host: Pick<Host, 'wallMs'>) {}

  /** Whole milliseconds since the epoch, always positive. */
  nowMs(): number {
    return Math.max(1, Math.floor(this.host.wallMs()));
  }

  /** The time for the next entries. A new leader may not have applied the newest time in its log yet. */
  stamp(term: Term): number {
    const nowMs = this.nowMs();
    return term !== this.term || nowMs < this.latestMs ? -nowMs : nowMs;
  }

  /** An entry with this stamp is in the log. */
  appended(stamp: number, term: Term): void {
    if (stamp < 0) this.term = term;
    this.latestMs = Math.abs(stamp);
  }
}
