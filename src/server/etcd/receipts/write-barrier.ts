/**
 * The barrier of this gateway: one key in etcd, whose value every guarded call compares. Once it has a new value, no
 * earlier call can take effect any more, even if it is still on its way, for example inside a member that is paused.
 * The receipts beside it are then final. Raising the barrier is safe at any time, and concerns no other gateway.
 *
 * The barrier and the receipts share a lease, so they end together, and a gateway that is killed leaves nothing behind.
 * A restored etcd has the receipts of exactly those calls whose writes it has.
 *
 * An etcd user may have rights only to single names under the prefix. Its gateway
 * has no receipts, and shares the barrier `write-barrier` with the others of that kind. That keeps a late call from
 * undoing a later write, but does not show what has become of the call. A user who may not write that key either has no
 * barrier.
 */
import {
  CREATE_REVISION,
  type KeyValue,
  LEASE,
  LESS,
  METHODS,
  type Method,
  MOD_REVISION,
  type SentCompare,
  VALUE,
} from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { CallFailure } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { type KeyNames, namesAfter, RECEIPTS_NAME } from '../keys/key-names.js';
import { gatewayLease } from '../keys/lease-ids.js';

const TTL_SECONDS = 600;
/** The lease survives several renewals that fail. */
const RENEWAL_MS = 120_000;
/** A stop does not wait long for an etcd that is down. */
const LEAVING_MS_MAX = 500;
/** etcd compares values as texts. */
const VALUE_DIGITS = 12;

/** The barrier with one of its values. */
export interface Barrier {
  /** The beginning of its name, and of those of its receipts. */
  readonly folder: string;
  readonly key: string;
  readonly value: string;
  readonly lease: bigint;
  readonly createRevision: number;
}

/** What the earlier calls have left; null if that has gone with the lease. */
export type Receipts = readonly KeyValue[] | null;

export class WriteBarrier {
  /** Null until it is created, and once etcd has lost it. */
  current: Barrier | null = null;
  isShared = false;
  /** When the last step of its creation has succeeded. */
  progressMs = Number.NEGATIVE_INFINITY;
  /** The revision at which each receipt of the current barrier was last written. */
  readonly revisions = new Map<string, number>();
  /** Each attempt has a higher value than all before it. One that got no answer may still arrive, and a proxy may repeat any. */
  private attempts = 0;
  private renewedMs = 0;

  constructor(
    private readonly client: Pick<EtcdClient, 'ask' | 'keepAlive' | 'revision'>,
    private readonly names: KeyNames,
    private readonly host: Pick<Host, 'nowMs' | 'randomBytes'>,
    /** That of writes. With less, a slow etcd would never confirm the barrier, and get no writes at all. */
    private readonly timeoutMs: number,
  ) {}

  /** The condition for a call that is sent now; null if there is no barrier. */
  get condition(): SentCompare | null {
    const { client, current, sharedKey: key } = this;
    if (this.isShared) return { result: LESS, target: MOD_REVISION, key, modRevision: client.revision + 1 };
    return current && { target: VALUE, key: current.key, value: current.value };
  }

  share(): void {
    this.isShared = true;
    this.current = null;
  }

  /** Call it regularly. */
  tick(): void {
    if (this.current === null || this.host.nowMs() - this.renewedMs < RENEWAL_MS) return;
    this.renewedMs = this.host.nowMs();
    this.client.keepAlive(this.current.lease);
  }

  /** Resolves to null, or to why it has failed. */
  async create(): Promise<CallFailure | null> {
    const lease = gatewayLease(this.host);
    const grant = await this.call(METHODS.leaseGrant, { id: lease, ttlSeconds: TTL_SECONDS });
    // The id is random, so only a copy of this call can have taken it.
    if ('type' in grant && !(grant.type === 'notDone' && grant.reason === 'leaseExists')) return grant;
    this.renewedMs = this.host.nowMs();
    const folder = this.names.withPrefix(`${RECEIPTS_NAME}${lease.toString(16)}/`);
    const put = { key: `${folder}barrier`, value: this.newValue(), lease };
    // After a failure, another grant is no progress.
    if (this.attempts === 1) this.progressMs = this.host.nowMs();
    const { key } = put;
    const answer = await this.call(METHODS.transaction, {
      compare: [{ target: CREATE_REVISION, key, createRevision: 0 }],
      success: [{ put }],
      failure: [{ range: { key } }],
    });
    if (!('type' in answer)) {
      const createRevision =
        answer.answers[0]?.range?.keyValues[0]?.createRevision ?? answer.header?.revision;
      this.current = { ...put, folder, createRevision: createRevision ?? 0 };
      this.revisions.clear();
      this.progressMs = this.host.nowMs();
      return null;
    }
    void this.call(METHODS.leaseRevoke, { id: lease });
    return answer;
  }

  /** Stops all calls that were sent until now. */
  async raise(): Promise<{ readonly receipts: Receipts } | CallFailure> {
    const { current: barrier } = this;
    if (barrier === null) {
      const answer = await this.call(METHODS.put, { key: this.sharedKey });
      return 'type' in answer ? answer : { receipts: null };
    }
    const { folder, key, lease } = barrier;
    const value = this.newValue();
    const read = { range: namesAfter(folder) };
    const answer = await this.call(METHODS.transaction, {
      compare: [
        { target: LEASE, key, lease },
        { target: VALUE, result: LESS, key, value },
      ],
      success: [read, { put: { key, value, lease } }],
      failure: [read],
    });
    if ('type' in answer) {
      if (answer.type === 'refused' && answer.isFull) await this.drop();
      return answer;
    }
    const receipts = answer.answers[0]?.range?.keyValues ?? [];
    if (answer.succeeded || receipts.some((found) => found.key === key && found.value === value)) {
      this.current = { ...barrier, value };
      this.revisions.clear();
      for (const receipt of receipts) this.revisions.set(receipt.key, receipt.modRevision);
      return { receipts };
    }
    const isUndone = await this.hasNeverExisted(barrier, answer.header?.revision ?? 0);
    if (typeof isUndone !== 'boolean') return isUndone;
    this.current = null;
    return { receipts: isUndone ? [] : null };
  }

  /**
   * Stops all calls on a full etcd, where the barrier cannot be raised. Otherwise a copy of one could take effect once there is room again. The next
   * barrier has another name, so a late copy of this deletion is harmless. Resolves to whether it has succeeded.
   */
  async drop(): Promise<boolean> {
    return (
      this.current === null || !('type' in (await this.call(METHODS.deleteRange, { key: this.current.key })))
    );
  }

  /** Deletes the barrier and the receipts, which also stops the calls that are still on their way. */
  async remove(): Promise<void> {
    if (this.current !== null)
      await this.call(METHODS.leaseRevoke, { id: this.current.lease }, LEAVING_MS_MAX);
  }

  private get sharedKey(): string {
    return this.names.withPrefix('write-barrier');
  }

  /** If so, etcd was restored to a time before the barrier, and has none of its calls. Otherwise the lease may have ended after any of them. */
  private async hasNeverExisted(
    { createRevision: revision, key }: Barrier,
    presentRevision: number,
  ): Promise<boolean | CallFailure> {
    if (presentRevision < revision) return true;
    const past = await this.call(METHODS.range, { key, revision });
    if (!('type' in past)) return past.keyValues.length === 0;
    return past.type === 'notDone' && past.reason === 'revision' ? false : past;
  }

  private newValue(): string {
    this.attempts += 1;
    return String(this.attempts).padStart(VALUE_DIGITS, '0');
  }

  private call<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    timeoutMs: number = this.timeoutMs,
  ): Promise<Answer | CallFailure> {
    return this.client.ask(method, request, { timeoutMs, survivesLoss: true });
  }
}
