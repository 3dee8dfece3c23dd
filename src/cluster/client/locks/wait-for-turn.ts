/** Waits in the queue of a lock. Each call renews the lease of the waiter, and keeps its place. */

import { UserError } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import { durationText } from '../../../base/text/duration.js';
import type { AcquireOptions } from '../../api/locks.js';
import { refusedBy } from '../refused-by.js';
import type { ConnectionPool } from './connection-pool.js';
import { type Claim, hedgeMsOf, renewalMsOf } from './lease.js';
import { repeatCall } from './repeated-call.js';

/** A wait that is shorter than this is not worth telling. */
const UNNOTICED_MS = 200;
const LATE_GRANTS_MAX = 5;

export interface Grant {
  readonly token: number;
  readonly sentMs: number;
}

/** Null if the time to wait has passed. Unless there is a grant, the caller has to leave the queue. */
export async function waitForTurn(
  pool: ConnectionPool,
  claim: Claim,
  { onQueued, value, waitMs = Number.POSITIVE_INFINITY }: AcquireOptions,
  signal: AbortSignal,
): Promise<Grant | null> {
  const { name, owner, ttlMs } = claim;
  const acquire = [
    'LOCK',
    'ACQUIRE',
    name,
    owner,
    String(ttlMs),
    ...(value === undefined ? [] : ['VALUE', value]),
  ];
  const endMs = performance.now() + waitMs;
  let isQueued = false;
  let lateGrants = 0;
  for (;;) {
    const leftMs = Math.max(0, Math.ceil(endMs - performance.now()));
    const tellsSoon = !isQueued && onQueued !== undefined;
    const blockingMs = Math.min(leftMs, renewalMsOf(claim), tellsSoon ? UNNOTICED_MS : leftMs);
    // A cluster that is down from the start is an error. One who is queued already sits out a failure.
    const timeoutMs = pool.options.timeoutMs + (isQueued ? leftMs : 0);
    const command = blockingMs === 0 ? acquire : [...acquire, 'WAIT', String(blockingMs)];
    const times = { blockingMs, hedgeMs: hedgeMsOf(claim), timeoutMs };
    const { reply, sentMs } = await repeatCall(pool, command, times, signal);
    if (reply instanceof ErrorReply) throw refusedBy(reply, 'LOCK');
    if (typeof reply === 'number') {
      // After a delay or a pause, the lease may be over already. The next call finds out, and renews it.
      if (performance.now() - sentMs < ttlMs / 2) return { token: reply, sentMs };
      lateGrants += 1;
      if (lateGrants === LATE_GRANTS_MAX) throw leaseTooShort(ttlMs);
    } else if (performance.now() >= endMs) return null;
    else {
      if (tellsSoon) onQueued();
      isQueued = true;
      lateGrants = 0;
    }
  }
}

function leaseTooShort(ttlMs: number): UserError {
  return new UserError(
    'LEASE_TOO_SHORT',
    `The cluster answers too slowly for a lease of ${durationText(ttlMs)}.`,
    'Choose a longer one.',
  );
}
