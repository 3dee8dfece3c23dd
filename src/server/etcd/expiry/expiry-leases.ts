/**
 * Creates the leases by which etcd deletes keys a few seconds after they expire. Keys of this gateway that expire in the same
 * millisecond share one, unless `LeaseRotation` spreads them. A lease that exists already is avoided unless it is open: it may
 * belong to another user, or end by another clock.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';
import { METHODS } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { expiryOf, privateLease, sharedLease, ttlSecondsFor } from '../keys/lease-ids.js';
import { LeaseRotation } from './lease-rotation.js';
import type { OpenLeases } from './open-leases.js';

/** A lease that ends this soon is not worth revoking, so it need not be private. */
const SHORT_MS_MAX = 60_000;
/** If all these ids are taken, the shared lease is used after all. Open leases of other prefixes may have three ids in four. */
const ATTEMPTS_MAX = 32;
const GRANTED_MAX = 50_000;
/** At least this many retired ids are remembered, and at most twice as many. */
const RETIRED_MIN = 25_000;
/** Leases whose time has passed are forgotten after this many grants. */
const SWEEP_GRANTS = 1000;
/** etcd decides on each lease by itself. With more at once, other calls would wait too long behind them. */
const CALLS_MAX = 64;

/** Gets the error if etcd refuses. Otherwise the lease exists, or the call may be repeated. */
type LeaseDone = (refusal: ErrorReply | null) => void;

interface Grant {
  readonly expiresAtMs: number;
  readonly leftMs: number;
  readonly startedMs: number;
  readonly attempts: number;
}

export class ExpiryLeases {
  /** By expiry time. */
  private readonly granted = new Map<number, LeaseRotation>();
  /** What to call once a lease is created. */
  private readonly requested = new Map<number, LeaseDone[]>();
  /** Requested, but not sent yet. */
  private readonly waiting: Grant[] = [];
  /** A proxy may repeat the call that has revoked a lease. If the id had been granted again, that would delete the new keys. */
  private retired = new Set<bigint>();
  private retiredEarlier = new Set<bigint>();
  private readonly isRetired = (lease: bigint): boolean =>
    this.retired.has(lease) || this.retiredEarlier.has(lease);
  private calls = 0;
  private grants = 0;

  constructor(
    private readonly client: EtcdClient,
    private readonly host: Pick<Host, 'nowMs' | 'random'>,
    private readonly timeoutMs: number,
    /** Called with each private lease that was created. */
    private readonly created: (lease: bigint) => void,
    private readonly open: OpenLeases,
  ) {}

  /** Undefined if it has to be created first. */
  find(expiresAtMs: number): bigint | undefined {
    return this.granted.get(expiresAtMs)?.lease;
  }

  /** Like `find`, for a key that is about to be attached. `nowMs` is the time at which its command runs. */
  take(expiresAtMs: number, nowMs: number): bigint | undefined {
    if (!this.open.areNeeded) return this.find(expiresAtMs);
    return this.granted.get(expiresAtMs)?.take(nowMs, this.open, () => this.host.random());
  }

  /** Creates a lease, once for all that ask for it meanwhile. `nowMs` is the time at which the command runs. */
  grant(expiresAtMs: number, nowMs: number, done: LeaseDone): void {
    const others = this.requested.get(expiresAtMs);
    if (others !== undefined) {
      others.push(done);
      return;
    }
    this.requested.set(expiresAtMs, [done]);
    this.waiting.push({
      expiresAtMs,
      leftMs: expiresAtMs - nowMs,
      startedMs: this.host.nowMs(),
      attempts: 0,
    });
    this.callNext();
  }

  /** Call this before the lease is revoked. No more keys are attached to it, and its id is not granted again while it is remembered. */
  retire(lease: bigint): void {
    if (this.retired.size === RETIRED_MIN) [this.retiredEarlier, this.retired] = [this.retired, new Set()];
    this.retired.add(lease);
    const expiresAtMs = expiryOf(lease) ?? 0;
    if (this.find(expiresAtMs) === lease) this.granted.delete(expiresAtMs);
  }

  /** After etcd has reported that a lease does not exist, or the clock has stepped. */
  forget(): void {
    this.granted.clear();
  }

  private callNext(): void {
    while (this.calls < CALLS_MAX) {
      const next = this.waiting.shift();
      if (next === undefined) return;
      if (!hasTimedOut(this.host, next.startedMs, this.timeoutMs)) this.call(next);
      else this.end(next, null, null);
    }
  }

  private call(grant: Grant): void {
    const { attempts, expiresAtMs, leftMs } = grant;
    const isFirstOfShort = attempts === 0 && leftMs <= SHORT_MS_MAX;
    const own =
      isFirstOfShort || attempts === ATTEMPTS_MAX ? null : privateLease(expiresAtMs, this.host.random());
    if (own !== null && this.isRetired(own)) {
      this.waiting.unshift({ ...grant, attempts: attempts + 1 });
      return;
    }
    const id = own ?? sharedLease(expiresAtMs);
    const ttlSeconds = ttlSecondsFor(leftMs);
    this.calls += 1;
    this.client.call(
      METHODS.leaseGrant,
      { ttlSeconds, id },
      { timeoutMs: this.timeoutMs },
      () => {
        this.calls -= 1;
        if (own !== null) this.created(own);
        this.end(grant, id, null);
        this.callNext();
      },
      (failure) => {
        this.calls -= 1;
        const exists = failure.type === 'notDone' && failure.reason === 'leaseExists';
        if (exists && own !== null && this.open.areNeeded) this.joinIfOpen(grant, own);
        else if (exists && (own !== null || isFirstOfShort))
          this.waiting.unshift({ ...grant, attempts: attempts + 1 });
        else this.end(grant, exists ? id : null, failure.type === 'refused' ? failure.reply : null);
        this.callNext();
      },
    );
  }

  private joinIfOpen(grant: Grant, lease: bigint): void {
    this.calls += 1;
    this.open.check(lease, grant.leftMs, (isUsable) => {
      this.calls -= 1;
      if (isUsable) this.end(grant, lease, null);
      else this.waiting.unshift({ ...grant, attempts: grant.attempts + 1 });
      this.callNext();
    });
  }

  private end({ expiresAtMs, leftMs }: Grant, lease: bigint | null, refusal: ErrorReply | null): void {
    const waiting = this.requested.get(expiresAtMs) ?? [];
    this.requested.delete(expiresAtMs);
    this.grants += 1;
    if (this.grants % SWEEP_GRANTS === 0)
      for (const timeMs of this.granted.keys())
        if (timeMs < expiresAtMs - leftMs - this.timeoutMs) this.granted.delete(timeMs);
    if (this.granted.size >= GRANTED_MAX) this.granted.clear();
    if (lease !== null)
      this.granted.set(
        expiresAtMs,
        new LeaseRotation(lease, expiresAtMs, expiresAtMs - leftMs, this.isRetired),
      );
    for (const done of waiting) done(refusal);
  }
}
