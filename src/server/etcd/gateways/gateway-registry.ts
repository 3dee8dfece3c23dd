/**
 * Keeps this gateway's entry in etcd, and reads those of the others. The entry has a lease, so it ends soon after its gateway, and
 * renewing it creates no revision. The list informs people, and carries the sightings of consumers and the
 * stamps of the clocks. No command fails if etcd refuses it.
 *
 * The list can show that a gateway is too old, but not that none is. A gateway may be paused, or may have no entry.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';
import { LESS, METHODS, type Method, MOD_REVISION } from '../../../contracts/etcd/messages.js';
import type { GatewayReport } from '../../../contracts/report/etcd-report.js';
import { isBelowFloor } from '../../../contracts/versions/releases.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import { type CallFailure, isPermissionDenied } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { gatewayTooOld } from '../error-replies.js';
import { GATEWAYS_NAME, type KeyNames, type NameRange, namesAfter } from '../keys/key-names.js';
import { gatewayLease } from '../keys/lease-ids.js';
import type { Neighbours } from '../parts/prefix-mark.js';
import type { ClockGuard } from './clock-guard.js';
import { decodeEntry, encodeEntry, type GatewayIdentity, listensIn, sightingsIn } from './gateway-entry.js';
import { GatewayListeners } from './gateway-listeners.js';
import { GatewaySightings, packListing } from './gateway-sightings.js';
import { PrefixOwner, type PrefixUser } from './prefix-owner.js';

/** An entry survives two renewals that fail. */
const TTL_SECONDS = 10;
const RENEWAL_MS = 3000;
const SHARING_MS = 500;
/** etcd logs each call that it denies. */
const DENIED_MS = 30_000;
const ANSWER_MS_MAX = 3000;
/** A stop does not wait long for an etcd that is down. */
const LEAVING_MS_MAX = 500;
/** A longer list counts as unknown. */
const ENTRIES_MAX = 1000;

interface Dependencies {
  readonly guard: Pick<ClockGuard, 'awaitsAnswers' | 'hasJudged' | 'peers'>;
  readonly client: Pick<EtcdClient, 'ask' | 'keepAlive' | 'revision'>;
  readonly host: Pick<Host, 'nowMs' | 'randomBytes' | 'wallMs'>;
  readonly hasEnded: ((gateway: GatewayIdentity) => boolean) | undefined;
  readonly names: KeyNames;
  readonly hasOneClock: boolean | undefined;
  readonly prefixUser: PrefixUser | undefined;
}

export class GatewayRegistry implements Neighbours {
  readonly sightings: GatewaySightings;
  readonly listeners: GatewayListeners;
  readonly owner: PrefixOwner | undefined;
  isListed = false;
  private tooOld: ErrorReply | null = null;
  private readonly range: NameRange;
  private entry: { readonly key: string; readonly value: string; readonly lease: bigint };
  private readonly own: GatewayReport;
  private listed: readonly GatewayReport[] | null = null;
  private reading: Promise<boolean | null> | null = null;
  private dueMs = Number.NEGATIVE_INFINITY;
  private isRenewing = false;
  private sharingDueMs = Number.NEGATIVE_INFINITY;
  /** The write of the sightings that is under way, and the one that waits for it. */
  private sharing: Promise<void> | null = null;
  private nextSharing: Promise<void> | null = null;
  private writtenRevision = 0;
  /** Whether the renewals have begun to keep the entry. */
  private isKept = false;
  /** Whether etcd has refused this gateway's entry, as it then may those of others. */
  private isRefused = false;
  private mayHaveLease = false;
  private hasLeft = false;

  constructor(
    private readonly dependencies: Dependencies,
    private readonly identity: GatewayIdentity,
  ) {
    const access = {
      // A read that is under way may have begun too early.
      read: () => (this.reading === null ? this.refresh() : this.reading.then(() => this.refresh())),
      write: () => this.share(),
    };
    this.sightings = new GatewaySightings({ ...access, wallMs: () => dependencies.host.wallMs() });
    const { client, host, prefixUser } = dependencies;
    this.owner = prefixUser && new PrefixOwner(client, host, prefixUser);
    const lease = gatewayLease(host);
    this.range = namesAfter(dependencies.names.withPrefix(GATEWAYS_NAME));
    this.entry = { key: this.range.key + lease.toString(16), value: encodeEntry(identity), lease };
    this.listeners = new GatewayListeners(this.entry.key, dependencies.hasOneClock === true, {
      ...access,
      isRefused: () => this.isRefused,
    });
    const own = decodeEntry(this.entry.value);
    invariant(own !== null, 'a gateway can read its own entry');
    this.own = own;
  }

  /** The gateways of the prefix, with this one, by host and port. Null if they are unknown. */
  get gateways(): readonly GatewayReport[] | null {
    return this.isRefused ? null : this.listed;
  }

  get refusal(): ErrorReply | null {
    return this.owner?.refusal ?? this.tooOld;
  }

  tick(): void {
    const { guard, host } = this.dependencies;
    if (this.isKept && this.sharing === null && host.nowMs() >= this.sharingDueMs) {
      this.sharingDueMs = host.nowMs() + SHARING_MS;
      if (
        this.sightings.isAhead ||
        this.listeners.listens !== this.listeners.written ||
        guard.peers.isStampDue
      )
        void this.share();
      if (guard.awaitsAnswers) void this.refresh();
    }
    if (this.isRenewing || this.hasLeft || host.nowMs() < this.dueMs) return;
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
    if (this.mayHaveLease) await this.call(METHODS.leaseRevoke, { id: this.entry.lease }, LEAVING_MS_MAX);
  }

  private async read(): Promise<boolean | null> {
    const { guard, hasEnded, host } = this.dependencies;
    // Commands wait for the first list, and so for the owner too.
    const listing = this.call(METHODS.range, { ...this.range, limit: ENTRIES_MAX });
    const page = (await this.owner?.check()) ?? (await listing);
    this.listed = null;
    this.listeners.others = 'type' in page && page.type === 'refused' ? page.reply : null;
    this.isListed ||= !('type' in page) || page.type === 'refused';
    if ('type' in page) {
      // Any other refusal, such as that of a wrong password, may end at once, and says nothing of the entries.
      if (isPermissionDenied(page)) {
        guard.peers.adopt([], '');
        this.tooOld = null;
      }
      // Commands wait for the first list, so it cannot be left to the next renewal.
      if (!guard.peers.isListed) this.dueMs = host.nowMs();
      return null;
    }
    const { entry } = this;
    guard.peers.adopt(page.keyValues, entry.key);
    // A key without a lease is at most the copy of an entry, and would never end.
    const others = page.keyValues.filter(({ key, lease }) => key !== entry.key && lease !== 0n);
    this.sightings.adopt(new Map(others.map(({ key, value }) => [key, sightingsIn(value)])));
    const reports = others.flatMap(({ value }) => decodeEntry(value) ?? []).sort(byAddress);
    const tooOld = reports.find((report) => isBelowFloor(report.release) && !hasEnded?.(report));
    this.tooOld = tooOld === undefined ? null : gatewayTooOld(tooOld);
    if (!page.more) this.listed = [this.own, ...reports].sort(byAddress);
    if (!page.more)
      this.listeners.others = others.flatMap(({ key, value }) => {
        const report = decodeEntry(value);
        if (report === null || hasEnded?.(report)) return [];
        return { id: key, address: `${report.host}:${report.port}`, listens: listensIn(value) };
      });
    const found = page.keyValues.find(({ key }) => key === entry.key);
    return found === undefined ? page.more : found.value === entry.value && found.lease === entry.lease;
  }

  private async renew(): Promise<void> {
    const isEntered = await this.refresh();
    // The entry would soon have to be written again, with a stamp.
    if (isEntered === false && !this.dependencies.guard.hasJudged) this.dueMs = 0;
    if (isEntered === null || this.dueMs === 0 || this.owner?.refusal) return;
    this.isKept = true;
    if (this.mayHaveLease) this.dependencies.client.keepAlive(this.entry.lease);
    this.isRefused = !isEntered && (await this.enter())?.type === 'refused';
  }

  private async enter(): Promise<CallFailure | null> {
    this.mayHaveLease = true;
    const grant = await this.call(METHODS.leaseGrant, { id: this.entry.lease, ttlSeconds: TTL_SECONDS });
    if ('type' in grant && !(grant.type === 'notDone' && grant.reason === 'leaseExists')) return grant;
    return this.put();
  }

  /** Where etcd refuses the entry, only the renewals try again. */
  private share(): Promise<void> {
    if (this.sharing !== null) {
      this.nextSharing ??= this.sharing.then(() => {
        this.nextSharing = null;
        return this.share();
      });
      return this.nextSharing;
    }
    if (this.isRefused || this.hasLeft) return Promise.resolve();
    this.sharing = (this.isKept && this.mayHaveLease ? this.put() : this.enter()).then((failure) => {
      this.isRefused = failure?.type === 'refused';
      this.sharing = null;
    });
    return this.sharing;
  }

  private async put(): Promise<CallFailure | null> {
    if (this.hasLeft) return null;
    const listing = this.sightings.listing();
    const { listens } = this.listeners;
    const { client, guard } = this.dependencies;
    this.entry = {
      ...this.entry,
      value: encodeEntry(this.identity, packListing(listing), guard.peers.stamp(), listens),
    };
    // A proxy may deliver the call once more, after a later one. If the condition fails wrongly, the next renewal repairs the entry.
    const modRevision = Math.max(this.writtenRevision, client.revision) + 1;
    const compare = [{ result: LESS, target: MOD_REVISION, key: this.entry.key, modRevision }];
    const put = await this.call(METHODS.transaction, { compare, success: [{ put: this.entry }] });
    if ('type' in put) return put;
    this.writtenRevision = put.header?.revision ?? 0;
    this.sightings.written = listing;
    if (put.succeeded && listens === this.listeners.listens) this.listeners.written = listens;
    return null;
  }

  /** No call is repeated, because the next renewal begins anew. */
  private async call<Request, Answer extends object>(
    method: Method<Request, Answer>,
    request: Request,
    timeoutMs: number = ANSWER_MS_MAX,
  ): Promise<Answer | CallFailure> {
    const { client, host } = this.dependencies;
    const answer = await client.ask(method, request, { timeoutMs });
    if ('type' in answer && isPermissionDenied(answer as CallFailure)) this.dueMs = host.nowMs() + DENIED_MS;
    return answer;
  }
}

function byAddress(one: GatewayReport, other: GatewayReport): number {
  if (one.host !== other.host) return one.host < other.host ? -1 : 1;
  return one.port - other.port || one.pid - other.pid;
}
