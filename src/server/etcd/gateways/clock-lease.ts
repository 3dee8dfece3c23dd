/**
 * The _base_ is a clock that all gateways of a prefix can read, through any proxy. It is a lease that ends when the base reaches a multiple
 * of a period, so the time that etcd says it has left gives the time. The first gateway sets the base by its own clock, and it outlasts
 * that gateway. Each term has its own lease, because an election starts all leases again. etcd can also do that within a term. The base
 * then goes back, but never forward. In both cases, the gateways that are running carry it over into a new lease.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { UNTIMED_SECONDS_MIN } from '../expiry/lease-deadlines.js';
import { clockLeaseOf } from '../keys/lease-ids.js';

/** About eight days. It is a prime number of seconds, so that no usual error of a clock is a multiple of it. */
const PERIOD_MS = 700_001_000;
/** Writes at other gateways may wait for this one to notice that etcd has started its leases again, unless they share its clock. */
const INTERVAL_MS = 1000;
const ONE_CLOCK_INTERVAL_MS = 30_000;
const RETRY_MS = 200;
const CALL = { timeoutMs: 3000 };
/** An answer that takes longer is not exact enough. */
const ANSWER_MS_MAX = 1500;
/** Two readings of the same time differ by less. */
const NOISE_MS = 1500;
const FIRST_TERM = 2;

export class ClockLease {
  /** The base minus this gateway's monotonic clock, up to a multiple of the period. Null until it is known. */
  offsetMs: number | null = null;
  /** Whether the base is known, or etcd refuses its lease or is too slow for it. */
  isSettled = false;
  /** How often it has found the lease started again or replaced. */
  restarts = 0;
  private grantedSeconds = 0;
  private term = 0;
  private askedTerm = 0;
  private dueMs = 0;

  constructor(
    private readonly client: Pick<EtcdClient, 'ask' | 'decidedHeader'>,
    private readonly host: Pick<Host, 'nowMs' | 'wallMs'>,
    private readonly settings: {
      readonly access: { readonly prefix: string };
      readonly hasOneClock?: boolean;
    },
    private readonly judge: {
      awaitsCarriers(): boolean;
      /** The `offsetMs` that the base should have; null if another gateway should create it. */
      choose(isNew: boolean): number | null;
      changed(): void;
    },
  ) {}

  /** It changes whenever etcd may have started its leases again. A restored etcd may have the same term as before. */
  get epoch(): string {
    return `${this.client.decidedHeader?.raftTerm} ${this.restarts}`;
  }

  /** Call it after a step of the clock. The machine may have slept, and then its monotonic clock is what has changed. */
  readSoon(): void {
    if (Number.isFinite(this.dueMs)) this.dueMs = 0;
  }

  /** Call it regularly. */
  readIfDue(): void {
    const { client, host } = this;
    const term = client.decidedHeader?.raftTerm ?? 0;
    if (term !== this.askedTerm) this.readSoon();
    if (term === 0 || host.nowMs() < this.dueMs) return;
    [this.askedTerm, this.dueMs] = [term, Number.POSITIVE_INFINITY];
    const intervalMs = this.settings.hasOneClock ? ONE_CLOCK_INTERVAL_MS : INTERVAL_MS;
    void this.read(term).then((isDone) => {
      this.isSettled ||= isDone;
      this.dueMs = host.nowMs() + (isDone ? intervalMs : RETRY_MS);
      this.judge.changed();
    });
  }

  /** Resolves to false if it should be tried again. */
  private async read(term: number, mayCreate = true): Promise<boolean> {
    const { client, host } = this;
    const sentMs = host.nowMs();
    const found = await client.ask(METHODS.leaseTimeToLive, { id: this.idOf(term) }, CALL);
    const tookMs = host.nowMs() - sentMs;
    this.isSettled ||= tookMs > ANSWER_MS_MAX;
    if ('type' in found) return found.type === 'refused';
    const { grantedSeconds, header, ttlSeconds } = found;
    if (header?.raftTerm !== term || ttlSeconds >= UNTIMED_SECONDS_MIN || tookMs > ANSWER_MS_MAX)
      return false;
    if (ttlSeconds < 0) return mayCreate && this.create(term);
    const leftMs = 1000 * ttlSeconds + 500;
    const timeMs = PERIOD_MS * Math.round((host.wallMs() + leftMs) / PERIOD_MS) - leftMs;
    const offsetMs = timeMs - sentMs - tookMs / 2;
    if (this.offsetMs === null && host.wallMs() - timeMs > 2 * NOISE_MS && this.judge.awaitsCarriers())
      return false;
    const aheadMs = offsetMs - (this.offsetMs ?? Number.NEGATIVE_INFINITY);
    const isBack = aheadMs < -NOISE_MS;
    if (isBack || ttlSeconds > grantedSeconds || grantedSeconds !== this.grantedSeconds) this.restarts += 1;
    if (!isBack) [this.term, this.grantedSeconds] = [term, grantedSeconds];
    // Otherwise the rounding of each new lease would add up.
    if (aheadMs > NOISE_MS) this.offsetMs = offsetMs;
    const isRight = !isBack && this.judge.choose(false) === this.offsetMs;
    if (isRight || !mayCreate) return !isBack;
    await this.revoke(term);
    return this.create(term);
  }

  private async create(term: number): Promise<boolean> {
    const [id, offsetMs] = [this.idOf(term), this.judge.choose(true)];
    if (offsetMs === null) return false;
    const ttlSeconds = Math.round((2 * PERIOD_MS - ((this.host.nowMs() + offsetMs) % PERIOD_MS)) / 1000);
    const grant = await this.client.ask(METHODS.leaseGrant, { id, ttlSeconds }, CALL);
    if ('type' in grant) return grant.type === 'refused' || this.read(term, false);
    this.offsetMs = offsetMs;
    // Each election would prolong the leases of earlier terms.
    for (const past of new Set([this.term, term - 2, term - 1]))
      if (past >= FIRST_TERM && past < term) void this.revoke(past);
    return this.read(term, false);
  }

  private idOf(term: number): bigint {
    return clockLeaseOf(term, this.settings.access.prefix);
  }

  private revoke(term: number): Promise<unknown> {
    return this.client.ask(METHODS.leaseRevoke, { id: this.idOf(term) }, CALL);
  }
}
