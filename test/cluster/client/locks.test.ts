/** The client of locks against nodes that answer as each test says. The clock moves only when a test moves it. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { SLEEP_CHECK_MS } from '../../../src/base/host/scheduler.js';
import { ErrorReply, MapReply, OK, QUEUED, type Reply } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import type { HeldLock } from '../../../src/cluster/api/locks.js';
import { ClusterKeys } from '../../../src/cluster/client/cluster-keys.js';
import type { ClusterClientOptions } from '../../../src/cluster/client/failover.js';
import { ENGINES } from '../../../src/contracts/report/engines.js';
import { useFakeClock } from '../../steady-clock.js';
import { type Behaviour, greeting, ListeningNode } from './listening-node.js';

const ttlMs = 4000;

beforeEach(useFakeClock);

/** `calls`: the node and the words of each request after the handshake. */
async function clusterWithin(
  timeoutMs: number,
  behaviours: Behaviour[],
  changes: Partial<ClusterClientOptions> = {},
): Promise<{ keys: ClusterKeys; calls: string[][] }> {
  const calls: string[][] = [];
  const nodes = await Promise.all(
    behaviours.map((behaviour, place) => {
      const id = `n${place + 1}`;
      const noting: Behaviour = (request, socket) => {
        calls.push([id, ...request]);
        return behaviour(request, socket);
      };
      return ListeningNode.start(id, greeting(noting));
    }),
  );
  const members = nodes.map(({ address }) => address);
  const options = {
    members: () => members,
    password: null,
    consistency: 'linearizable',
    timeoutMs,
  } as const;
  const keys = new ClusterKeys({ ...options, host: processHost, ...changes }, ENGINES.raft);
  onTestFinished(async () => {
    keys.close();
    await Promise.all(nodes.map((node) => node.stop()));
  });
  return { keys, calls };
}

const clusterOf = (...behaviours: Behaviour[]) => clusterWithin(10_000, behaviours);

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await nextTurn();
}

/** Moves the clock slowly, so that answers arrive in between. */
async function whileTimePasses<T>(work: Promise<T>): Promise<T> {
  let isOver = false;
  const end = (): boolean => (isOver = true);
  work.then(end, end);
  while (!isOver) await vi.advanceTimersByTimeAsync(2);
  return work;
}

const answering =
  (replies: Record<string, Reply>): Behaviour =>
  ([name = '', subcommand = '']) =>
    replies[name === 'LOCK' ? subcommand : name];
const held = async (keys: ClusterKeys): Promise<HeldLock> =>
  (await keys.locks.acquire('job', { ttlMs })) as HeldLock;

test('a holder that is cut off learns it before its lease can end, counted from when the call was sent', async () => {
  const { keys, calls } = await clusterOf(([, subcommand]) => {
    if (subcommand !== 'ACQUIRE') return undefined;
    vi.advanceTimersByTime(900);
    return 7;
  });
  const lock = await held(keys);
  expect(lock.remainingMs()).toBe(3100);
  vi.advanceTimersByTime(2299);
  expect(lock.lost.aborted).toBe(false);
  vi.advanceTimersByTime(1);
  expect(lock.lost.reason).toMatchObject({ code: 'LOCK_LOST' });
  expect(lock.remainingMs()).toBe(800);
  // The holder may still be at work.
  expect(calls.map(([, , subcommand]) => subcommand)).not.toContain('RELEASE');
});

test('a renewed lease counts from when the renewal was sent, however late its reply is', async () => {
  const { keys } = await clusterOf(([, subcommand]) => {
    if (subcommand === 'RENEW') vi.advanceTimersByTime(300);
    return 7;
  });
  const lock = await held(keys);
  vi.advanceTimersByTime(1000);
  await until(() => lock.remainingMs() > ttlMs - 1000);
  expect(lock.remainingMs()).toBe(ttlMs - 300);
});

test('a holder leaves a node that hangs, and keeps its lock', async () => {
  const { keys, calls } = await clusterOf(answering({ ACQUIRE: 7 }), answering({ RENEW: 7 }));
  const lock = await held(keys);
  vi.advanceTimersByTime(1000);
  await until(() => calls.length === 2);
  vi.advanceTimersByTime(400);
  await until(() => lock.remainingMs() === ttlMs);
  expect(calls.at(-1)).toEqual(['n2', 'LOCK', 'RENEW', 'job', lock.owner]);
});

test.each([new ErrorReply('LOCKLOST not held', 'received'), 8])(
  'a renewal that answers %j ends the lease at once',
  async (RENEW) => {
    const lock = await held((await clusterOf(answering({ ACQUIRE: 7, RENEW }))).keys);
    vi.advanceTimersByTime(1000);
    await until(() => lock.lost.aborted);
    expect(lock.remainingMs()).toBe(0);
  },
);

describe('when the machine sleeps', () => {
  const HOUR_MS = 3_600_000;

  /** `ahead` moves the wall clock and the uptime, but neither the monotonic clock nor the timers. */
  async function sleeper(behaviour: Behaviour, isRemote = true) {
    const ahead = { wallMs: 0, uptimeMs: 0 };
    const sleepClocksMs = () => Object.values(ahead).map((ms) => performance.now() + ms);
    const host = { ...processHost, sleepClocksMs, connect: vi.fn(processHost.connect) };
    return { ahead, host, ...(await clusterWithin(10_000, [behaviour], { host, isRemote })) };
  }

  test.each([
    ['both clocks show', { wallMs: ttlMs, uptimeMs: ttlMs }],
    ['the wall clock hides', { wallMs: -HOUR_MS, uptimeMs: ttlMs }],
    ['only the wall clock shows', { wallMs: ttlMs }],
  ])('a sleep that %s ends the lease, and its holder is told without asking', async (_, sleep) => {
    const { ahead, keys } = await sleeper(answering({ ACQUIRE: 7 }));
    const lock = await held(keys);
    vi.advanceTimersByTime(3 * SLEEP_CHECK_MS);
    Object.assign(ahead, sleep);
    expect(lock.remainingMs()).toBe(0);
    vi.advanceTimersByTime(SLEEP_CHECK_MS);
    expect(lock.lost.reason).toMatchObject({ code: 'LOCK_LOST', message: expect.stringContaining('slept') });
  });

  test('a wall clock that is set back does not prolong the lease', async () => {
    const { ahead, keys } = await sleeper(answering({ ACQUIRE: 7 }));
    const lock = await held(keys);
    ahead.wallMs = -HOUR_MS;
    vi.advanceTimersByTime(3200);
    expect([lock.remainingMs(), lock.lost.aborted]).toEqual([800, true]);
  });

  test('after a short sleep, the lease is renewed at once', async () => {
    const { ahead, keys } = await sleeper(() => 7);
    const lock = await held(keys);
    ahead.uptimeMs = 2000;
    vi.advanceTimersByTime(SLEEP_CHECK_MS + 1);
    await until(() => lock.remainingMs() === ttlMs);
    expect(lock.lost.aborted).toBe(false);
  });

  test('a short sleep during a renewal brings the loss nearer, and sends no second renewal', async () => {
    const { ahead, calls, host, keys } = await sleeper(answering({ ACQUIRE: 7 }));
    const lock = await held(keys);
    vi.advanceTimersByTime(1000);
    await until(() => calls.length === 2);
    ahead.uptimeMs = 2000;
    await vi.advanceTimersByTimeAsync(199);
    expect(lock.lost.aborted).toBe(false);
    vi.advanceTimersByTime(1);
    expect(lock.lost.aborted).toBe(true);
    // The first renewal still has the only connection.
    expect(host.connect).toHaveBeenCalledOnce();
  });

  test('a grant from before the sleep is not trusted', async () => {
    const { ahead, calls, keys } = await sleeper(() => {
      ahead.uptimeMs = ttlMs;
      return calls.length > 1 ? 8 : 7;
    });
    expect((await held(keys)).token).toBe(8);
  });

  test('a lock of a local cluster stays held, because its nodes have slept too', async () => {
    const { ahead, keys } = await sleeper(() => 7, false);
    const lock = await held(keys);
    Object.assign(ahead, { wallMs: HOUR_MS, uptimeMs: HOUR_MS });
    vi.advanceTimersByTime(SLEEP_CHECK_MS);
    lock.check();
    expect([lock.remainingMs(), lock.lost.aborted]).toEqual([ttlMs - SLEEP_CHECK_MS, false]);
  });
});

test('a call of unknown outcome is repeated with the same owner', async () => {
  const { keys, calls } = await clusterOf(
    (_, socket) => void socket.destroy(),
    () => new ErrorReply('CLUSTERDOWN no leader'),
    () => 7,
  );
  const { owner, token } = await whileTimePasses(held(keys));
  expect(token).toBe(7);
  expect(new Set(calls.map((call) => call[4]))).toEqual(new Set([owner]));
});

test('a grant that arrives late is not trusted', async () => {
  const { keys, calls } = await clusterOf(() => {
    if (calls.length > 1) return 8;
    vi.advanceTimersByTime(ttlMs);
    return 7;
  });
  expect((await held(keys)).token).toBe(8);
});

test('a waiter leaves the queue when it is aborted, refused, or out of time', async () => {
  const replies: Record<string, Reply> = { RELEASE: 1 };
  const { keys, calls } = await clusterOf(answering(replies));
  const expectLeft = (): void => {
    const [[, , , , owner] = [], ...later] = calls.splice(0);
    expect(later.at(-1)).toEqual(['n1', 'LOCK', 'RELEASE', 'job', owner]);
  };
  const waiter = new AbortController();
  const aborted = keys.locks.acquire('job', { ttlMs, signal: waiter.signal });
  await until(() => calls.length === 1);
  waiter.abort(new Error('enough'));
  await expect(aborted).rejects.toThrow('enough');
  expectLeft();
  replies.ACQUIRE = new ErrorReply('ERR too many waiters');
  await expect(held(keys)).rejects.toThrow('too many waiters');
  expectLeft();
  replies.ACQUIRE = null;
  expect(await whileTimePasses(keys.locks.acquire('job', { ttlMs, waitMs: 10 }))).toBeNull();
  expectLeft();
});

test('breaking names the holder, so that a repeated call spares the next one', async () => {
  const INFO = new MapReply([
    ['holder', new MapReply([['token', 7]])],
    ['waiters', []],
  ]);
  const { keys, calls } = await clusterOf(answering({ INFO, BREAK: 7 }));
  expect(await keys.locks.break('job')).toBe(7);
  expect(calls.at(-1)).toEqual(['n1', 'LOCK', 'BREAK', 'job', '7']);
});

test('a fenced write is never sent without its fence, nor again after an unknown outcome', async () => {
  const replies: Record<string, Reply> = {
    MULTI: OK,
    FENCE: new ErrorReply('ERR unknown command'),
    SET: QUEUED,
  };
  const { keys, calls } = await clusterOf(answering(replies), answering(replies));
  const put = (): Promise<boolean> => keys.put('a', '1', { fence: { name: 'job', token: 7 } });
  await expect(put()).rejects.toMatchObject({ code: 'REFUSED' });
  expect(calls.splice(0).map(([, name]) => name)).toEqual(['MULTI', 'FENCE']);
  Object.assign(replies, { FENCE: QUEUED, EXEC: new ErrorReply('UNKNOWNOUTCOME the leader changed') });
  await expect(put()).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  expect(calls.map(([, name]) => name)).toEqual(['MULTI', 'FENCE', 'SET', 'EXEC']);
});

test('a release that no node confirms rejects, and the next call tries again', async () => {
  let release: Reply = new ErrorReply('CLUSTERDOWN no majority');
  const { keys, calls } = await clusterOf(([, subcommand]) => (subcommand === 'RELEASE' ? release : 7));
  const lock = await held(keys);
  await expect(whileTimePasses(lock.release())).rejects.toMatchObject({ code: 'RELEASE_UNCONFIRMED' });
  release = 1;
  calls.length = 0;
  await lock.release();
  await lock.release();
  expect(new Set(calls.map((call) => call[2]))).toEqual(new Set(['RELEASE']));
  expect(await keys.locks.releaseAll()).toEqual([]);
});

test.each([
  ['a lock', (keys: ClusterKeys) => keys.locks.acquire('job', { ttlMs: 60_000 })],
  ['a watch', (keys: ClusterKeys) => keys.watchChanges({ key: 'job' })[Symbol.asyncIterator]().next()],
])('%s that no node answers gives up soon after the timeout', async (_, begin) => {
  const { keys, calls } = await clusterWithin(1000, [() => undefined]);
  const startedMs = performance.now();
  const failing = begin(keys);
  await until(() => calls.length > 0);
  await expect(whileTimePasses<unknown>(failing)).rejects.toMatchObject({ code: 'TIMEOUT' });
  expect(performance.now() - startedMs).toSatisfy((tookMs: number) => tookMs >= 1000 && tookMs < 1400);
});
