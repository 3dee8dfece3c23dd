/**
 * Sends the transactions that must not happen twice, and finds out what became of those whose answer does not come.
 *
 * Each writes a _receipt_: its number, under a key of this gateway that no other open call uses. After a loss, nothing is sent until the barrier
 * is raised. A call whose receipt is there then gets its real answer, and any other has done nothing and never will.
 *
 * A proxy may deliver a call more than once, in any order. Each call requires its receipt's key to be unchanged, so only one copy has an effect.
 *
 * A receipt is one more put in the same transaction, so it costs no call. These calls go without one. Their outcome is
 * unknown if they are lost, and they can take effect twice behind a proxy that repeats calls:
 *
 * - a single command that leaves no room within etcd's --max-txn-ops or --max-request-bytes;
 * - all calls while etcd is full;
 * - all calls of a user who may not write `~receipts/`.
 *
 * Even then no late copy deletes a newer key, because a write compares each key that it deletes (`trial.ts`).
 */
import { ErrorReply } from '../../../base/resp/reply.js';
import { type KeyValue, METHODS, type TransactionAnswer } from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import {
  type CallFailure,
  FULL,
  isMomentary,
  isPermissionDenied,
  isTooLong,
  refusal,
  TOO_LARGE,
} from '../client/call-failure.js';
import { writesKeys } from '../client/call-kinds.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { noMajority, REVISION_GONE } from '../error-replies.js';
import type { KeyNames } from '../keys/key-names.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';
import { GuardedCall, type GuardedRequest, type Receipt } from './guarded-call.js';
import { recoverAnswer } from './recover-answer.js';
import { type Barrier, type Receipts, WriteBarrier } from './write-barrier.js';

const RETRY_MS = 20;
/** An etcd that is full refuses barriers and receipts, but must still get the deletions that make room. Calls go without them for this long. */
const FULL_MS = 1000;
/** A user that was denied the barrier may be granted it later. */
const DENIED_MS = 300_000;
const STOPPED: CallFailure = { type: 'notDone', reason: 'barrier' };
export const NO_BARRIER: CallFailure = { ...STOPPED };

interface Dependencies {
  readonly client: Pick<EtcdClient, 'ask' | 'call' | 'keepAlive' | 'revision'>;
  readonly pages: Pick<RangePages, 'call' | 'readAll'>;
  readonly names: KeyNames;
  readonly host: Pick<Host, 'after' | 'log' | 'nowMs' | 'randomBytes' | 'timeouts'>;
  readonly timeoutMs: number;
  /** Called when calls may be sent again, or `refusal` has been set. */
  readonly wake: () => void;
}

export class GuardedCalls {
  /** Why etcd has just refused the barrier. Writes would get the same error. */
  refusal: ErrorReply | null = null;
  private readonly barrier: WriteBarrier;
  private readonly open = new Set<GuardedCall>();
  /** Whether a call may be lost, or the barrier may not have the value that calls compare. */
  private isDue = false;
  private isWriting = false;
  private unguardedUntilMs = Number.NEGATIVE_INFINITY;
  private deniedMs = 0;
  private sent = 0;

  constructor(private readonly dependencies: Dependencies) {
    const { client, host, names, timeoutMs } = dependencies;
    this.barrier = new WriteBarrier(client, names, host, timeoutMs);
  }

  /** Writes that had to wait for the creation of the barrier count their time from here. */
  get progressMs(): number {
    return this.barrier.progressMs;
  }

  /** Returns whether no lost call can take effect any more. Otherwise it sees to that, and `wake` is called later. */
  stopLostCalls(): boolean {
    if (this.isDue && !this.isWriting && this.isGuarding && this.barrier.condition !== null)
      void this.write(() => this.raise());
    return !this.isWriting;
  }

  /** Returns whether a call may be sent now. Otherwise it sees to that, and `wake` is called later. */
  prepare(): boolean {
    if (!this.stopLostCalls()) return false;
    const { barrier, dependencies, open } = this;
    if (barrier.isShared && open.size === 0 && dependencies.host.nowMs() - this.deniedMs >= DENIED_MS) {
      barrier.isShared = false;
      this.unguardedUntilMs = Number.NEGATIVE_INFINITY;
    }
    if (barrier.condition !== null || !this.isGuarding) return true;
    // The receipts of all open calls belong to one barrier.
    if (open.size === 0) void this.write(() => barrier.create());
    return false;
  }

  /** Call it in the turn in which `prepare` has allowed it. The outcome is unknown only if etcd cannot tell it in time. */
  send(request: GuardedRequest): void {
    invariant(!this.isWriting, 'a write overtakes the barrier');
    const isGuarded =
      this.isGuarding && !this.isDue && writesKeys(METHODS.transaction.path, request.transaction);
    const { condition = null, current = null } = isGuarded ? this.barrier : {};
    const call = new GuardedCall(
      request,
      this.dependencies.host.nowMs(),
      condition,
      current && this.newReceipt(current),
    );
    this.open.add(call);
    this.transmit(call);
  }

  /** Call it regularly. */
  tick(): void {
    const { host, timeoutMs } = this.dependencies;
    this.barrier.tick();
    for (const call of this.open) {
      const { loss, request, sentMs } = call;
      // A flush may take much longer than other writes, but asking for its fate does not.
      if (loss === null) continue;
      if (!hasTimedOut(host, sentMs, request.timeoutMs) && !hasTimedOut(host, loss.sinceMs, timeoutMs))
        continue;
      if (loss.refusal === undefined) this.end(call, { type: 'unknown', text: loss.text });
      // etcd's own refusal stands. But the call is not tried again, in case there was another copy.
      else if (loss.refusal.type === 'refused') this.end(call, loss.refusal);
      else this.end(call, refusal(noMajority(host.nowMs() - sentMs)));
    }
  }

  /** Removes the keys of this gateway from etcd. */
  leave(): Promise<void> {
    return this.barrier.remove();
  }

  private get isGuarding(): boolean {
    return this.dependencies.host.nowMs() >= this.unguardedUntilMs;
  }

  private newReceipt({ folder, lease }: Barrier): Receipt {
    const used = new Set([...this.open].map(({ receipt }) => receipt?.key));
    let number = 0;
    while (used.has(folder + number)) number += 1;
    this.sent += 1;
    const key = folder + number;
    return { key, value: String(this.sent), lease, modRevision: this.barrier.revisions.get(key) ?? 0 };
  }

  private transmit(call: GuardedCall): void {
    if (call.request.needsBarrier && call.barrier === null) {
      this.end(call, NO_BARRIER);
      return;
    }
    const transaction = call.toTransaction();
    const { isLarge = false, timeoutMs } = call.request;
    const options = { timeoutMs, isLarge, survivesLoss: call.receipt !== null };
    this.dependencies.client.call(
      METHODS.transaction,
      transaction,
      options,
      (answer) => this.open.has(call) && this.answered(call, answer),
      (failure) => this.open.has(call) && this.failed(call, failure),
    );
  }

  private answered(call: GuardedCall, outer: TransactionAnswer): void {
    const answer = call.answerIn(outer);
    const earlier = answer === null && call.receiptAmong(outer.answers[0]?.range?.keyValues ?? []);
    if (earlier) {
      if (!call.isRecovering) void this.recover(call, earlier);
      return;
    }
    if (answer !== null && call.receipt !== null)
      this.barrier.revisions.set(call.receipt.key, outer.header?.revision ?? 0);
    // Without a receipt, the answer does not show which comparison has failed.
    const mayBeStopped = answer === null || (call.receipt === null && !answer.succeeded);
    if (mayBeStopped && call.barrier !== null && !this.barrier.isShared) this.demandBarrier();
    // A receipt that was found shows that the call was done, whatever has stopped this copy.
    if (answer !== null || !call.isRecovering) this.end(call, answer ?? STOPPED);
  }

  private failed(call: GuardedCall, failure: CallFailure): void {
    if (failure.type === 'unknown') {
      call.loss = { text: failure.text, sinceMs: this.dependencies.host.nowMs() };
      if (!writesKeys(METHODS.transaction.path, call.request.transaction)) this.end(call, STOPPED);
      else if (!call.isRecovering) {
        this.demandBarrier();
        if (call.receipt === null) this.end(call, failure);
      }
    } else if (isMomentary(failure) && call.receipt !== null) {
      if (call.isRecovering) return;
      call.loss = { text: 'etcd has refused it', sinceMs: this.dependencies.host.nowMs(), refusal: failure };
      this.demandBarrier();
    } else if (failure.type === 'refused' && failure.isFull && call.receipt !== null)
      void this.repeatUnguarded(call);
    else if (isAboutSize(failure) && call.request.isIndivisible && call.shrink()) this.transmit(call);
    else {
      // The user may have lost its right to the barrier, which raising it shows.
      if (isPermissionDenied(failure) && call.barrier !== null) this.demandBarrier();
      this.end(call, failure);
    }
  }

  private demandBarrier(): void {
    // A barrier that is being written will do: it comes after all open calls, and is due again if it fails.
    if (this.isWriting) return;
    this.isDue = true;
    this.stopLostCalls();
  }

  private async write(attempt: () => Promise<CallFailure | null>): Promise<void> {
    const { host, wake } = this.dependencies;
    this.isWriting = true;
    const failure = await attempt();
    const isDenied = failure !== null && isPermissionDenied(failure);
    if (isDenied && this.barrier.isShared) this.unguardedUntilMs = Number.POSITIVE_INFINITY;
    else if (isDenied) {
      host.log.warn(
        {},
        'the etcd user may not write the keys ~receipts/, so the outcome of a lost write stays unknown, and a proxy must not repeat calls',
      );
      this.barrier.share();
      this.deniedMs = host.nowMs();
    }
    this.isDue = failure !== null && this.barrier.condition !== null;
    if (failure?.type === 'refused' && failure.isFull) this.unguardedUntilMs = host.nowMs() + FULL_MS;
    else if (failure !== null && !isDenied) {
      this.refusal = failure.type === 'refused' ? failure.reply : null;
      if (this.refusal !== null) wake();
      await new Promise<void>((resolve) => host.after(RETRY_MS, resolve));
      this.refusal = null;
    }
    this.isWriting = false;
    if (this.open.size > 0) this.stopLostCalls();
    wake();
  }

  private async raise(): Promise<CallFailure | null> {
    const result = await this.barrier.raise();
    if ('type' in result) {
      // These would get the same error.
      if (result.type === 'refused')
        for (const call of this.open)
          if (call.loss?.refusal !== undefined) this.end(call, result.isFull ? call.loss.refusal : result);
      return result;
    }
    for (const call of this.open) if (call.receipt !== null) this.judge(call, result.receipts);
    return null;
  }

  private judge(call: GuardedCall, receipts: Receipts): void {
    const receipt = call.receiptAmong(receipts ?? []);
    // Only a restore takes back a call that is known to be done.
    if (call.isRecovering && (receipt !== undefined || receipts === null)) return;
    if (receipt !== undefined) void this.recover(call, receipt);
    else if (call.loss?.refusal !== undefined) this.end(call, call.loss.refusal);
    else if (receipts === null) this.end(call, { type: 'unknown', text: 'the record of it has expired' });
    else this.end(call, { type: 'notDone', reason: 'barrier', lossText: call.loss?.text });
  }

  private async recover(call: GuardedCall, { key, modRevision }: KeyValue): Promise<void> {
    const { pages } = this.dependencies;
    call.isRecovering = true;
    call.loss &&= { ...call.loss, refusal: undefined };
    this.barrier.revisions.set(key, modRevision);
    const answer = await resultOf(() => recoverAnswer(pages, call.work, modRevision), 0);
    // An etcd that was restored meanwhile has other changes at the same revisions, but has lost the receipt too.
    const receipt = await this.readReceipt(call);
    if (receipt === undefined || receipt instanceof ErrorReply) this.judgeAgain(call);
    else if (!(answer instanceof ErrorReply)) this.end(call, call.answerAfter(answer));
    else {
      const text = answer === REVISION_GONE ? 'etcd has compacted the revision of the write' : answer.message;
      this.end(call, { type: 'unknown', text });
    }
  }

  /** Only the barrier that the call has compared can tell its fate. */
  private judgeAgain(call: GuardedCall): void {
    if (!this.open.has(call)) return;
    call.isRecovering = false;
    call.loss ??= { text: 'the record of it could not be read', sinceMs: this.dependencies.host.nowMs() };
    if (call.receipt?.lease === this.barrier.current?.lease) this.demandBarrier();
    else this.end(call, { type: 'unknown', text: call.loss.text });
  }

  /** etcd stores the write that reaches its quota, and refuses it all the same. */
  private async repeatUnguarded(call: GuardedCall): Promise<void> {
    this.unguardedUntilMs = Math.max(this.unguardedUntilMs, this.dependencies.host.nowMs() + FULL_MS);
    call.isRecovering = true;
    this.isDue = true;
    const receipt = (await this.barrier.drop()) ? await this.readReceipt(call) : FULL;
    if (!this.open.has(call)) return;
    if (receipt instanceof ErrorReply) this.end(call, { type: 'unknown', text: 'its database is full' });
    else if (receipt !== undefined) await this.recover(call, receipt);
    else {
      call.isRecovering = false;
      call.barrier = null;
      call.receipt = null;
      this.transmit(call);
    }
  }

  private readReceipt(call: GuardedCall): Promise<KeyValue | undefined | ErrorReply> {
    const read = this.dependencies.pages.call(METHODS.range, { key: call.receipt?.key ?? '' });
    return resultOf(async () => call.receiptAmong((await read).keyValues), 0);
  }

  private end(call: GuardedCall, result: TransactionAnswer | CallFailure): void {
    if (!this.open.delete(call)) return;
    if ('type' in result) call.request.failed(result);
    else call.request.done(result);
    this.dependencies.wake();
  }
}

function isAboutSize(failure: CallFailure): boolean {
  return isTooLong(failure) || (failure.type === 'refused' && failure.reply === TOO_LARGE);
}
