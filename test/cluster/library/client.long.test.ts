/** `connect`, and the locks and changes of a test cluster. */
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { connect, type Lock, startCluster, type TestCluster } from '../../../src/cluster/library/index.js';
import { eventually } from '../../eventually.js';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ nodes: 1 });
});

afterAll(() => cluster.stop());

const waitersOf = async (name: string): Promise<unknown> =>
  ((await cluster.exec('LOCK', 'INFO', name)) as { waiters: unknown }).waiters;

function lossOf({ signal }: Lock): Promise<unknown> {
  return eventually(() => expect(signal.aborted).toBe(true)).then(() => signal.reason);
}

test('a method refuses an option or an argument that it would ignore, and does nothing', async () => {
  const client = await connect(cluster.url);
  onTestFinished(() => client.close());
  await cluster.put('owner', 'first');
  const call = async (target: object, method: string, ...values: unknown[]): Promise<unknown> => {
    const result = Reflect.get(target, method)(...values);
    return result.next?.() ?? result;
  };
  const calls: (readonly [object, string, ...unknown[]])[] = [
    ...[cluster, client].flatMap((one) => [
      [one, 'put', 'owner', 'second', { nx: true }] as const,
      [one, 'put', 'owner', 'second', 'NX'] as const,
      [one, 'put', 'owner', 'second', { ifAbsent: true, ifValue: 'first' }] as const,
      [one, 'get', 'owner', { db: 1 }] as const,
      [one, 'lock', 'job', { ttl: 500 }] as const,
      [one, 'elect', 'job', 'me', { wait: 0 }] as const,
      [one, 'observe', 'job', { initial: true }] as const,
      [one, 'watch', { key: 'owner', since: 1 }] as const,
    ]),
    [cluster, 'kill', 'n1', 'n2'],
    [cluster, 'stop', 'n1', { force: true }],
    [cluster, 'isolate', 'n1', { forMs: 5 }],
    [cluster, 'evict', { keys: 'own*' }],
    [cluster, 'waitFor', 'healthy', { timeoutMs: 5 }],
    [cluster, 'waitForStrike', 'f1', { timeout: 5 }],
    [{ connect }, 'connect', cluster.url, { db: 1 }],
    [{ startCluster }, 'startCluster', { node: 1 }],
  ];
  for (const words of calls)
    await expect(call(...words), words[1]).rejects.toMatchObject({
      code: expect.stringMatching(/^(UNKNOWN_OPTION|UNEXPECTED_ARGUMENT|USAGE)$/),
    });
  await expect(call(client, 'put', 'owner', 'second', { nx: true })).rejects.toMatchObject({
    hint: expect.stringContaining('ifAbsent'),
  });
  expect(await Promise.all(['owner'].map(client.get))).toEqual(['first']);
});

test('candidates lead in turn, an aborted one leaves the queue, and a former leader cannot write', async () => {
  await using client = await connect(cluster.url);
  const leaders = client.observe('job');
  expect((await leaders.next()).value).toBeNull();
  const first = await cluster.elect('job', 'größe');
  expect((await leaders.next()).value).toEqual({ value: 'größe', token: first.token });
  await expect(client.lock('job', { waitMs: 0 })).rejects.toMatchObject({ code: 'LOCK_BUSY' });

  const impatient = new AbortController();
  const aborted = client.lock('job', { signal: impatient.signal, ttlMs: 600_000 }).catch((error) => error);
  await eventually(async () => expect(await waitersOf('job')).toHaveLength(1));
  const waiting = client.elect('job', 'second');
  await eventually(async () => expect(await waitersOf('job')).toHaveLength(2));
  impatient.abort('enough');
  expect(await aborted).toBe('enough');
  expect(await waitersOf('job')).toHaveLength(1);

  expect(await cluster.put('a', '1', { fence: first })).toBe(true);
  await first.release();
  const second = await waiting;
  expect(second.token).toBeGreaterThan(first.token);
  expect(first.signal.aborted).toBe(false);
  await expect(cluster.put('a', '5', { fence: first })).rejects.toMatchObject({ code: 'FENCED' });
  expect(await client.execFenced(second, 'INCR', 'a')).toBe(2);

  await client.close();
  expect(await lossOf(second)).toMatchObject({ code: 'LOCK_LOST' });
  expect(await cluster.exec('LOCK', 'LIST')).toEqual([]);
  expect((await leaders.next()).done).toBe(true);
  await expect(client.get('a')).rejects.toMatchObject({ code: 'CLIENT_CLOSED' });
});

test('a program that never yields sees that its lock is lost', async () => {
  await using lock = await cluster.lock('busy', { ttlMs: 1000 });
  const paused = cluster.pause('all');
  const cell = new Int32Array(new SharedArrayBuffer(4));
  for (let turn = 0; turn < 1000 && !lock.signal.aborted; turn += 1) Atomics.wait(cell, 0, 0, 20);
  const { reason } = lock.signal;
  await cluster.resume(await paused);
  expect(reason).toMatchObject({ code: 'LOCK_LOST' });
});

test('a lock is not taken for lost if the notification of an earlier answer comes late', async () => {
  await using lock = await cluster.lock('woken');
  const wait = vi.spyOn(Atomics, 'wait');
  onTestFinished(() => wait.mockRestore());
  // Several times, since the other thread may answer before this one looks.
  for (let turn = 0; turn < 20; turn += 1) {
    wait.mockReturnValueOnce('ok');
    expect(lock.signal.aborted).toBe(false);
  }
});

test('changes that have arrived together keep their order, and end with the client', async () => {
  const client = await connect(cluster.url);
  const changes = client.watch({ prefix: 'batch:' });
  await client.exec('MSET', ...[...'abcd'].flatMap((name) => [`batch:${name}`, name]));
  const first = await Promise.all([changes.next(), changes.next(), changes.next()]);
  expect(first.map(({ value }) => value.value)).toEqual(['a', 'b', 'c']);
  await client.close();
  expect(await changes.next()).toEqual({ done: true, value: undefined });
});

test('a watch misses no write that follows it, also by name and under fake timers', async () => {
  vi.stubEnv('CONCLAVE_HOME', cluster.environment.CONCLAVE_HOME).useFakeTimers();
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  await using client = await connect('default');
  const ending = new AbortController();
  const changes = client.watch({ prefix: 'config/', signal: ending.signal });
  await Promise.all([client.put('config/a', 'ü'), client.exec('DEL', 'config/a')]);
  expect((await changes.next()).value).toMatchObject({ type: 'put', key: 'config/a', value: 'ü' });
  expect((await changes.next()).value).toMatchObject({ type: 'delete', key: 'config/a' });
  const pending = changes.next();
  ending.abort();
  expect((await pending).done).toBe(true);
});

test.for<[string, () => Promise<unknown>]>([
  ['BAD_ADDRESS', () => connect(['127.0.0.1'])],
  ['BAD_LOCK_NAME', () => cluster.lock('')],
  ['BAD_DURATION', () => cluster.lock('a', { ttlMs: 10 })],
  ['BAD_NUMBER', () => cluster.lock('a', { waitMs: Number.NaN })],
  ['BAD_FENCE', () => cluster.put('a', '1', { fence: Promise.resolve() as never })],
  ['USAGE', () => cluster.watch({} as never).next()],
])('a wrong argument is refused with %s', async ([code, call]) => {
  await expect(call()).rejects.toMatchObject({ code, kind: 'usage' });
});
