/**
 * Keeps this gateway's entry in etcd, and reads those of the others. The entry has a lease, so it ends soon after its gateway, and
 * renewing it creates no revision. The list only informs people and `upgrade`: no command depends on it or waits for it.
 */

import { METHODS, type Method } from '../../../contracts/etcd/messages.js';
import type { GatewayReport } from '../../../contracts/report/etcd-report.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import { type CallFailure, isPermissionDenied } from '../client/call-failure.js';
import type { EtcdClient, OpenStream } from '../client/etcd-client.js';
import { type KeyNames, type NameRange, namesAfter } from '../keys/key-names.js';
import { gatewayLease } from '../keys/lease-ids.js';
import type { PrefixLayout } from '../parts/prefix-layout.js';
import { resultOf } from '../reads/range-pages.js';
import { decodeEntry, encodeEntry, GATEWAYS_NAME, type GatewayIdentity } from './gateway-entry.js';

/** An entry survives two renewals that fail. */
const TTL_SECONDS = 10;
const RENEWAL_MS = 3000;
/** etcd logs each call that it denies. */
const DENIED_MS = 30_000;
const ANSWER_MS_MAX = 3000;
/** A stop does not wait long for an etcd that is down. */
const LEAVING_MS_MAX = 500;
/** A longer list counts as unknown. */
const ENTRIES_MAX = 1000;

interface Dependencies {
  readonly client: Pick<EtcdClient, 'call' | 'stream'>;
  readonly host: Pick<Host, 'nowMs' | 'randomBytes'>;
  readonly layout: Pick<PrefixLayout, 'collections' | 'isUsed'>;
  readonly names: KeyNames;
}

export class GatewayRegistry {
  private readonly range: NameRange;
  private readonly entry: { readonly key: string; readonly value: string; readonly lease: bigint };
  private readonly own: GatewayReport;
  private listed: readonly GatewayReport[] | null = null;
  private reading: Promise<boolean | null> | null = null;
  private renewal: OpenStream | null = null;
  private dueMs = Number.NEGATIVE_INFINITY;
  private isRenewing = false;
  /** Whether etcd has refused this gateway's entry, as it then may those of others. */
  private isRefused = false;
  private mayHaveLease = false;
  private hasLeft = false;

  constructor(
    private readonly dependencies: Dependencies,
    identity: GatewayIdentity,
  ) {
    const lease = gatewayLease(dependencies.host);
    this.range = namesAfter(dependencies.names.withPrefix(GATEWAYS_NAME));
    this.entry = { key: this.range.key + lease.toString(16), value: encodeEntry(identity), lease };
    const own = decodeEntry(this.entry.value);
    invariant(own !== null, 'a gateway can read its own entry');
    this.own = own;
  }

  /** The gateways of the prefix, with this one, by host and port. Null if they are unknown. */
  get gateways(): readonly GatewayReport[] | null {
    return this.isRefused ? null : this.listed;
  }

  tick(): void {
    const { host, layout } = this.dependencies;
    if (this.isRenewing || this.hasLeft || host.nowMs() < this.dueMs || layout.collections === 'unknown')
      return;
    this.isRenewing = true;
    this.dueMs = host.nowMs() + RENEWAL_MS;
    void this.renew().then(() => {
      this.isRenewing = false;
    });
  }

  /** Reads the list again. Resolves to whether it has this gateway's entry, or to null if etcd does not answer. */
  refresh(): Promise<boolean | null> {
    this.reading ??= this.read().finally(() => {
      this.reading = null;
    });
    return this.reading;
  }

  /** Removes the entry for good. A put that is still on its way fails without the lease. */
  async leave(): Promise<void> {
    this.hasLeft = true;
    if (this.mayHaveLease) await this.revoke(LEAVING_MS_MAX);
  }

  private async read(): Promise<boolean | null> {
    const page = await this.call(METHODS.range, { ...this.range, limit: ENTRIES_MAX });
    this.listed = null;
    if ('type' in page) return null;
    const { entry } = this;
    // A key without a lease is at most the copy of an entry, and would never end.
    const others = page.keyValues.filter(({ key, lease }) => key !== entry.key && lease !== 0n);
    if (!page.more)
      this.listed = [this.own, ...others.flatMap(({ value }) => decodeEntry(value) ?? [])].sort(byAddress);
    const found = page.keyValues.find(({ key }) => key === entry.key);
    return found === undefined ? page.more : found.value === entry.value && found.lease === entry.lease;
  }

  private async renew(): Promise<void> {
    const isListed = await this.refresh();
    if (isListed === null) return;
    const isUsed = await resultOf(() => this.dependencies.layout.isUsed());
    if (isUsed === false) {
      // To a gateway of 0.9.0, any key would make the prefix look used.
      if (isListed) await this.revoke(ANSWER_MS_MAX);
      return;
    }
    if (this.mayHaveLease) this.keepAlive();
    this.isRefused = !isListed && (await this.enter())?.type === 'refused';
  }

  /** The stream stays open until the answer, because etcd's gRPC proxy drops the request of one that has ended. */
  private keepAlive(): void {
    const end = (): void => this.renewal?.cancel();
    end();
    this.renewal = this.dependencies.client.stream(
      METHODS.leaseKeepAlive,
      { id: this.entry.lease },
      end,
      end,
    );
  }

  private async enter(): Promise<CallFailure | null> {
    this.mayHaveLease = true;
    const grant = await this.call(METHODS.leaseGrant, { id: this.entry.lease, ttlSeconds: TTL_SECONDS });
    if ('type' in grant && !(grant.type === 'notDone' && grant.reason === 'leaseExists')) return grant;
    if (this.hasLeft) return null;
    const put = await this.call(METHODS.put, this.entry);
    return 'type' in put ? put : null;
  }

  private revoke(timeoutMs: number): Promise<unknown> {
    return this.call(METHODS.leaseRevoke, { id: this.entry.lease }, timeoutMs);
  }

  /** No call is repeated, because the next renewal begins anew. */
  private call<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    timeoutMs: number = ANSWER_MS_MAX,
  ): Promise<Answer | CallFailure> {
    const { client, host } = this.dependencies;
    return new Promise((resolve) =>
      client.call(method, request, { timeoutMs }, resolve, (failure) => {
        if (isPermissionDenied(failure)) this.dueMs = host.nowMs() + DENIED_MS;
        resolve(failure);
      }),
    );
  }
}

function byAddress(one: GatewayReport, other: GatewayReport): number {
  if (one.host !== other.host) return one.host < other.host ? -1 : 1;
  return one.port - other.port || one.pid - other.pid;
}
