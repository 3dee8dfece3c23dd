/** The calls of one request about locks. Each is repeated while that is harmless and the request has time left. */

import type { ErrorReply } from '../../../base/resp/reply.js';
import { METHODS, type SentTransaction, type TransactionAnswer } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { timeLeftMs } from '../../replica/contract/timeouts.js';
import { Refusal, refuse } from '../../store/refusal.js';
import type { CallFailure } from '../client/call-failure.js';
import type { CallRequest, EtcdClient } from '../client/etcd-client.js';
import { noMajority, outcomeUnknown, withObstacle, writtenByOthers } from '../error-replies.js';
import { lockLease } from '../keys/lease-ids.js';
import type { GuardedCalls } from '../receipts/guarded-calls.js';

/** A member that takes longer is given up, and the next one is asked. */
const ATTEMPT_MS_MAX = 1000;
const RETRY_MS = 20;
const MS_PER_SECOND = 1000;

export interface CallParts {
  readonly client: Pick<EtcdClient, 'ask' | 'obstacle'>;
  readonly guarded: Pick<GuardedCalls, 'prepare' | 'refusal' | 'send'>;
  readonly host: Pick<Host, 'after' | 'nowMs' | 'random' | 'wallMs'>;
  readonly neighbours: { readonly isListed: boolean; readonly refusal: ErrorReply | null };
  readonly timeoutMs: number;
}

/** Its methods reject with a `Refusal`. */
export class LockCalls {
  private readonly startedMs: number;

  constructor(private readonly parts: CallParts) {
    this.startedMs = parts.host.nowMs();
  }

  /** For a transaction that only reads, or whose effect does not matter to the reply if it happens twice. */
  async repeatable(transaction: SentTransaction): Promise<TransactionAnswer> {
    await this.checkNeighbours();
    for (;;) {
      const result = await this.parts.client.ask(METHODS.transaction, transaction, this.attempt);
      if (!('type' in result)) return result;
      await this.pauseAfter(result);
    }
  }

  /** Null if nothing was done, and the request should start again. */
  async once(transaction: SentTransaction): Promise<TransactionAnswer | null> {
    const { guarded } = this.parts;
    while (!guarded.prepare()) {
      if (guarded.refusal !== null) refuse(guarded.refusal);
      await this.pause();
    }
    const result = await new Promise<TransactionAnswer | CallFailure>((resolve) =>
      guarded.send({
        transaction,
        timeoutMs: Math.max(ATTEMPT_MS_MAX, this.leftMs),
        isIndivisible: true,
        done: resolve,
        failed: resolve,
      }),
    );
    if (!('type' in result)) return result;
    if (result.type === 'unknown') refuse(outcomeUnknown(result.text, this.waitedMs));
    if (result.type === 'refused')
      refuse(result.isFull ? outcomeUnknown('its database is full', this.waitedMs) : result.reply);
    await this.pause();
    return null;
  }

  /** A new lease that lasts at least this long. etcd counts whole seconds, and has a minimum. */
  async grantLease(ttlMs: number): Promise<bigint> {
    await this.checkNeighbours();
    for (;;) {
      const id = lockLease(this.parts.host.random());
      const ttlSeconds = Math.ceil(ttlMs / MS_PER_SECOND);
      const result = await this.parts.client.ask(METHODS.leaseGrant, { id, ttlSeconds }, this.attempt);
      // The id is random, so only a copy of this call can have taken it.
      if (!('type' in result) || (result.type === 'notDone' && result.reason === 'leaseExists')) return id;
      await this.pauseAfter(result);
    }
  }

  /** For a lease without keys. If this fails, it ends by itself. */
  dropLease(id: bigint): void {
    const { client, timeoutMs } = this.parts;
    void client.ask(METHODS.leaseRevoke, { id }, { timeoutMs, survivesLoss: true });
  }

  /** Call it after losing a race, before trying again. */
  checkTime(): void {
    if (this.leftMs <= 0) refuse(writtenByOthers());
  }

  /** A request that has changed something must not report that nothing was done. */
  failAfterWrite(thrown: unknown): never {
    if (!(thrown instanceof Refusal)) throw thrown;
    return refuse(outcomeUnknown(`${thrown.reply.code} before the lock was granted`, this.waitedMs));
  }

  private get leftMs(): number {
    return timeLeftMs(this.parts.host, this.startedMs, this.parts.timeoutMs);
  }

  private get waitedMs(): number {
    return this.parts.host.nowMs() - this.startedMs;
  }

  private get attempt(): CallRequest {
    return { timeoutMs: Math.min(this.parts.timeoutMs, ATTEMPT_MS_MAX), survivesLoss: true };
  }

  private async checkNeighbours(): Promise<void> {
    const { neighbours } = this.parts;
    while (!neighbours.isListed) await this.pause();
    if (neighbours.refusal !== null) refuse(neighbours.refusal);
  }

  private pauseAfter(failure: CallFailure): Promise<void> {
    return failure.type === 'refused' ? refuse(failure.reply) : this.pause();
  }

  private async pause(): Promise<void> {
    if (this.leftMs <= 0) refuse(withObstacle(noMajority(this.waitedMs), this.parts.client.obstacle));
    await new Promise<void>((resolve) => this.parts.host.after(RETRY_MS, resolve));
  }
}
