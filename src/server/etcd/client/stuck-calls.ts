/**
 * Ends the calls whose answers will probably never come, long before their timeouts. A member that hangs answers nothing, and one that has
 * forwarded a proposal to a former leader is never told that it was dropped.
 */
import type { Host } from '../../replica/contract/host.js';
import type { Endpoint } from './endpoints.js';
import type { HealthChecker } from './health-checker.js';

/** While a call has waited this long, the members are checked at this interval. */
const SUSPICIOUS_MS = 100;

interface WatchedCall {
  readonly member: Endpoint;
  readonly sentMs: number;
  /** The term in which it was sent; 0 if that was unknown, or the call needs no leader. */
  readonly term: number;
  readonly abandon: (reason: string) => void;
}

export class StuckCalls {
  /** The oldest first. */
  private readonly calls = new Set<WatchedCall>();
  private checkedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly health: Pick<HealthChecker, 'checkAll' | 'hasLeft'>,
    private readonly host: Pick<Host, 'nowMs'>,
  ) {}

  /** The returned function ends the watch, and returns false if the call has been abandoned. */
  watch(member: Endpoint, term: number, abandon: WatchedCall['abandon']): () => boolean {
    const call = { member, sentMs: this.host.nowMs(), term, abandon };
    this.calls.add(call);
    return () => this.calls.delete(call);
  }

  /** Call it regularly. */
  tick(): void {
    const nowMs = this.host.nowMs();
    for (const call of this.calls) {
      if (nowMs - call.sentMs < SUSPICIOUS_MS + call.member.connection.roundTripMs) continue;
      const reason = this.whyStuck(call);
      if (reason !== null) {
        this.calls.delete(call);
        call.abandon(reason);
      } else if (nowMs - this.checkedMs >= SUSPICIOUS_MS) {
        this.checkedMs = nowMs;
        void this.health.checkAll(false);
      }
    }
  }

  private whyStuck({ member, term }: WatchedCall): string | null {
    if (term !== 0 && member.term !== 0 && term !== member.term) return 'etcd has changed its leader';
    return this.health.hasLeft(member) ? 'its member does not serve' : null;
  }
}
