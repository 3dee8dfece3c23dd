/// <reference lib="esnext.disposable" preserve="true" />
/** Keys, locks and changes as programs see them. Everything here is public; docs/reference/javascript-api.md describes it. */

export interface ConnectOptions {
  /** Only for addresses: conclave knows the passwords of the clusters that it knows by name. */
  readonly password?: string | undefined;
  /** How long each operation may take, in milliseconds, apart from waiting for a lock or for earlier calls that succeed; 10,000 by default. */
  readonly timeoutMs?: number | undefined;
}

export interface PutOptions {
  /** The key expires after this many milliseconds. */
  readonly ttlMs?: number | undefined;
  /** Only if the key does not exist. */
  readonly ifAbsent?: boolean | undefined;
  /** Only if this is the current value. */
  readonly ifValue?: string | undefined;
  /** Only while this lock is held; otherwise the call rejects with FENCED. */
  readonly fence?: Fence | undefined;
}

/** A reply of the Redis protocol. Bytes that are not UTF-8 are `{ base64: '…' }`, errors in a list `{ error: '…' }`. */
export type Reply = string | number | boolean | null | readonly Reply[] | { readonly [name: string]: Reply };

/** Any `Lock` is one. */
export interface Fence {
  readonly name: string;
  /** Higher than that of every earlier holder. */
  readonly token: number;
}

export interface LockOptions {
  /** The length of the lease, which is renewed by itself; 10,000 by default. */
  readonly ttlMs?: number | undefined;
  /** Rejects with LOCK_BUSY after this time; 0 only tries. By default there is no limit. */
  readonly waitMs?: number | undefined;
  /** Ends the waiting, which rejects with the reason. It has no effect once the lock is held. */
  readonly signal?: AbortSignal | undefined;
}

/** It keeps this process running until it is released or lost. */
export interface Lock extends Fence {
  /**
   * Aborted with the error LOCK_LOST if the lock is broken, or if its lease cannot be renewed: then before the lease can run out.
   * Reading the property checks the lease, so `lock.signal.aborted` is right even directly after a pause of this process.
   */
  readonly signal: AbortSignal;
  /**
   * Rejects with RELEASE_UNCONFIRMED if the cluster does not confirm it: call it again, or let the lease run out. Call it also after
   * a loss, once the work has stopped; then it tries, but does not reject.
   */
  release(): Promise<void>;
  /** The same as `release()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

export interface Leader {
  readonly value: string;
  readonly token: number;
}

export type WatchOptions = ({ readonly key: string } | { readonly prefix: string }) & {
  /** The first revision that is wanted; by default the next one. For a prefix across shards, the `position` of a change. */
  readonly from?: number | readonly number[] | undefined;
  /** Begins with the keys that exist. */
  readonly initial?: boolean | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
};

export interface Change {
  /** The same for all changes of a transaction or script. It rises, but not by one. */
  readonly revision: number;
  /** After `flush` all keys are gone; after `swap` they are those of another database. */
  readonly type: 'put' | 'delete' | 'expire' | 'flush' | 'swap';
  /** Null for `flush` and `swap`. */
  readonly key?: string | null;
  /** Only for a `put` of a string. */
  readonly value?: string;
  /** In the place of `key` or `value`, for bytes that are not UTF-8. */
  readonly keyBase64?: string;
  readonly valueBase64?: string;
  /** Not a change, but a key that existed at the start. */
  readonly initial?: true;
  /** Whether it is the last change of its revision. */
  readonly last: boolean;
  /** Only for a prefix across shards. Each has its own revisions and order, and reports `flush` and `swap` for its own keys. */
  readonly shard?: number;
  /** With `shard`: the `from` that continues after the complete revisions so far. Of the initial keys, only the final one has it. */
  readonly position?: readonly number[];
}

/** Uses any node that answers. Reads and writes take effect in the order of the calls, also without waiting for each. Every method rejects with a `UserError`. */
export interface ClusterAccess {
  /** Returns false if the condition in `options` does not hold, and nothing was written. */
  put(key: string, value: string, options?: PutOptions): Promise<boolean>;
  /** The latest value, or null if the key does not exist. Rejects with `WRONGTYPE` for a collection: use `exec`. */
  get(key: string): Promise<string | null>;
  /**
   * Sends any Redis command, such as `exec('INCR', 'visits')`. `SELECT` applies to all later calls, on any node. Transactions need a
   * Redis client. Later reads and writes wait behind a blocking command such as `BLPOP`.
   */
  exec(...command: string[]): Promise<Reply>;
  /** Like `exec`, but does nothing and rejects with FENCED unless the lock is still held. */
  execFenced(fence: Fence, ...command: string[]): Promise<Reply>;

  /** Waits its turn: first come, first served. */
  lock(name: string, options?: LockOptions): Promise<Lock>;
  /** Like `lock`, and publishes `value` to observers for as long as this candidate leads. */
  elect(name: string, value: string, options?: LockOptions): Promise<Lock>;
  /** The present leader of an election, and then the leader after each change; null while there is none. It may skip one that leads only briefly. */
  observe(
    name: string,
    options?: { readonly signal?: AbortSignal | undefined },
  ): AsyncIterableIterator<Leader | null>;
  /**
   * Every change once, in the order of commits, through failovers. It starts at once: later calls of this object wait for that, so
   * their changes are never missed. Throws COMPACTED if it falls too far behind.
   */
  watch(options: WatchOptions): AsyncIterableIterator<Change>;
}

export interface Client extends ClusterAccess {
  /** Tries to release its locks, which count as lost, and ends its iterators. The cluster keeps running. */
  close(): Promise<void>;
  /** The same as `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
