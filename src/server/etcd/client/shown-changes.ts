/** Finds the changes that an answer of etcd proves: the keys that its call has put, and those that it has read. */
import {
  type Header,
  METHODS,
  type RangeAnswer,
  type SentTransaction,
  type TransactionAnswer,
} from '../../../contracts/etcd/messages.js';
import type { NameRange } from '../keys/key-names.js';

/** The newest revision that has certainly changed a key in `range`, or 0 if the answer shows none. It leaves out deletions. */
export function newestShownChange(path: string, request: unknown, answer: unknown, range: NameRange): number {
  const revision = (answer as { readonly header: Header | null }).header?.revision ?? 0;
  if (path === METHODS.range.path) return newestRead(answer as RangeAnswer, range);
  if (path === METHODS.put.path) return isWithin((request as { key?: string }).key, range) ? revision : 0;
  if (path !== METHODS.transaction.path) return 0;
  return newestIn(request as SentTransaction, answer as TransactionAnswer, revision, range);
}

function newestIn(
  { failure = [], success = [] }: SentTransaction,
  { answers = [], succeeded }: TransactionAnswer,
  revision: number,
  range: NameRange,
): number {
  let newest = 0;
  for (const [at, { put, transaction }] of (succeeded ? success : failure).entries()) {
    const answer = answers[at];
    if (put && isWithin(put.key, range)) newest = revision;
    else if (answer?.range) newest = Math.max(newest, newestRead(answer.range, range));
    else if (transaction && answer?.transaction)
      newest = Math.max(newest, newestIn(transaction, answer.transaction, revision, range));
    if (newest === revision) break;
  }
  return newest;
}

function newestRead({ keyValues = [] }: RangeAnswer, range: NameRange): number {
  let newest = 0;
  for (const { key, modRevision } of keyValues)
    if (modRevision > newest && isWithin(key, range)) newest = modRevision;
  return newest;
}

function isWithin(name: string | undefined, { key, rangeEnd }: NameRange): boolean {
  return name !== undefined && name >= key && name < rangeEnd;
}
