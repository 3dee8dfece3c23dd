/**
 * Ends the calls whose answers will probably never come, long before their timeouts. A member that hangs answers nothing, and one that has
 * forwarded a proposal is never told if the leader drops it.
 */
import type { Host } from '../../replica/contract/host.js';
import type { Endpoint } from './endpoints.js';
import type { HealthChecker } from './health-checker.js';

/** While a call has waited this long, the members are checked at this interval. */
const SUSPICIOUS_MS = 100;
/** A proposal that has waited this long is followed by another. Time alone proves nothing, because etcd may be slow. */
const FOLLOWED_MS = 1000;

interface WatchedCall {
  readonly member: Endpoint;
  /** The term in which it was sent; 0 if that was unknown, or the call needs no leader. */
  readonly term: number;
  /** Whether it goes through etcd's log, and is so short that a later call cannot pass it on the way there. */
  readonly keepsOrder: boolean;
  readonly abandon: (reason: string) => void;
}

interface OpenCall extends WatchedCall {
  readonly sentMs: number;
  isFollowed: boolean;
  /** When a later proposal at its member was answered. */
  overtakenMs: number;
}

export class StuckCalls {
  private readonly calls = new Set<OpenCall>();
  private checkedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly health: Pick<HealthChecker, 'checkAll' | 'hasLeft'>,
    private readonly host: Pick<Host, 'nowMs'>,
    /** Sends a proposal that changes nothing, and calls `applied` if the member has applied it. */
    private readonly propose: (member: Endpoint, applied: () => void) => void,
  ) {}

  /** The returned function ends the watch, and returns false if the call has been abandoned. */
  watch({ abandon, keepsOrder, member, term }: WatchedCall): () => boolean {
    const call = {
      member,
      term,
      keepsOrder,
      abandon,
      sentMs: this.host.nowMs(),
      isFollowed: false,
      overtakenMs: Number.POSITIVE_INFINITY,
    };
    this.calls.add(call);
    return () => this.calls.delete(call);
  }

  /** Call it regularly. */
  tick(): void {
    const nowMs = this.host.nowMs();
    for (const call of this.calls) {
      if (nowMs - call.sentMs < SUSPICIOUS_MS + call.member.connection.roundTripMs) continue;
      const reason = this.whyStuck(call, nowMs);
      if (reason !== null) {
        this.calls.delete(call);
        call.abandon(reason);
        continue;
      }
      if (call.keepsOrder && !call.isFollowed && nowMs - call.sentMs >= FOLLOWED_MS) this.follow(call.member);
      if (nowMs - this.checkedMs >= SUSPICIOUS_MS) {
        this.checkedMs = nowMs;
        void this.health.checkAll(false);
      }
    }
  }

  /** One proposal follows all calls that are open at the member. */
  private follow(member: Endpoint): void {
    const followed = [...this.calls].filter((call) => call.member === member && call.keepsOrder);
    for (const call of followed) call.isFollowed = true;
    this.propose(member, () => {
      for (const call of followed) call.overtakenMs = this.host.nowMs();
    });
  }

  private whyStuck({ member, overtakenMs, term }: OpenCall, nowMs: number): string | null {
    if (term !== 0 && member.term !== 0 && term !== member.term) return 'etcd has changed its leader';
    // The answers to proposals that were applied together may arrive in any order.
    if (nowMs - overtakenMs >= SUSPICIOUS_MS) return 'etcd has dropped the call';
    return this.health.hasLeft(member) ? 'its member does not serve' : null;
  }
}
