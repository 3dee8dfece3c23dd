/** What locks have in common on every engine: their errors, and how tokens grow. */
import { LOCK_WAITERS_MAX } from '../../../base/resp/lock-limits.js';
import { ErrorReply } from '../../../base/resp/reply.js';

const TOKENS_PER_MS = 1000;
/** A clock that is centuries ahead must not use up the integers. */
const CLOCK_TOKEN_MAX = 8e15;

export const LOCK_LOST = new ErrorReply(
  'LOCKLOST this owner does not hold the lock: its lease has ended, or the lock was released or broken',
);
export const FENCED = new ErrorReply(
  'FENCED the token is not that of the present holder of the lock; nothing was done',
);
export const TOO_MANY_WAITERS = new ErrorReply(
  `ERR a lock may have at most ${LOCK_WAITERS_MAX} waiters; nothing was done`,
);
export const TOO_MANY_LOCKS = new ErrorReply(
  'ERR there is no room for more locks or waiters; nothing was done. Release some, or use shorter values',
);

/**
 * `highest` alone makes tokens grow. The clock helps where the newest tokens are forgotten: after an older backup was
 * restored, or a cluster was recovered from a node that lagged behind.
 */
export function nextToken(highest: number, wallMs: number): number {
  return Math.max(highest + 1, Math.min(Math.floor(wallMs) * TOKENS_PER_MS, CLOCK_TOKEN_MAX));
}
