/** A lock as Raft and Paxos replicate it. Its text is a stored format. */
import type { BinaryString } from '../../../base/resp/reply.js';

/** The claim of a holder or a waiter. */
export interface Lease {
  readonly owner: BinaryString;
  readonly value: BinaryString;
  readonly ttlMs: number;
  /** Random, and new with each renewal. Whoever sees it knows that the renewal was sent before. */
  readonly stamp: string;
  /** The most that was left of the lease when this was written. */
  readonly leftMs: number;
  /** When that was, by a wall clock. Only for display. */
  readonly writtenMs: number;
}

export interface Lock {
  /** That of the holder; 0 if the lock is free. */
  readonly token: number;
  /** The holder, then the waiters in order of arrival. */
  readonly leases: readonly Lease[];
}

export type LockListener = (name: BinaryString, lock: Lock) => void;

type StoredLease = [string, string, number, string, number, number];

export const FREE: Lock = { token: 0, leases: [] };

export function encodeLock({ leases, token }: Lock): BinaryString {
  const stored = leases.map(
    ({ leftMs, owner, stamp, ttlMs, value, writtenMs }): StoredLease => [
      owner,
      value,
      ttlMs,
      stamp,
      leftMs,
      writtenMs,
    ],
  );
  return JSON.stringify([token, stored]);
}

/** A free lock has no text. */
export function decodeLock(text: BinaryString | null): Lock {
  if (text === null) return FREE;
  const [token, stored] = JSON.parse(text) as [number, StoredLease[]];
  const leases = stored.map(([owner, value, ttlMs, stamp, leftMs, writtenMs]) => ({
    owner,
    value,
    ttlMs,
    stamp,
    leftMs,
    writtenMs,
  }));
  return { token, leases };
}

/** Null unless `owner` holds the lock. */
export function tokenOf({ leases, token }: Lock, owner: BinaryString): number | null {
  return leases[0]?.owner === owner ? token : null;
}

export function isHeldWith(lock: Lock, token: number): boolean {
  return lock.leases.length > 0 && lock.token === token;
}
