/**
 * One request on the queue of one lock. It reads the front of the queue, and changes it on the condition that the claims
 * it rests on are unchanged; otherwise it starts again.
 *
 * Leases are never kept alive, because etcd's leader does that alone, even when it is already deposed. A renewal moves the
 * claim to a new lease instead, which a majority decides.
 */
import { LOCK_WAITERS_MAX } from '../../../base/resp/lock-limits.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import {
  BY_CREATION,
  CREATE_REVISION,
  LESS,
  MOD_REVISION,
  type SentCompare,
  type SentOperation,
  type SentTransaction,
  type TransactionAnswer,
} from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { FREE, type Lease, type Lock } from '../../store/locks/lock.js';
import { LOCK_LOST, TOO_MANY_LOCKS, TOO_MANY_WAITERS } from '../../store/locks/rules.js';
import { type Claim, claimIn, encodeClaim, encodeToken, type StoredClaim, unchanged } from './claim.js';
import { type CallParts, LockCalls } from './lock-calls.js';
import type { LockNames } from './lock-names.js';
import type { LockTokens } from './lock-tokens.js';

/** Holders and waiters of all locks. Requests that arrive together may exceed it a little. */
const CLAIMS_MAX = 8192;
/** The holder and its successor. */
const FRONT = 2;
const WHOLE = 0;

export interface QueueParts extends CallParts {
  readonly names: LockNames;
  readonly tokens: LockTokens;
}

/** What a client asks for. */
export type Asked = Pick<Lease, 'stamp' | 'ttlMs' | 'value'>;

/** A queue at one revision. */
interface View {
  readonly revision: number;
  /** The first ones, in their order. */
  readonly claims: readonly StoredClaim[];
  readonly count: number;
  readonly own: StoredClaim | undefined;
  readonly sameFloor: SentCompare;
}

interface Step {
  readonly compare: readonly SentCompare[];
  readonly success: readonly SentOperation[];
}

export class LockQueue {
  private readonly calls: LockCalls;

  /** `owner` is empty for a request without one. */
  constructor(
    private readonly parts: QueueParts,
    private readonly name: BinaryString,
    private readonly owner: BinaryString = '',
  ) {
    this.calls = new LockCalls(parts);
  }

  async acquire(asked: Asked, mayQueue: boolean): Promise<Reply> {
    const counted = { range: { ...this.parts.names.allClaims, countOnly: true } };
    const answer = await this.calls.repeatable({ success: [counted, ...this.reads(FRONT)] });
    const hasRoom = (answer.answers[0]?.range?.count ?? 0) < CLAIMS_MAX;
    return this.claim(await this.settled(this.viewIn(answer)), asked, ({ count, own }) => {
      if (!mayQueue && count > 0 && !own?.token) return null;
      if (own !== undefined) return undefined;
      if (count > LOCK_WAITERS_MAX) return TOO_MANY_WAITERS;
      return hasRoom ? undefined : TOO_MANY_LOCKS;
    });
  }

  async renew(stamp: string): Promise<Reply> {
    const asked = { stamp, ttlMs: 0, value: '' };
    return this.claim(await this.settle(), asked, ({ own }) => (own?.token ? undefined : LOCK_LOST));
  }

  async release(): Promise<number> {
    return (await this.remove(({ own }) => own)) === undefined ? 0 : 1;
  }

  /** With a token, only its holder. */
  async break(token: number | null): Promise<number | null> {
    const removed = await this.remove(({ claims: [holder] }) =>
      token === null || holder?.token === token ? holder : undefined,
    );
    return removed?.token ?? null;
  }

  async read(): Promise<Lock> {
    const { claims } = await this.settle(WHOLE);
    return lockOf(claims);
  }

  /** Reads the queue, and grants the lock if etcd has ended the lease of its holder. */
  async settle(limit = FRONT): Promise<View> {
    return this.settled(this.viewIn(await this.calls.repeatable({ success: this.reads(limit) })), limit);
  }

  private async settled(view: View, limit = FRONT): Promise<View> {
    const [first] = view.claims;
    if (first === undefined || first.token !== 0) return view;
    const answer = await this.calls.repeatable(this.transactionOf(this.grant(first, view), limit));
    if (!answer.succeeded) this.calls.checkTime();
    return this.settled(this.viewIn(answer), limit);
  }

  /** Stores the claim of the owner with a new lease, unless `objection` has a reply. */
  private async claim(
    first: View,
    asked: Asked,
    objection: (view: View) => Reply | undefined,
  ): Promise<Reply> {
    const { calls } = this;
    for (let view = first; ; calls.checkTime()) {
      invariant(view.claims[0]?.token !== 0, 'a lock is granted before a claim on it is judged');
      const reply = objection(view);
      if (reply !== undefined) return reply;
      const { own } = view;
      const ttlMs = Math.max(asked.ttlMs, own?.lease.ttlMs ?? 0);
      // It begins after the lease that it replaces was read, so a delayed repeat cannot shorten a later promise.
      const id = await calls.grantLease(ttlMs);
      const value = own?.lease.value ?? asked.value;
      const writtenMs = Math.floor(this.parts.host.wallMs());
      const lease = { owner: this.owner, value, ttlMs, stamp: asked.stamp, leftMs: ttlMs, writtenMs };
      const answer = await calls.once(this.transactionOf(this.store(view, lease, id)));
      if (answer?.succeeded) {
        if (own !== undefined) calls.dropLease(own.stored.lease);
        return this.tokenAfter(this.viewIn(answer));
      }
      calls.dropLease(id);
      view = await this.after(answer);
    }
  }

  private async tokenAfter(view: View): Promise<number | null> {
    const { own } = await this.settled(view).catch((thrown) => this.calls.failAfterWrite(thrown));
    // Another claim of the same owner would not have the lease of this call.
    return (own?.stored.createRevision === view.own?.stored.createRevision && own?.token) || null;
  }

  private store(view: View, lease: Lease, id: bigint): Step {
    const { count, own, revision } = view;
    invariant(own === undefined || lease.ttlMs >= own.lease.ttlMs, 'a renewal never shortens a lease');
    if (own !== undefined) return { compare: unchanged(own), success: this.puts({ ...own, lease }, id) };
    const claims = this.parts.names.claimsOf(this.name);
    // A token can be chosen only once the claim is first: until then, others may take and release the lock unnoticed.
    const success = this.puts({ token: 0, lease }, id);
    if (count === 0) return { compare: [{ target: MOD_REVISION, ...claims, modRevision: 0 }], success };
    // Each newcomer takes a revision. So this keeps the limit, and those who join together rarely conflict.
    const createRevision = revision + 1 + LOCK_WAITERS_MAX - count;
    const hasRoom = { target: CREATE_REVISION, result: LESS, ...claims, createRevision };
    const isNew = { target: MOD_REVISION, key: this.ownKey, modRevision: 0 };
    return { compare: [isNew, hasRoom], success };
  }

  /** Deletes a claim. If it is the holder's, the same transaction grants the lock to the next. */
  private async remove(choose: (view: View) => StoredClaim | undefined): Promise<StoredClaim | undefined> {
    for (let view = await this.settle(); ; this.calls.checkTime()) {
      invariant(view.claims[0]?.token !== 0, 'a lock is granted before a claim on it is removed');
      const claim = choose(view);
      if (claim === undefined) return undefined;
      const { compare, success } = claim.token === 0 ? { compare: [], success: [] } : this.handOver(view);
      const step = {
        compare: [...unchanged(claim), ...compare],
        success: [{ deleteRange: { key: claim.stored.key } }, ...success],
      };
      const answer = await this.calls.once(this.transactionOf(step));
      if (answer?.succeeded) {
        this.calls.dropLease(claim.stored.lease);
        return claim;
      }
      view = await this.after(answer);
    }
  }

  private handOver(view: View): Step {
    const [, next] = view.claims;
    if (next !== undefined) return this.grant(next, view);
    return { compare: [], success: [{ deleteRange: { key: this.parts.names.holderOf(this.name) } }] };
  }

  /** The comparison fails if the lease of the waiter has ended meanwhile. */
  private grant(waiter: StoredClaim, { sameFloor }: View): Step {
    const { mark, token } = this.parts.tokens.next();
    return {
      compare: [...unchanged(waiter), sameFloor],
      success: [...this.puts({ ...waiter, token }, waiter.stored.lease), mark],
    };
  }

  private puts(claim: Claim, lease: bigint): SentOperation[] {
    const { names } = this.parts;
    const put = { key: names.claimOf(this.name, claim.lease.owner), value: encodeClaim(claim), lease };
    if (claim.token === 0) return [{ put }];
    return [{ put }, { put: { key: names.holderOf(this.name), value: encodeToken(claim.token), lease } }];
  }

  /** The queue after a step that did nothing. */
  private after(answer: TransactionAnswer | null): Promise<View> {
    return answer === null ? this.settle() : this.settled(this.viewIn(answer));
  }

  /** Either way, the answer ends with the queue as it is afterwards. */
  private transactionOf({ compare, success }: Step, limit = FRONT): SentTransaction {
    const reads = this.reads(limit);
    return { compare, success: [...success, ...reads], failure: reads };
  }

  private get ownKey(): string {
    return this.parts.names.claimOf(this.name, this.owner);
  }

  private reads(limit: number): SentOperation[] {
    const { names, tokens } = this.parts;
    const queue = { ...names.claimsOf(this.name), ...BY_CREATION, limit };
    return [{ range: queue }, { range: { key: this.ownKey } }, ...tokens.reads];
  }

  private viewIn({ answers, header }: TransactionAnswer): View {
    const [queue, own, ...marks] = answers.slice(-2 - this.parts.tokens.reads.length);
    return {
      revision: header?.revision ?? 0,
      claims: queue?.range?.keyValues.map(claimIn) ?? [],
      count: queue?.range?.count ?? 0,
      own: own?.range?.keyValues.map(claimIn)[0],
      sameFloor: this.parts.tokens.note(marks),
    };
  }
}

/** `claims` are in their order. */
export function lockOf(claims: readonly Claim[]): Lock {
  const [holder] = claims;
  return holder === undefined ? FREE : { token: holder.token, leases: claims.map(({ lease }) => lease) };
}
