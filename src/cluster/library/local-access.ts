/**
 * Does the work of `ClusterAccess` in the thread of a cluster or client. Locks and iterators cannot cross threads, so the caller
 * names each with a number, its handle.
 */

import { UserError, usageError } from '../../base/errors/user-error.js';
import { ANY_DELAY } from '../../base/progress/timeouts.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { timeouts, underTimeout } from '../../base/system/process-timeouts.js';
import { toBytes, toJsonField, toText } from '../../base/text/binary-text.js';
import { replyToJson } from '../../base/text/reply-text.js';
import type { Backend } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { ConnectionSettings, nameOf, refuseFollowed } from '../api/connection-commands.js';
import type { Keys } from '../api/keys.js';
import { checkLease, lockBusy, lockNameOf, lockValueOf } from '../api/lock-checks.js';
import { type HeldLock, LEASE_MS_DEFAULT } from '../api/locks.js';
import type { Fence, LockOptions, PutOptions, WatchOptions } from './client.js';
import {
  encoded,
  encodedCommand,
  encodedFence,
  requireNumber,
  requireText,
  timeoutMsOf,
} from './given-values.js';
import { ReadyItems } from './ready-items.js';
import { CLOSED } from './thread-messages.js';

/** A lock, a wait for one, or an iterator. */
interface Handled {
  readonly ending: AbortController;
  lock?: HeldLock;
  items?: ReadyItems<unknown>;
}

export class LocalAccess {
  /** Resolves once all watches have started, or had the time to. */
  started: Promise<unknown> = Promise.resolve();
  private keys: Promise<Keys> | null = null;
  private ended: UserError | null = null;
  private readonly handled = new Map<number, Handled>();

  /** `backend` explains errors by the state of the nodes; null if only their addresses are known. */
  constructor(
    private readonly open: (settings: ConnectionSettings) => Promise<Keys>,
    private readonly namedTimeoutMs: number | undefined,
    private readonly backend: Backend | null,
  ) {}

  static of(backend: Backend, namedTimeoutMs: number | undefined): LocalAccess {
    const timeoutMs = timeoutMsOf(namedTimeoutMs);
    return new LocalAccess(
      (settings) => backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs, settings }),
      namedTimeoutMs,
      backend,
    );
  }

  put(
    key: string,
    value: string,
    { fence, ifAbsent = false, ifValue, ttlMs }: PutOptions = {},
  ): Promise<boolean> {
    return this.withKeys((keys) => {
      if (ifAbsent && ifValue !== undefined)
        throw usageError('USAGE', 'ifAbsent and ifValue cannot both hold.', 'Leave out one of them.');
      const expected = ifValue === undefined ? undefined : encoded(ifValue);
      const options = { fence: fence && encodedFence(fence), ifAbsent, ifValue: expected, ttlMs };
      return keys.put(encoded(key), encoded(value), options);
    });
  }

  async get(key: string): Promise<string | null> {
    const value = await this.withKeys((keys) => keys.get(encoded(key)));
    const text = value === null ? null : toText(value);
    if (value === null || text !== null) return text;
    throw new UserError('NOT_TEXT', `The value of ${key} is not UTF-8.`, 'Read it with a Redis client.');
  }

  async exec(...command: string[]): Promise<unknown> {
    const words = encodedCommand(command);
    refuseFollowed(words, 'Use a Redis client, or watch() for the changes of keys.');
    return replyToJson(await this.withKeys((keys) => sendAlone(keys, words)));
  }

  async execFenced(fence: Fence, ...command: string[]): Promise<unknown> {
    return replyToJson(
      await this.withKeys((keys) => keys.fenced(encodedFence(fence), encodedCommand(command))),
    );
  }

  /** Returns the token. `published`: empty, or the value of a candidate. */
  async lock(handle: number, given: string, options: LockOptions, ...published: string[]): Promise<number> {
    const { ttlMs = LEASE_MS_DEFAULT, waitMs } = options;
    requireNumber('waitMs', waitMs, 0);
    const name = lockNameOf(requireText(given));
    const [value] = published.map((text) => lockValueOf(requireText(text)));
    const handled = this.add(handle);
    const request = { ttlMs: checkLease(ttlMs), value, waitMs, signal: handled.ending.signal };
    const lock = await this.withKeys(({ locks }) => locks.acquire(name, request));
    if (lock === null) throw lockBusy(name, waitMs ?? 0);
    // The grant may have come just before the caller gave up.
    if (request.signal.aborted) await lock.release().catch(() => undefined);
    else handled.lock = lock;
    return lock.token;
  }

  /** Rejects once the lock is lost, and resolves once it is released. */
  async hold(handle: number): Promise<void> {
    const { ending, lock } = this.handled.get(handle) ?? {};
    if (lock !== undefined && !lock.lost.aborted) {
      await new Promise((resolve) => {
        for (const signal of [lock.lost, ending?.signal]) signal?.addEventListener('abort', resolve);
      });
    }
    lock?.lost.throwIfAborted();
    this.requireOpen();
  }

  requireHeld(handle: number): void {
    const lock = this.handled.get(handle)?.lock;
    lock?.check();
    lock?.lost.throwIfAborted();
    this.requireOpen();
  }

  observe(handle: number, given: string): void {
    const name = lockNameOf(requireText(given));
    this.iterate(handle, 'latest', async function* ({ locks }, signal) {
      for await (const holder of locks.observe(name, signal)) {
        yield holder && { value: toBytes(holder.value ?? '').toString(), token: holder.token };
      }
    });
  }

  watch(handle: number, options: WatchOptions): void {
    if ('key' in options === 'prefix' in options) {
      throw usageError(
        'USAGE',
        'watch takes either a key or a prefix.',
        "For example: watch({ prefix: 'config/' })",
      );
    }
    const scope = 'key' in options ? { key: encoded(options.key) } : { prefix: encoded(options.prefix) };
    const { from, initial } = options;
    for (const revision of [from].flat()) requireNumber('from', revision, 0);
    const isLive = new Promise<void>((settle) => {
      const excuses = this.namedTimeoutMs === undefined ? ANY_DELAY : () => false;
      const timeout = timeouts.start(timeoutMsOf(this.namedTimeoutMs), settle, {
        excuses,
        keepsAlive: false,
      });
      const resolve = (): void => {
        timeout.cancel();
        settle();
      };
      const onState = ({ kind }: { readonly kind: string }): void =>
        kind === 'live' ? resolve() : undefined;
      const first = this.iterate(handle, 'all', async function* (keys, signal) {
        for await (const { key, value, ...change } of keys.watchChanges({
          ...scope,
          from,
          initial,
          signal,
          onState,
        })) {
          yield {
            ...change,
            ...toJsonField('key', key),
            ...(value === undefined ? {} : toJsonField('value', value)),
          };
        }
      });
      void first.then(resolve);
    });
    this.started = Promise.all([this.started, isLive]).then(() => undefined);
  }

  /** The next items of an iterator; empty at its end. */
  async next(handle: number): Promise<readonly unknown[]> {
    return (await this.handled.get(handle)?.items?.take()) ?? [];
  }

  /** Releases a lock, or ends a wait or an iterator. If the release fails, the handle stays for another call. */
  async drop(handle: number): Promise<void> {
    const handled = this.handled.get(handle);
    handled?.ending.abort();
    try {
      await handled?.lock?.release();
      this.handled.delete(handle);
    } catch (error) {
      // The holder of a lost lock has had its error, and often releases in a listener that cannot take another.
      if (handled?.lock?.lost.aborted !== true && this.ended === null) throw error;
    }
  }

  close(): Promise<void> {
    return this.end(new UserError(CLOSED.code, CLOSED.message, CLOSED.hint), true);
  }

  /** Pending and later calls reject with `reason`. The locks of a cluster that is deleted need no release. */
  async end(reason: UserError, releases = false): Promise<void> {
    this.ended ??= reason;
    const keys = await this.keys?.catch(() => null);
    if (releases) await keys?.locks.releaseAll();
    for (const { ending, items } of this.handled.values()) if (items !== undefined) ending.abort();
    keys?.close();
  }

  private add(handle: number): Handled {
    const handled = { ending: new AbortController() };
    this.handled.set(handle, handled);
    return handled;
  }

  /** Asks for the first item at once, and resolves when that has an outcome. */
  private iterate(
    handle: number,
    wanted: 'all' | 'latest',
    items: (keys: Keys, signal: AbortSignal) => AsyncIterator<unknown>,
  ): Promise<unknown> {
    const handled = this.add(handle);
    let iterator: AsyncIterator<unknown> | undefined;
    const pull = (): Promise<IteratorResult<unknown>> =>
      this.withKeys((keys) => {
        iterator ??= items(keys, handled.ending.signal);
        return iterator.next();
      });
    handled.items = new ReadyItems(pull, wanted === 'all');
    // An iterator that is suspended at an item cleans up only when it is resumed.
    handled.ending.signal.addEventListener('abort', () => void iterator?.return?.().catch(() => undefined));
    return handled.items.started;
  }

  private async withKeys<T>(work: (keys: Keys) => Promise<T>): Promise<T> {
    await this.started;
    this.requireOpen();
    this.keys ??= this.open(new ConnectionSettings());
    const startedMs = performance.now();
    try {
      const { keys } = this;
      return await underTimeout(this.namedTimeoutMs, async () => work(await keys));
    } catch (error) {
      this.requireOpen();
      throw (await this.backend?.explain(error, null, performance.now() - startedMs)) ?? error;
    }
  }

  private requireOpen(): void {
    if (this.ended !== null) throw this.ended;
  }
}

/** After a refused MULTI, a node runs nothing until the transaction ends, and the other calls of the client share the connection. */
async function sendAlone(keys: Keys, words: readonly BinaryString[]): Promise<Reply> {
  try {
    return await keys.send(words);
  } catch (error) {
    const isRefused =
      nameOf(words) === 'MULTI' && error instanceof ClientError && error.code === 'NOT_SUPPORTED';
    // DISCARD fails if the caller has already sent EXEC.
    if (isRefused) await keys.send(['DISCARD']).catch(() => undefined);
    throw error;
  }
}
