/** Works out from etcd's history what it has answered to a transaction that succeeded at a known revision. */
import {
  CREATE_REVISION,
  GREATER,
  type KeyValue,
  LEASE,
  LESS,
  METHODS,
  type OperationAnswer,
  type SentCompare,
  type SentOperation,
  type SentTransaction,
  type TransactionAnswer,
  VALUE,
} from '../../../contracts/etcd/messages.js';
import type { RangePages } from '../reads/range-pages.js';

/** How etcd compares a key that does not exist. */
const NO_KEY: KeyValue = { key: '', createRevision: 0, modRevision: 0, value: '', lease: 0n };

/**
 * etcd evaluates all comparisons, also the nested ones, on the revision before. A range is read as the transaction has left it, so it must
 * come after the changes of its keys. Rejects with an `ErrorReply`.
 */
export async function recoverAnswer(
  pages: Pick<RangePages, 'call' | 'readAll'>,
  { success = [] }: SentTransaction,
  revision: number,
): Promise<TransactionAnswer> {
  const compares = comparesWithin(success);
  const found = await pages.readAll(
    compares.map(({ key = '', rangeEnd = '' }) => ({ key, rangeEnd })),
    { consistency: 'linearizable', revision: revision - 1 },
  );
  const failed = new Set(compares.filter((compare, position) => !holds(compare, found[position] ?? [])));
  const header = { clusterId: 0n, memberId: 0n, raftTerm: 0, revision };
  const branch = async (
    succeeded: boolean,
    operations: readonly SentOperation[],
  ): Promise<TransactionAnswer> => ({
    header,
    succeeded,
    answers: await Promise.all(operations.map(answerTo)),
  });
  const answerTo = async ({ range, transaction }: SentOperation): Promise<OperationAnswer> => {
    if (range) return { range: await pages.call(METHODS.range, { ...range, revision }), transaction: null };
    if (!transaction) return { range: null, transaction: null };
    const succeeded = !transaction.compare?.some((compare) => failed.has(compare));
    const chosen = succeeded ? transaction.success : transaction.failure;
    return { range: null, transaction: await branch(succeeded, chosen ?? []) };
  };
  return branch(true, success);
}

function comparesWithin(operations: readonly SentOperation[]): SentCompare[] {
  return operations.flatMap(({ transaction }) => {
    if (!transaction) return [];
    const { compare = [], failure = [], success = [] } = transaction;
    return [...compare, ...comparesWithin([...success, ...failure])];
  });
}

function holds(compare: SentCompare, found: readonly KeyValue[]): boolean {
  const { result, target } = compare;
  if (found.length === 0 && target === VALUE) return false;
  const field = fieldOf(target);
  const expected = compare[field] ?? NO_KEY[field];
  return (found.length === 0 ? [NO_KEY] : found).every(({ [field]: actual }) => {
    if (result === GREATER) return actual > expected;
    return result === LESS ? actual < expected : actual === expected;
  });
}

function fieldOf(target: number | undefined): Exclude<keyof KeyValue, 'key'> {
  if (target === VALUE) return 'value';
  if (target === LEASE) return 'lease';
  return target === CREATE_REVISION ? 'createRevision' : 'modRevision';
}
