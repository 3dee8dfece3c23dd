/** The lease of a lock that is held: it is renewed, and given up in time if that fails. */

import { errorMessage, sentence, UserError } from '../../../base/errors/user-error.js';
import type { Cancel } from '../../../base/host/scheduler.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { durationText } from '../../../base/text/duration.js';
import { toPrintable, toReadable } from '../../../base/text/printable.js';
import { type HeldLock, LEASE_SHARE_LEFT_AT_LOSS } from '../../api/locks.js';
import type { ConnectionPool } from './connection-pool.js';
import { repeatCall, type Sending } from './repeated-call.js';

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
  readonly countsSleep: boolean;
  private readonly losing = new AbortController();
  private readonly renewing = new AbortController();
  private endMs = 0;
  private timers: readonly Cancel[] = [];
  private isRenewalSent = false;
  private released: Promise<void> | null = null;

  /** `sending`: of the call that got the token, and later of the last renewal. `leave` sends the release. */
  constructor(
    private readonly pool: ConnectionPool,
    private readonly claim: Claim,
    readonly token: number,
    private sending: Sending,
    private readonly leave: () => Promise<void>,
  ) {
    this.owner = claim.owner;
    this.lost = this.losing.signal;
    this.countsSleep = pool.options.isRemote === true;
    this.extend(sending);
  }

  remainingMs(): number {
    return Math.max(0, this.endMs - this.pool.host.nowMs() - this.sending.sleptMs());
  }

  check(): void {
    if (this.remainingMs() <= this.claim.ttlMs * LEASE_SHARE_LEFT_AT_LOSS) this.expire();
  }

  /** Call it after a sleep of the machine, during which the timers stood still. */
  wake(): void {
    this.check();
    if (!this.renewing.signal.aborted) this.setTimers();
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
  private extend(sending: Sending): void {
    this.sending = sending;
    this.endMs = sending.sentMs + this.claim.ttlMs;
    this.isRenewalSent = false;
    this.setTimers();
  }

  private setTimers(): void {
    const { claim, pool, sending } = this;
    for (const cancel of this.timers) cancel();
    const nowMs = pool.host.nowMs() + sending.sleptMs();
    const at = (ms: number, action: () => void): Cancel => pool.host.after(Math.max(0, ms - nowMs), action);
    this.timers = [
      ...(this.isRenewalSent ? [] : [at(sending.sentMs + renewalMsOf(claim), () => void this.renew())]),
      at(this.endMs - claim.ttlMs * LEASE_SHARE_LEFT_AT_LOSS, () => this.expire()),
    ];
  }

  private async renew(): Promise<void> {
    const { claim, renewing } = this;
    this.isRenewalSent = true;
    const times = { blockingMs: 0, hedgeMs: hedgeMsOf(claim), timeoutMs: Number.POSITIVE_INFINITY };
    try {
      const command = ['LOCK', 'RENEW', claim.name, claim.owner];
      const { reply, ...sending } = await repeatCall(this.pool, command, times, renewing.signal);
      if (renewing.signal.aborted) return;
      if (reply === this.token) return this.extend(sending);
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
    const { ttlMs } = this.claim;
    const hasSlept = this.sending.sleptMs() > ttlMs * LEASE_SHARE_LEFT_AT_LOSS;
    const cause = hasSlept ? ', because this machine slept or its clock jumped ahead' : '';
    this.lose(`its lease of ${durationText(ttlMs)} could not be renewed in time${cause}`);
  }

  private stopRenewing(): void {
    for (const cancel of this.timers) cancel();
    this.renewing.abort(null);
  }
}
