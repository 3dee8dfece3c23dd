/** The lease of a lock that is held: it is renewed, and given up in time if that fails. */

import { errorMessage, sentence, UserError } from '../../../base/errors/user-error.js';
import type { Cancel } from '../../../base/host/scheduler.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { durationText } from '../../../base/text/duration.js';
import { toPrintable, toReadable } from '../../../base/text/printable.js';
import { type HeldLock, LEASE_SHARE_LEFT_AT_LOSS } from '../../api/locks.js';
import type { ConnectionPool } from './connection-pool.js';
import { repeatCall } from './repeated-call.js';

/** Even with a long lease, a broken lock or a node that hangs is noticed soon. */
const RENEWAL_MS_MAX = 2000;
export const HEDGE_MS_MAX = 500;

/** One attempt to hold a lock. */
export interface Claim {
  readonly name: BinaryString;
  readonly owner: BinaryString;
  readonly ttlMs: number;
}

/** From one renewal to the next, for holders and waiters. */
export function renewalMsOf({ ttlMs }: Claim): number {
  return Math.min(Math.ceil(ttlMs / 4), RENEWAL_MS_MAX);
}

/** Short enough to ask several nodes within one lease. */
export function hedgeMsOf({ ttlMs }: Claim): number {
  return Math.min(ttlMs / 10, HEDGE_MS_MAX);
}

export class Lease implements HeldLock {
  readonly owner: BinaryString;
  readonly lost: AbortSignal;
  private readonly losing = new AbortController();
  private readonly renewing = new AbortController();
  private endMs = 0;
  private timers: readonly Cancel[] = [];
  private released: Promise<void> | null = null;

  /** `sentMs`: of the call that got the token. `leave` sends the release. */
  constructor(
    private readonly pool: ConnectionPool,
    private readonly claim: Claim,
    readonly token: number,
    sentMs: number,
    private readonly leave: () => Promise<void>,
  ) {
    this.owner = claim.owner;
    this.lost = this.losing.signal;
    this.extend(sentMs);
  }

  remainingMs(): number {
    return Math.max(0, this.endMs - this.pool.host.nowMs());
  }

  check(): void {
    if (this.remainingMs() <= this.claim.ttlMs * LEASE_SHARE_LEFT_AT_LOSS) this.expire();
  }

  release(): Promise<void> {
    this.stopRenewing();
    this.endMs = 0;
    this.released ??= this.leave().catch((error: unknown) => {
      this.released = null;
      throw this.unconfirmed(error);
    });
    return this.released;
  }

  /** It does not release the lock: the holder needs the rest of the lease to stop its work. */
  lose(reason: string): void {
    if (this.renewing.signal.aborted) return;
    this.stopRenewing();
    this.losing.abort(
      new UserError('LOCK_LOST', `The lock ${toPrintable(this.claim.name)} is lost: ${reason}.`),
    );
  }

  /** The cluster starts a lease at some time after the call was sent, so only that moment is safe to count from. */
  private extend(sentMs: number): void {
    const { ttlMs } = this.claim;
    for (const cancel of this.timers) cancel();
    this.endMs = sentMs + ttlMs;
    const at = (ms: number, action: () => void): Cancel =>
      this.pool.host.after(Math.max(0, ms - this.pool.host.nowMs()), action);
    this.timers = [
      at(sentMs + renewalMsOf(this.claim), () => void this.renew()),
      at(this.endMs - ttlMs * LEASE_SHARE_LEFT_AT_LOSS, () => this.expire()),
    ];
  }

  private async renew(): Promise<void> {
    const { claim, renewing } = this;
    const times = { blockingMs: 0, hedgeMs: hedgeMsOf(claim), timeoutMs: Number.POSITIVE_INFINITY };
    try {
      const command = ['LOCK', 'RENEW', claim.name, claim.owner];
      const { reply, sentMs } = await repeatCall(this.pool, command, times, renewing.signal);
      if (renewing.signal.aborted) return;
      if (reply === this.token) return this.extend(sentMs);
      if (reply instanceof ErrorReply && reply.code !== 'LOCKLOST')
        return this.lose(toReadable(reply.detail));
      this.endMs = 0;
      this.lose('it was broken, or its lease ran out');
    } catch (error) {
      this.lose(errorMessage(error));
    }
  }

  private unconfirmed(error: unknown): UserError {
    const { name, ttlMs } = this.claim;
    return new UserError(
      'RELEASE_UNCONFIRMED',
      `The lock ${toPrintable(name)} may stay held until its lease of ${durationText(ttlMs)} runs out, because the release was not confirmed. ${sentence(errorMessage(error))}`,
      'Release it again once the cluster answers, or let the lease run out.',
    );
  }

  private expire(): void {
    this.lose(`its lease of ${durationText(this.claim.ttlMs)} could not be renewed in time`);
  }

  private stopRenewing(): void {
    for (const cancel of this.timers) cancel();
    this.renewing.abort(null);
  }
}
