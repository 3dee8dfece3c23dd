/** One transaction that must not happen twice, in the form in which it is sent: behind the barrier, and with a receipt if there is room. */
import type {
  KeyValue,
  SentCompare,
  SentTransaction,
  TransactionAnswer,
} from '../../../contracts/etcd/messages.js';
import type { CallFailure } from '../client/call-failure.js';
import { wrapForQuota } from './transaction-limits.js';

export interface GuardedRequest {
  /** Its own branch `failure` must only read, and each range must come after the changes of its keys. */
  readonly transaction: SentTransaction;
  readonly timeoutMs: number;
  /** Whether the caller cannot make it smaller, so that it had better lose its receipt than be refused for its size. */
  readonly isIndivisible: boolean;
  /** See `CallRequest`. */
  readonly isLarge?: boolean;
  readonly done: (answer: TransactionAnswer) => void;
  readonly failed: (failure: CallFailure) => void;
}

export type Receipt = Pick<KeyValue, 'key' | 'lease' | 'value'>;

export class GuardedCall {
  /** Why its answer will not come, and since when that is known; null while it may come. */
  loss: { readonly text: string; readonly sinceMs: number } | null = null;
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

  /** What is added comes first, because callers look for their reads at the end of the answer. */
  toTransaction(): SentTransaction {
    const { barrier, receipt } = this;
    let { transaction } = this.request;
    if (barrier !== null) {
      const { compare = [], failure = [], success = [] } = transaction;
      transaction = {
        compare: [barrier, ...compare],
        success: receipt === null ? success : [{ put: receipt }, ...success],
        failure: receipt === null ? failure : [{ range: { key: barrier.key ?? '' } }, ...failure],
      };
    }
    const wrapper = wrapForQuota(transaction);
    this.isWrapped = wrapper !== null;
    return wrapper ?? transaction;
  }

  /** The answer to the caller's own transaction; null if the barrier has stopped it. */
  answerIn(outer: TransactionAnswer): TransactionAnswer | null {
    const inner = this.isWrapped && outer.answers[0]?.transaction;
    const answer = inner ? { ...inner, header: outer.header } : outer;
    if (this.receipt === null)
      return answer.succeeded || this.request.transaction.compare?.length ? answer : null;
    const [own, ...answers] = answer.answers;
    const hasPassed = answer.succeeded || own?.range?.keyValues[0]?.value === this.barrier?.value;
    return hasPassed ? { ...answer, answers } : null;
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
}
