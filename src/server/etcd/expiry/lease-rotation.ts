/**
 * Spreads the keys of one expiry time over leases. From 3.4.44, 3.5.30 and 3.6.11 on, etcd checks a limited user's
 * right to every key of a lease for each put that names it. No write waits for a further lease: the present one stays
 * in use until the next is ready, so a long pipeline or one large script puts more keys on it.
 *
 * Once all ids of a time are in use, their leases keep growing, and puts get slower. That begins at about a million
 * keys for a time that has wide ids (see `keys/lease-ids.ts`), and at about 12,000 keys for any other.
 */

import { invariant } from '../../../protocols/consensus/invariant.js';
import { expiryOf, OPEN_TAGS, taggedLease, WIDE_TAGS, wideLease } from '../keys/lease-ids.js';
import type { OpenLeases } from './open-leases.js';

/** A lease gets this many keys in a row. */
const SHARE_KEYS = 128;
/** Enough leases for the keys that a pipeline sends while one lease is being created. */
const AHEAD_MAX = 64;

export class LeaseRotation {
  private readonly ready: bigint[] = [];
  private requests = 0;
  private keysOnLease = 0;
  private keysSinceRequest = 0;
  private firstTag: number | null = null;
  private askedCount = 0;

  constructor(
    /** The lease that keys get at present. */
    public lease: bigint,
    private readonly expiresAtMs: number,
    /** The time of the command that has asked for the first lease. */
    private readonly firstMs: number,
  ) {}

  /** The lease for one more key, whose command runs at `nowMs`. */
  take(nowMs: number, open: OpenLeases, random: () => number): bigint {
    const next = this.keysOnLease >= SHARE_KEYS ? this.ready.shift() : undefined;
    if (next !== undefined) {
      invariant(expiryOf(next) === this.expiresAtMs, 'a further lease has the expiry time of its keys');
      this.lease = next;
      this.keysOnLease = 0;
    }
    this.keysOnLease += 1;
    this.keysSinceRequest += 1;
    // Keys that got the same time to live in one millisecond have no successors, and their private lease can be revoked.
    const isCrowded = this.keysSinceRequest >= SHARE_KEYS && nowMs !== this.firstMs;
    if (isCrowded && this.requests + this.ready.length < AHEAD_MAX) this.request(nowMs, open, random);
    return this.lease;
  }

  /** etcd is asked again in each round, because a restore may have given the id to another gateway. */
  private request(nowMs: number, open: OpenLeases, random: () => number): void {
    this.keysSinceRequest = 0;
    this.firstTag ??= Math.floor(random() * WIDE_TAGS);
    const tag = this.firstTag + this.askedCount;
    const lease =
      wideLease(this.expiresAtMs, tag % WIDE_TAGS) ?? taggedLease(this.expiresAtMs, tag % OPEN_TAGS);
    if (lease === null) return;
    this.askedCount += 1;
    this.requests += 1;
    open.obtain(lease, this.expiresAtMs - nowMs, (isUsable) => {
      this.requests -= 1;
      if (isUsable) this.ready.push(lease);
    });
  }
}
