/**
 * The keys, locks and changes that a program holds. Every call goes to another thread, so leases are renewed on time even if the
 * program is busy, or its timers are fake.
 */
import { UserError } from '../../base/errors/user-error.js';
import type { ClusterAccess, Fence, Lock, LockOptions } from './client.js';
import type { ClusterThread } from './cluster-thread.js';
import { checkCall } from './known-options.js';
import { CLOSED, STOPPED } from './thread-messages.js';

const DONE = { done: true, value: undefined } as const;
let lastHandle = 0;

export function threadedAccess(thread: ClusterThread): ClusterAccess {
  const call = (name: string, ...values: unknown[]): Promise<never> =>
    thread.call(name, values) as Promise<never>;
  const checked =
    <Values extends unknown[], Result>(
      name: keyof ClusterAccess,
      work: (...values: Values) => Promise<Result>,
    ) =>
    async (...values: Values): Promise<Result> => {
      checkCall(name, values);
      return work(...values);
    };
  return {
    put: checked('put', (key, value, options) =>
      call(
        'put',
        key,
        value,
        options?.fence === undefined ? options : { ...options, fence: plain(options.fence) },
      ),
    ),
    get: checked('get', (key) => call('get', key)),
    exec: (...command) => call('exec', ...command),
    execFenced: async (fence, ...command) => call('execFenced', plain(fence), ...command),
    lock: checked('lock', (name, options) => acquire(thread, name, options ?? {}, [])),
    elect: checked('elect', (name, value, options) => acquire(thread, name, options ?? {}, [value])),
    observe: (...values) => iterate(thread, 'observe', values, values[0], values[1]?.signal),
    watch: (...values) => {
      const { signal, ...options } = { ...values[0] };
      return iterate(thread, 'watch', values, options, signal);
    },
  };
}

/** A lock has methods, which cannot be sent to a thread. Whatever was given stays a fence, so that a wrong one is refused. */
function plain(fence: Fence): Fence {
  return { name: fence?.name, token: fence?.token };
}

/** Never rejects: once the thread has ended, nothing is left to drop. */
async function drop(thread: ClusterThread, handle: number): Promise<void> {
  await thread.call('drop', [handle]).catch(() => undefined);
}

async function acquire(
  thread: ClusterThread,
  name: string,
  { signal, ...options }: LockOptions,
  published: readonly string[],
): Promise<Lock> {
  signal?.throwIfAborted();
  const handle = ++lastHandle;
  const giveUp = (): void => void drop(thread, handle);
  signal?.addEventListener('abort', giveUp);
  try {
    const token = await thread.call('lock', [handle, name, options, ...published]);
    signal?.throwIfAborted();
    return heldLock(thread, handle, { name, token: token as number });
  } catch (error) {
    await drop(thread, handle);
    throw signal?.aborted ? signal.reason : error;
  } finally {
    signal?.removeEventListener('abort', giveUp);
  }
}

function heldLock(thread: ClusterThread, handle: number, fence: Fence): Lock {
  const losing = new AbortController();
  let isGivenUp = false;
  const isHeld = (): boolean => !isGivenUp && !losing.signal.aborted;
  const release = async (): Promise<void> => {
    isGivenUp = true;
    await thread.call('drop', [handle]).catch((error: unknown) => {
      // Any other error says that the thread has ended, and with it the lock.
      if (error instanceof UserError && error.code === 'RELEASE_UNCONFIRMED') throw error;
    });
  };
  thread.call('hold', [handle]).catch((error: unknown) => isHeld() && losing.abort(error));
  return {
    ...fence,
    get signal() {
      // After a pause, this thread may run before the message about the loss has arrived.
      const loss = isHeld() ? thread.lossOf(handle) : null;
      if (loss !== null) losing.abort(loss);
      return losing.signal;
    },
    release,
    [Symbol.asyncDispose]: release,
  };
}

/** `values`: the arguments as the program has given them. */
function iterate<Item>(
  thread: ClusterThread,
  name: 'watch' | 'observe',
  values: readonly unknown[],
  request: unknown,
  signal: AbortSignal | undefined,
): AsyncIterableIterator<Item> {
  const handle = ++lastHandle;
  const open = async (): Promise<unknown> => {
    checkCall(name, values);
    return thread.call(name, [handle, request]);
  };
  const opened = open();
  // The first `next` reports the error.
  opened.catch(() => undefined);
  let isOver = false;
  const end = async (): Promise<typeof DONE> => {
    isOver = true;
    signal?.removeEventListener('abort', end);
    await drop(thread, handle);
    return DONE;
  };
  signal?.addEventListener('abort', end);
  if (signal?.aborted) void end();
  /** The next item is the last one. */
  let ready: Item[] = [];
  const take = async (): Promise<IteratorResult<Item>> => {
    try {
      if (!isOver && ready.length === 0) {
        await opened;
        ready = ((await thread.call('next', [handle])) as Item[]).reverse();
      }
      if (isOver) return DONE;
      return ready.length === 0 || thread.isEnding ? end() : { done: false, value: ready.pop() as Item };
    } catch (error) {
      const isClosed =
        error instanceof UserError && [CLOSED, STOPPED].some(({ code }) => code === error.code);
      if (isOver || isClosed) return end();
      await end();
      throw error;
    }
  };
  let last: Promise<unknown> = Promise.resolve();
  return {
    async next() {
      // Calls that overlap get their items in order.
      const result = last.then(take, take);
      last = result;
      return await result;
    },
    return: end,
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}
