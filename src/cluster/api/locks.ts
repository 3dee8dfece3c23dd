/** The locks of a cluster. docs/reference/locks.md says what they guarantee. */

import type { BinaryString } from '../../base/resp/reply.js';

export const LEASE_MS_DEFAULT = 10_000;
/** A holder that cannot renew learns it while this share of its lease is left, to stop its work. */
export const LEASE_SHARE_LEFT_AT_LOSS = 0.2;

/** One who holds a lock or waits for it. */
export interface LockClaim {
  /** Unique for one attempt to hold the lock. */
  readonly owner: BinaryString;
  readonly value: BinaryString | null;
  readonly ttlMs: number;
  /** Until its lease runs out, unless it is renewed. */
  readonly remainingMs: number;
}

export interface LockHolder extends LockClaim {
  readonly token: number;
}

export interface LockState {
  readonly name: BinaryString;
  readonly holder: LockHolder | null;
  /** The first is next. */
  readonly waiters: readonly LockClaim[];
}

/** A write with a fence happens only while `token` is that of the holder of the lock `name`. */
export interface Fence {
  readonly name: BinaryString;
  readonly token: number;
}

export interface AcquireOptions {
  readonly ttlMs: number;
  /** Others see it, such as the address of an elected leader. */
  readonly value?: BinaryString | undefined;
  /** 0: only try. Undefined: wait for as long as it takes. */
  readonly waitMs?: number | undefined;
  /** Ends the waiting: `acquire` leaves the queue and rejects with the reason. No effect once the lock is held. */
  readonly signal?: AbortSignal | undefined;
  /** Called once, if the lock is not granted at once. */
  readonly onQueued?: (() => void) | undefined;
}

/** Its lease is renewed until it is released or lost. */
export interface HeldLock {
  readonly owner: BinaryString;
  readonly token: number;
  /**
   * Aborted with the `UserError` LOCK_LOST if the lock was broken, or if the lease could not be renewed: then while a part of the
   * lease is still left. Releasing does not abort it.
   */
  readonly lost: AbortSignal;
  /** Whether the lease runs on while this machine sleeps, because the cluster may be elsewhere. */
  readonly countsSleep: boolean;
  /** For how long the lease certainly lasts. It reads the clock, so it is right even directly after a pause of this process. */
  remainingMs(): number;
  /** Brings `lost` up to date. After a pause of this process, its timer may not have fired yet. */
  check(): void;
  /** Rejects with RELEASE_UNCONFIRMED if the cluster does not confirm it. Another call tries again; the lease is not renewed. */
  release(): Promise<void>;
}

/** Calls are repeated on other nodes until one answers. They reject as those of `Keys` do. */
export interface Locks {
  /** Waits its turn. Null if `waitMs` has passed. */
  acquire(name: BinaryString, options: AcquireOptions): Promise<HeldLock | null>;
  info(name: BinaryString): Promise<LockState>;
  /** The locks that have a holder or a waiter. */
  list(): Promise<readonly LockState[]>;
  /** Takes the lock from its holder, and returns the token that it had; null if there was none. */
  break(name: BinaryString): Promise<number | null>;
  /** The present holder, then each new one, until `signal` is aborted. One that holds the lock only briefly may be missed. */
  observe(name: BinaryString, signal: AbortSignal): AsyncIterable<LockHolder | null>;
  /**
   * Leaves all queues, and releases all locks, which count as lost. Call it before closing the keys. Never rejects: it returns
   * the errors of the releases that failed.
   */
  releaseAll(): Promise<readonly unknown[]>;
}
