/** One transaction that must not happen twice, in the form in which it is sent: behind the barrier, and with a receipt if there is room. */
import {
  type KeyValue,
  MOD_REVISION,
  type SentCompare,
  type SentTransaction,
  type TransactionAnswer,
} from '../../../contracts/etcd/messages.js';
import type { CallFailure } from '../client/call-failure.js';
import { wrapForQuota } from './transaction-limits.js';

export interface GuardedRequest {
  /** Its own branch `failure` must only read, and each range must come after the changes of its keys. */
  readonly transaction: SentTransaction;
  readonly timeoutMs: number;
  /** Whether the caller cannot make it smaller, so that it had better lose its receipt than be refused for its size. */
  readonly isIndivisible: boolean;
  /** Whether it must fail with `NO_BARRIER` rather than go without one, because it deletes keys that it does not compare. */
  readonly needsBarrier?: boolean;
  /** See `CallRequest`. */
  readonly isLarge?: boolean;
  readonly done: (answer: TransactionAnswer) => void;
  readonly failed: (failure: CallFailure) => void;
}

/** `modRevision` is that of the key before the call; 0 if the key does not exist yet. */
export type Receipt = Pick<KeyValue, 'key' | 'lease' | 'modRevision' | 'value'>;

export interface Loss {
  readonly text: string;
  readonly sinceMs: number;
  /** What etcd has answered to one copy of the call, if anything. It holds unless another copy has left the receipt. */
  readonly refusal?: CallFailure | undefined;
}

export class GuardedCall {
  /** Why its answer will not come, and since when that is known; null while it may come. */
  loss: Loss | null = null;
  /** Whether its receipt was found, and its answer is being read from the history. */
  isRecovering = false;
  private isWrapped = false;

  constructor(
    readonly request: GuardedRequest,
    readonly sentMs: number,
    /** The condition on the barrier. A call that has to go without has no receipt either. */
    public barrier: SentCompare | null,
    public receipt: Receipt | null,
  ) {}

  /**
   * What the call does together with its receipt. A call that loses a race leaves a receipt too. Otherwise a late copy could still win, once
   * a key that it expects to be missing has been deleted again.
   */
  get work(): SentTransaction {
    const { transaction } = this.request;
    return this.isNested ? { success: [{ transaction }] } : transaction;
  }

  toTransaction(): SentTransaction {
    const { barrier, receipt } = this;
    let { transaction } = this.request;
    if (barrier !== null && receipt !== null) {
      const { key, lease, modRevision, value } = receipt;
      transaction = {
        compare: [barrier, { target: MOD_REVISION, key, modRevision }],
        success: [{ put: { key, value, lease } }, ...(this.work.success ?? [])],
        failure: [{ range: { key } }],
      };
    } else if (barrier !== null) {
      const { compare = [], success = [] } = transaction;
      // The shared barrier then stands in for the receipt, and stops a second copy.
      const raised = this.request.needsBarrier ? [{ put: { key: barrier.key ?? '' } }] : [];
      transaction = { ...transaction, compare: [barrier, ...compare], success: [...success, ...raised] };
    }
    const wrapper = wrapForQuota(transaction);
    this.isWrapped = wrapper !== null;
    return wrapper ?? transaction;
  }

  /** The answer to the caller's own transaction; null if the barrier or an earlier copy has stopped it. */
  answerIn(outer: TransactionAnswer): TransactionAnswer | null {
    const answer = this.isWrapped ? innerOf(outer) : outer;
    if (this.receipt === null)
      return answer.succeeded || this.request.transaction.compare?.length ? answer : null;
    return answer.succeeded ? this.answerAfter({ ...answer, answers: answer.answers.slice(1) }) : null;
  }

  /** The answer to the caller's own transaction, from that to `work`. */
  answerAfter(answer: TransactionAnswer): TransactionAnswer {
    return this.isNested ? innerOf(answer) : answer;
  }

  /** Its receipt, if that is among these keys. */
  receiptAmong(keyValues: readonly KeyValue[]): KeyValue | undefined {
    return keyValues.find(({ key, value }) => key === this.receipt?.key && value === this.receipt.value);
  }

  /** Leaves out the receipt, or else the barrier. Returns false if both are left out already. */
  shrink(): boolean {
    if (this.barrier === null) return false;
    if (this.receipt === null) this.barrier = null;
    this.receipt = null;
    return true;
  }

  private get isNested(): boolean {
    return (this.request.transaction.compare?.length ?? 0) > 0;
  }
}

function innerOf(outer: TransactionAnswer): TransactionAnswer {
  const inner = outer.answers[0]?.transaction;
  return inner ? { ...inner, header: outer.header } : outer;
}
