/** The call for a batch: its transaction behind the write barrier, with what turns add if there is room, in a form that etcd's quota counts. */
import type { SentTransaction, TransactionAnswer } from '../../../contracts/etcd/messages.js';
import { isCollection } from '../../store/keyspace/key-record.js';
import { type CallFailure, isTooLong, TOO_LARGE } from '../client/call-failure.js';
import { NEEDS_PARTS, tooManyKeys } from '../error-replies.js';
import type { Piggyback } from '../turns/turn-taker.js';
import { lengthOf, wrapForQuota } from './transaction-limits.js';
import type { WriteBarrier } from './write-barrier.js';
import type { Outcome, WriteBatch } from './write-batch.js';

export class BatchCall {
  readonly request: SentTransaction;
  private readonly isWrapped: boolean;
  private readonly piggybackEnded: ReturnType<Piggyback['sending']> | null = null;

  constructor(
    private readonly batch: WriteBatch,
    barrier: WriteBarrier,
    piggyback: Piggyback | null,
  ) {
    let transaction = barrier.guard(batch.toTransaction());
    if (piggyback !== null) {
      const longer = { ...transaction, success: [...(transaction.success ?? []), ...piggyback.operations] };
      // One operation stays free for the wrapper.
      if (lengthOf(longer) <= Math.max(batch.operationsMax - 1, lengthOf(transaction))) {
        transaction = longer;
        this.piggybackEnded = piggyback.sending();
      }
    }
    const wrapper = wrapForQuota(transaction);
    this.isWrapped = wrapper !== null;
    this.request = wrapper ?? transaction;
  }

  get hasPiggyback(): boolean {
    return this.piggybackEnded !== null;
  }

  answered(outer: TransactionAnswer): readonly Outcome[] {
    const inner = this.isWrapped && outer.answers[0]?.transaction;
    const answer = inner ? { ...inner, header: outer.header } : outer;
    this.piggybackEnded?.(answer);
    return this.batch.outcomes(answer);
  }

  /** Returns the failure with what helps, if etcd has refused the size of a write. */
  failed(failure: CallFailure, hasParts: boolean): CallFailure {
    this.piggybackEnded?.(failure);
    const [write] = this.batch.writes;
    if (failure.type !== 'refused' || write === undefined) return failure;
    if (isTooLong(failure))
      return { ...failure, reply: tooManyKeys(write.names.length, this.batch.operations) };
    const hasCollection = [...(write.trial?.changes.values() ?? [])].some((record) =>
      isCollection(record?.encoding ?? 0),
    );
    return failure.reply === TOO_LARGE && hasCollection && !hasParts
      ? { ...failure, reply: NEEDS_PARTS }
      : failure;
  }
}
