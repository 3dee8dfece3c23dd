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
import { provenRestMs } from './lease-deadlines.js';
import { LeaseRotation } from './lease-rotation.js';
import type { OpenLeases } from './open-leases.js';
import { TagClaims } from './tag-claims.js';

/** A lease that ends this soon is not worth revoking, so it need not be private. */
const SHORT_MS_MAX = 60_000;
/** If all these ids are taken, the shared lease is used after all. */
const ATTEMPTS_MAX = 32;
const GRANTED_MAX = 50_000;
/** Leases whose time has passed are forgotten after this many grants. */
const SWEEP_GRANTS = 1000;
/** etcd decides on each lease by itself. With more at once, other calls would wait too long behind them. */
const CALLS_MAX = 64;

/** Gets the error if etcd refuses. Otherwise the lease exists, or the call may be repeated. */
type LeaseDone = (refusal: ErrorReply | null) => void;

/** The time at which a command runs, by the wall clock and by the monotonic clock. */
export interface Moment {
  readonly wallMs: number;
  readonly atMs: number;
}

export interface NewLease {
  readonly id: bigint;
  /** When its keys expire, on the monotonic clock. */
  readonly deadlineMs: number;
  readonly isRevocable: boolean;
  /** Whether etcd has granted more time than was asked for. */
  readonly isProlonged: boolean;
}

interface Grant {
  readonly source: bigint | undefined;
  readonly expiresAtMs: number;
  readonly leftMs: number;
  readonly deadlineMs: number;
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
  private readonly claims: TagClaims;
  private calls = 0;
  private grants = 0;

  constructor(
    private readonly client: EtcdClient,
    private readonly host: Pick<Host, 'nowMs' | 'random'>,
    private readonly timeoutMs: number,
    private readonly created: (lease: NewLease) => void,
    private readonly open: OpenLeases,
  ) {
    this.claims = new TagClaims(client, host, timeoutMs);
  }

  /** Undefined if it has to be created first. */
  find(expiresAtMs: number): bigint | undefined {
    return this.granted.get(expiresAtMs)?.lease;
  }

  /** Like `find`, for a key that is about to be attached. `nowMs` is the time at which its command runs. */
  take(expiresAtMs: number, nowMs: number): bigint | undefined {
    if (!this.open.areNeeded) return this.find(expiresAtMs);
    return this.granted.get(expiresAtMs)?.take(nowMs, this.open, () => this.host.random());
  }

  /** Creates a lease, once for all that ask for it meanwhile. It lasts at least as long as `source`. */
  grant(expiresAtMs: number, { atMs, wallMs }: Moment, done: LeaseDone, source?: bigint): void {
    const others = this.requested.get(expiresAtMs);
    if (others !== undefined) {
      others.push(done);
      return;
    }
    this.requested.set(expiresAtMs, [done]);
    this.waiting.push({
      source,
      expiresAtMs,
      leftMs: expiresAtMs - wallMs,
      // The wall clock is rounded down.
      deadlineMs: atMs + expiresAtMs - wallMs - 1,
      startedMs: this.host.nowMs(),
      attempts: 0,
    });
    this.callNext();
  }

  /** Call this before the lease is revoked. No more keys are attached to it, and its id is never granted again. */
  retire(lease: bigint): void {
    const expiresAtMs = expiryOf(lease) ?? 0;
    this.claims.noteRevoked(expiresAtMs);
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
      if (!hasTimedOut(this.host, next.startedMs, this.timeoutMs)) this.attempt(next);
      else this.end(next, null, null);
    }
  }

  /** It tries the shared id if the lease is short, then a claimed one, and then random ones. */
  private attempt(grant: Grant): void {
    const { attempts, expiresAtMs, leftMs } = grant;
    const claimingAttempt = leftMs <= SHORT_MS_MAX ? 1 : 0;
    const randomId = (): bigint =>
      (attempts < ATTEMPTS_MAX && privateLease(expiresAtMs, this.host.random())) || sharedLease(expiresAtMs);
    this.calls += 1;
    if (grant.source !== undefined) this.outlast(grant, grant.source);
    else if (attempts < claimingAttempt) this.call(grant, sharedLease(expiresAtMs), false);
    else if (attempts > claimingAttempt) this.call(grant, randomId(), false);
    else this.claims.obtain(expiresAtMs, leftMs, (id) => this.call(grant, id ?? randomId(), id !== null));
  }

  private outlast(grant: Grant, id: bigint): void {
    const { client, host, timeoutMs } = this;
    void client.ask(METHODS.leaseTimeToLive, { id }, { timeoutMs }).then((times) => {
      this.calls -= 1;
      if ('type' in times) this.end(grant, null, times.type === 'refused' ? times.reply : null);
      else {
        const restMs = provenRestMs(times);
        const [leftMs, deadlineMs] = [
          Math.max(grant.leftMs, restMs),
          Math.max(grant.deadlineMs, host.nowMs() + restMs),
        ];
        this.waiting.unshift({ ...grant, source: undefined, leftMs, deadlineMs });
      }
      this.callNext();
    });
  }

  private call(grant: Grant, id: bigint, isRevocable: boolean): void {
    const { attempts, deadlineMs, expiresAtMs, leftMs } = grant;
    const ttlSeconds = ttlSecondsFor(leftMs);
    this.client.call(
      METHODS.leaseGrant,
      { ttlSeconds, id },
      { timeoutMs: this.timeoutMs },
      (answer) => {
        this.calls -= 1;
        this.created({ id, deadlineMs, isRevocable, isProlonged: answer.ttlSeconds > ttlSeconds });
        this.end(grant, id, null);
        this.callNext();
      },
      (failure) => {
        this.calls -= 1;
        const exists = failure.type === 'notDone' && failure.reason === 'leaseExists';
        const isShared = id === sharedLease(expiresAtMs);
        if (exists && !isShared && !isRevocable && this.open.areNeeded) this.joinIfOpen(grant, id);
        else if (exists && (!isShared || attempts === 0))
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
      this.granted.set(expiresAtMs, new LeaseRotation(lease, expiresAtMs, expiresAtMs - leftMs));
    for (const done of waiting) done(refusal);
  }
}
