/** The reply of LOCK INFO and LOCK OBSERVE, and each item of LOCK LIST, on every engine. */
import { type BinaryString, MapReply, type Reply } from '../../../../base/resp/reply.js';

interface ShownLease {
  readonly owner: BinaryString;
  readonly value: BinaryString;
  readonly ttlMs: number;
  readonly remainingMs: number;
}

export interface ShownLock {
  readonly name: BinaryString;
  readonly holder: (ShownLease & { readonly token: number }) | null;
  readonly waiters: readonly ShownLease[];
}

export function infoReply({ holder, name, waiters }: ShownLock): Reply {
  return new MapReply([
    ['name', name],
    ['holder', holder === null ? null : leaseReply(holder, [['token', holder.token]])],
    ['waiters', waiters.map((waiter) => leaseReply(waiter, []))],
  ]);
}

function leaseReply({ owner, remainingMs, ttlMs, value }: ShownLease, token: MapReply['entries']): Reply {
  return new MapReply([
    ['owner', owner],
    ...token,
    ['value', value],
    ['ttl', ttlMs],
    ['remaining', remainingMs],
  ]);
}
