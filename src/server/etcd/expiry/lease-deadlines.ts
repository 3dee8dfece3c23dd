/**
 * When the keys of a lease have certainly expired, on this gateway's monotonic clock. No wall clock has a part in that. The gateway that has
 * created a lease knows the exact time. Any other asks etcd how long the lease has left, which is the rest of its keys' life plus a margin.
 *
 * etcd only ever makes that rest longer. It grants at least one and a half election timeouts. Each empty entry of its log starts all leases
 * again, or their rest at the last checkpoint. Such an entry follows each election, and also a change of members that Raft has dropped.
 */

import type { Host } from '../../replica/contract/host.js';
import type { HeldKey } from '../keys/held-key.js';
import { MARGIN_SECONDS } from '../keys/lease-ids.js';

/** Beyond this, the past deadlines and the most distant ones are forgotten. Their keys then count as those of a gateway that has stopped. */
const KEPT_MAX = 100_000;
/** A lease that was due this recently may have been started again before it ended. */
const RECENT_MS = 15_000;
/** While the leader changes, etcd reports centuries as the time that a lease has left. */
export const UNTIMED_SECONDS_MIN = 9_100_000_000;

export type Version = Pick<HeldKey, 'lease' | 'modRevision'>;

export interface LeaseTimes {
  readonly grantedSeconds: number;
  readonly ttlSeconds: number;
}

interface Deadline {
  atMs: number;
  /** Once a lease has ended, a slower clock may use its id for new keys. So after `lastsUntilMs`, the deadline holds only up to `revision`. */
  readonly lastsUntilMs: number;
  revision: number;
}

/** How long the keys of a lease live at most. Its rest is rounded down, and exceeds what was granted during and just after an election. */
export function provenRestMs({ grantedSeconds, ttlSeconds }: LeaseTimes): number {
  return 1000 * (Math.min(ttlSeconds + 1, grantedSeconds) - MARGIN_SECONDS);
}

export class LeaseDeadlines {
  private known = new Map<bigint, Deadline>();

  constructor(
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly client: { readonly revision: number },
  ) {}

  /** How long this version of a key may still live. It is infinite if nothing is known. */
  leftMs(version: Version): number {
    return (this.find(version)?.atMs ?? Number.POSITIVE_INFINITY) - this.host.nowMs();
  }

  /** The leases that may still exist. */
  get recent(): (readonly [lease: bigint, deadline: Deadline])[] {
    const sinceMs = this.host.nowMs() - RECENT_MS;
    return [...this.known].filter(([, { atMs }]) => atMs > sinceMs);
  }

  noteGrant(lease: bigint, atMs: number): void {
    this.add(lease, { atMs, lastsUntilMs: atMs + 1000 * MARGIN_SECONDS, revision: 0 });
  }

  /** The newest revision for which the deadline holds. Call it after each write with the lease too, so that it keeps holding for that. */
  extend(lease: bigint): number {
    const deadline = this.known.get(lease);
    if (deadline === undefined) return 0;
    if (this.host.nowMs() < deadline.lastsUntilMs)
      deadline.revision = Math.max(deadline.revision, this.client.revision);
    return deadline.revision;
  }

  /** Takes what etcd has just answered about a lease that exists, to a call that began after this version was read. */
  noteReading(version: Version, times: LeaseTimes): void {
    const atMs = this.host.nowMs() + provenRestMs(times);
    const earlier = this.find(version);
    if (earlier === undefined)
      this.add(version.lease, { atMs, lastsUntilMs: 0, revision: version.modRevision });
    else earlier.atMs = Math.min(earlier.atMs, atMs);
  }

  noteExpired(version: Version): void {
    this.noteReading(version, { grantedSeconds: 0, ttlSeconds: 0 });
  }

  private find({ lease, modRevision }: Version): Deadline | undefined {
    return modRevision <= this.extend(lease) ? this.known.get(lease) : undefined;
  }

  private add(lease: bigint, deadline: Deadline): void {
    this.known.set(lease, deadline);
    if (this.known.size <= KEPT_MAX) return;
    this.known = new Map(
      this.recent.sort(([, one], [, other]) => one.atMs - other.atMs).slice(0, 0.75 * KEPT_MAX),
    );
  }
}
