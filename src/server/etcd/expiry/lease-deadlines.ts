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

/** Beyond this, the older half is forgotten, which only costs a call. */
const KEPT_MAX = 50_000;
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

export class LeaseDeadlines {
  private readonly known = new Map<bigint, Deadline>();

  constructor(
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly client: { readonly revision: number },
  ) {}

  /** How long this version of a key may still live. It is infinite if nothing is known. */
  leftMs(version: Version): number {
    return (this.find(version)?.atMs ?? Number.POSITIVE_INFINITY) - this.host.nowMs();
  }

  /** The leases whose keys expire after this time. */
  *after(timeMs: number): Iterable<readonly [lease: bigint, atMs: number]> {
    for (const [lease, { atMs }] of this.known) if (atMs > timeMs) yield [lease, atMs];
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
  noteReading(version: Version, { grantedSeconds, ttlSeconds }: LeaseTimes): void {
    // The rest is rounded down. It exceeds what was granted during and just after an election.
    const leftSeconds = Math.min(ttlSeconds + 1, grantedSeconds) - MARGIN_SECONDS;
    const atMs = this.host.nowMs() + 1000 * leftSeconds;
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
    this.known.delete(lease);
    this.known.set(lease, deadline);
    if (this.known.size > KEPT_MAX)
      for (const oldest of this.known.keys().take(KEPT_MAX / 2)) this.known.delete(oldest);
  }
}
