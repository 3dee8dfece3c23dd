/** The call for a batch: its transaction, with what turns add if there is room. */
import type { SentTransaction, TransactionAnswer } from '../../../contracts/etcd/messages.js';
import { isCollection } from '../../store/keyspace/key-record.js';
import { type CallFailure, isTooLong, TOO_LARGE } from '../client/call-failure.js';
import { NEEDS_PARTS, tooManyKeys } from '../error-replies.js';
import { lengthOf, RECEIPT_OPERATIONS } from '../receipts/transaction-limits.js';
import type { Piggyback } from '../turns/turn-taker.js';
import type { WriteBatch } from './write-batch.js';
import type { Outcome } from './write-unit.js';

export class BatchCall {
  readonly transaction: SentTransaction;
  private readonly piggybackEnded: ReturnType<Piggyback['sending']> | null = null;

  constructor(
    private readonly batch: WriteBatch,
    piggyback: Piggyback | null,
  ) {
    const transaction = batch.toTransaction();
    this.transaction = transaction;
    if (piggyback === null) return;
    const longer = { ...transaction, success: [...(transaction.success ?? []), ...piggyback.operations] };
    if (lengthOf(longer) > Math.max(batch.operationsMax - RECEIPT_OPERATIONS, lengthOf(transaction))) return;
    this.transaction = longer;
    this.piggybackEnded = piggyback.sending();
  }

  get hasPiggyback(): boolean {
    return this.piggybackEnded !== null;
  }

  answered(answer: TransactionAnswer): readonly Outcome[] {
    this.piggybackEnded?.(answer);
    return this.batch.outcomes(answer);
  }

  /** Returns the failure with what helps, if etcd has refused the size of a write. */
  failed(failure: CallFailure, allowsParts: boolean): CallFailure {
    this.piggybackEnded?.(failure);
    const [write] = this.batch.writes;
    if (failure.type !== 'refused' || write === undefined) return failure;
    if (isTooLong(failure))
      return { ...failure, reply: tooManyKeys(write.names.length, this.batch.operations) };
    const hasCollection = [...(write.trial?.changes.values() ?? [])].some((record) =>
      isCollection(record?.encoding ?? 0),
    );
    return failure.reply === TOO_LARGE && hasCollection && !allowsParts
      ? { ...failure, reply: NEEDS_PARTS }
      : failure;
  }
}
