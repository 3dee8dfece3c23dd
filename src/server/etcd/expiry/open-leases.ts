/**
 * Finds further leases for an expiry time that many keys have. Only so many ids can express one time, so gateways and their restarts
 * must share them. The creator of an open lease promises not to revoke it before its time, by creating a second lease without keys: its pledge.
 * Any gateway that finds the pledge may attach keys.
 *
 * The pledge is a lease because, unlike a key, a lease needs no permission and creates no revision.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { EtcdAccess } from '../client/access.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { MARGIN_SECONDS, pledgeOf, ttlSecondsFor } from '../keys/lease-ids.js';

export class OpenLeases {
  constructor(
    private readonly client: Pick<EtcdClient, 'call'>,
    private readonly access: Pick<EtcdAccess, 'certificates' | 'prefix' | 'user'>,
    private readonly timeoutMs: number,
  ) {}

  /** etcd checks rights only for a user, whom it knows by a password or a certificate. */
  get areNeeded(): boolean {
    return this.access.user !== null || this.access.certificates.cert !== undefined;
  }

  /** Reports whether the lease is open, and outlives `leftMs` by the margin. It may not, if its creator had another clock. */
  check(lease: bigint, leftMs: number, done: (isUsable: boolean) => void): void {
    this.client.call(
      METHODS.leaseTimeToLive,
      { id: this.pledgeOf(lease) },
      { timeoutMs: this.timeoutMs },
      // The time left is negative without a pledge, and centuries while the leader changes.
      ({ grantedSeconds, ttlSeconds }) =>
        done(1000 * (Math.min(ttlSeconds, grantedSeconds) - MARGIN_SECONDS) >= Math.max(0, leftMs)),
      () => done(false),
    );
  }

  /** Creates the lease, or joins it if it is open already. */
  obtain(lease: bigint, leftMs: number, done: (isUsable: boolean) => void): void {
    const { client, timeoutMs } = this;
    // `check` sees the rest rounded down.
    const ttlSeconds = ttlSecondsFor(leftMs + 1000);
    const ignore = (): void => undefined;
    client.call(
      METHODS.leaseGrant,
      { id: lease, ttlSeconds },
      { timeoutMs },
      () => {
        // If the pledge fails, the lease still serves its creator.
        client.call(
          METHODS.leaseGrant,
          { id: this.pledgeOf(lease), ttlSeconds },
          { timeoutMs },
          ignore,
          ignore,
        );
        done(true);
      },
      () => this.check(lease, leftMs, done),
    );
  }

  /** etcd refuses a put if the lease has a key that the user may not write, so each prefix and user has its own pledges. */
  pledgeOf(lease: bigint): bigint {
    return pledgeOf(lease, this.access.prefix, this.access.user);
  }
}
