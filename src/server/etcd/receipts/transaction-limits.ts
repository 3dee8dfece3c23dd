/** How etcd counts a transaction: against its --max-txn-ops, and against its quota. */
import type { SentOperation, SentTransaction } from '../../../contracts/etcd/messages.js';

/** What the barrier and the receipt add to the length of a transaction, at most. */
export const RECEIPT_OPERATIONS = 2;

/** The --max-txn-ops that a transaction needs. A nested one gets only what the longest list of its parent leaves. */
export function lengthOf({ compare = [], failure = [], success = [] }: SentTransaction): number {
  let nested = 0;
  for (const branch of [success, failure])
    for (const { transaction } of branch) if (transaction) nested = Math.max(nested, lengthOf(transaction));
  return Math.max(compare.length, success.length, failure.length) + nested;
}

/**
 * Before 3.5.33 and 3.6.14, etcd overlooks the puts of nested transactions, and stores them although it is full. A transaction that has only
 * such puts is therefore wrapped in one that names a put in its other branch, which etcd counts as well. The wrapper has no comparison,
 * so that branch never runs. Null if no wrapper is needed.
 */
export function wrapForQuota(transaction: SentTransaction): SentTransaction | null {
  const { success = [] } = transaction;
  const isPut = ({ put }: SentOperation): boolean => put !== undefined;
  if (success.some(isPut)) return null;
  for (const operation of success) {
    // The user has the right to this key, or the transaction would fail anyway.
    const key = operation.transaction?.success?.find(isPut)?.put?.key;
    if (key !== undefined) return { success: [{ transaction }], failure: [{ put: { key } }] };
  }
  return null;
}
