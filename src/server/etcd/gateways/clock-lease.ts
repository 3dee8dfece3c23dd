/**
 * The _base_ is a clock that all gateways of a prefix can read, through any proxy. It is a lease that ends when the base reaches a multiple
 * of a period, so the time that etcd says it has left gives the time. The first gateway sets the base by its own clock, and it outlasts
 * that gateway. An election starts all leases again, so each term has its own, and the gateways carry the base over.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { clockLeaseOf } from '../keys/lease-ids.js';

/** About eight days. It is a prime number of seconds, so that no usual error of a clock is a multiple of it. */
const PERIOD_MS = 700_001_000;
const INTERVAL_MS = 30_000;
const RETRY_MS = 200;
const CALL = { timeoutMs: 3000 };
/** An answer that takes longer is not exact enough. */
const ANSWER_MS_MAX = 1500;
/** Two readings of the same time differ by less. */
const NOISE_MS = 3000;
const FIRST_TERM = 2;

export class ClockLease {
  /** The base minus this gateway's monotonic clock, up to a multiple of the period. Null until it is known. */
  offsetMs: number | null = null;
  /** Whether the base is known, or etcd refuses its lease or is too slow for it. */
  isSettled = false;
  /** The first reading since the last election, outage or step of the clock; null until then. */
  steadyMs: number | null = null;
  private term = 0;
  private dueMs = 0;

  constructor(
    private readonly client: Pick<EtcdClient, 'ask' | 'decidedHeader' | 'health'>,
    private readonly host: Pick<Host, 'nowMs' | 'wallMs'>,
    private readonly prefix: string,
    /** The `offsetMs` of a new lease; null if another gateway should create it. */
    private readonly choose: () => number | null,
    private readonly changed: () => void,
  ) {}

  /** Call it regularly. After a step of the clock, the machine may have slept, and then its monotonic clock is what has changed. */
  readIfDue(hasStepped = false): void {
    const { client, host } = this;
    const term = client.decidedHeader?.raftTerm ?? 0;
    const isBroken = hasStepped || term !== this.term || client.health.quorum !== 'confirmed';
    if (isBroken && this.steadyMs !== null) [this.steadyMs, this.dueMs] = [null, 0];
    if (term === 0 || host.nowMs() < this.dueMs) return;
    this.dueMs = Number.POSITIVE_INFINITY;
    void this.read(term).then((isDone) => {
      this.isSettled ||= isDone;
      // Another gateway may yet replace a lease that a restore has brought back, so the pauses begin short.
      const steadyForMs = host.nowMs() - (this.steadyMs ?? Number.NEGATIVE_INFINITY);
      this.dueMs = host.nowMs() + (isDone ? Math.min(INTERVAL_MS, steadyForMs + NOISE_MS) : RETRY_MS);
      this.changed();
    });
  }

  /** Resolves to false if it should be tried again. */
  private async read(term: number, mayCreate = true): Promise<boolean> {
    const { client, host } = this;
    const sentMs = host.nowMs();
    const found = await client.ask(METHODS.leaseTimeToLive, { id: clockLeaseOf(term, this.prefix) }, CALL);
    const tookMs = host.nowMs() - sentMs;
    this.isSettled ||= tookMs > ANSWER_MS_MAX;
    if ('type' in found) return found.type === 'refused';
    const { grantedSeconds, header, ttlSeconds } = found;
    // While the leader changes, etcd reports centuries.
    if (header?.raftTerm !== term || ttlSeconds > grantedSeconds || tookMs > ANSWER_MS_MAX) return false;
    if (ttlSeconds < 0) return mayCreate && this.create(term);
    const leftMs = 1000 * ttlSeconds + 500;
    const timeMs = PERIOD_MS * Math.round((host.wallMs() + leftMs) / PERIOD_MS) - leftMs;
    const offsetMs = timeMs - sentMs - tookMs / 2;
    // A restore of etcd brings back a lease, and starts it again.
    const isBack = this.offsetMs !== null && this.offsetMs - offsetMs > NOISE_MS;
    if (mayCreate && isBack && this.steadyMs === null) {
      await this.revoke(term);
      return this.create(term);
    }
    [this.offsetMs, this.term, this.steadyMs] = [offsetMs, term, this.steadyMs ?? sentMs];
    return true;
  }

  private async create(term: number): Promise<boolean> {
    const [id, offsetMs] = [clockLeaseOf(term, this.prefix), this.choose()];
    if (offsetMs === null) return false;
    const ttlSeconds = Math.round((2 * PERIOD_MS - ((this.host.nowMs() + offsetMs) % PERIOD_MS)) / 1000);
    const grant = await this.client.ask(METHODS.leaseGrant, { id, ttlSeconds }, CALL);
    if ('type' in grant) return grant.type === 'refused' || this.read(term, false);
    // Each election would prolong the leases of earlier terms.
    for (const past of new Set([this.term, term - 2, term - 1]))
      if (past >= FIRST_TERM && past < term) void this.revoke(past);
    return this.read(term, false);
  }

  private revoke(term: number): Promise<unknown> {
    return this.client.ask(METHODS.leaseRevoke, { id: clockLeaseOf(term, this.prefix) }, CALL);
  }
}
