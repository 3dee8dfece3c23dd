/** What a call risks at a member that fails, and what its result says about the member. */
import { METHODS, type SentTransaction } from '../../../contracts/etcd/messages.js';
import type { CallFailure } from './call-failure.js';

const WRITES: readonly string[] = [METHODS.put.path, METHODS.deleteRange.path];
const PROOFS: readonly string[] = [...WRITES, METHODS.range.path, METHODS.transaction.path];

/** Whether a call that gets no answer would leave the outcome of a write unknown. Calls on leases can be repeated. */
export function writesKeys(path: string, request: unknown): boolean {
  return path === METHODS.transaction.path ? hasWrites(request as SentTransaction) : WRITES.includes(path);
}

/** Whether a member needs both its database and a majority to answer, unless the call allows a stale answer. */
export function provesHealth(path: string): boolean {
  return PROOFS.includes(path);
}

/** Whether another member may do better. */
export function isAboutMember(failure: CallFailure): boolean {
  if (failure.type === 'notDone') return failure.reason === 'unreachable' || failure.reason === 'noLeader';
  return failure.type === 'unknown';
}

/** Whether the member has refused the call because it is a learner. */
export function isAboutLearner(failure: CallFailure): boolean {
  return failure.type === 'notDone' && failure.reason === 'learner';
}

function hasWrites({ failure = [], success = [] }: SentTransaction): boolean {
  return [...success, ...failure].some(({ range, transaction }) =>
    transaction ? hasWrites(transaction) : !range,
  );
}
