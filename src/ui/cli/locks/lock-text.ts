/** Locks as a table for people, and as JSON. */

import { toJsonField } from '../../../base/text/binary-text.js';
import { durationText } from '../../../base/text/duration.js';
import { toPrintable } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import type { LockClaim, LockState } from '../../../cluster/api/locks.js';

const COLUMNS = ['LOCK', 'STATE', 'TOKEN', 'LEASE', 'OWNER', 'VALUE'].map((title) => ({ title }));

/** A row for the holder, and one for each waiter. */
export function formatLocks(locks: readonly LockState[]): string {
  const rows = locks.flatMap(({ holder, name, waiters }) =>
    [
      holder === null ? ['free'] : ['held', String(holder.token), ...cellsOf(holder)],
      ...waiters.map((waiter, place) => [`waiter ${place + 1}`, '', ...cellsOf(waiter)]),
    ].map((cells) => [toPrintable(name), ...cells]),
  );
  return formatTable(COLUMNS, rows);
}

function cellsOf({ owner, remainingMs, ttlMs, value }: LockClaim): readonly string[] {
  const lease = `${durationText(remainingMs)} of ${durationText(ttlMs)}`;
  return [lease, toPrintable(owner), value === null ? '' : toPrintable(value)];
}

export function lockToJson({ holder, name, waiters }: LockState): unknown {
  return {
    ...toJsonField('name', name),
    holder: holder && claimToJson(holder),
    waiters: waiters.map(claimToJson),
  };
}

function claimToJson({ owner, value, ...numbers }: LockClaim): unknown {
  return { ...toJsonField('owner', owner), ...toJsonField('value', value), ...numbers };
}
