/** LOCK and FENCE as clients send them. */
import { expect, test } from 'vitest';
import { blockingMsOf } from '../../../src/base/resp/blocking-time.js';
import { startHost } from './harness.js';

const FENCED = expect.stringMatching(/^-FENCED /);

test('a transaction with the token of a former holder does nothing, wherever its fence stands', async () => {
  const client = await (await startHost()).connect();
  const token = await client.call('LOCK ACQUIRE a x 60000');
  const write = async (): Promise<unknown> =>
    (await client.ask('MULTI', 'INCR k', `FENCE a ${token}`, 'ECHO e', 'INCR k', 'EXEC')).at(-1);
  expect(await write()).toEqual([1, 'OK', 'e', 2]);
  await client.ask('FLUSHALL');
  expect(await write()).toEqual([1, 'OK', 'e', 2]);
  await client.ask('LOCK BREAK a', 'LOCK ACQUIRE a y 60000');
  expect(await write()).toEqual(FENCED);
  expect(await client.ask('MULTI', `FENCE a ${token}`, 'EXEC', 'GET k')).toEqual([
    'OK',
    'QUEUED',
    FENCED,
    '2',
  ]);
});

test('an invalid fence discards its transaction, and so does LOCK', async () => {
  const client = await (await startHost()).connect();
  for (const line of ['FENCE a x', 'LOCK ACQUIRE a x 1000']) {
    const [, refusal, , result] = await client.ask('MULTI', line, 'SET k v', 'EXEC');
    expect([refusal, result]).toEqual([expect.stringMatching(/^-ERR/), expect.stringMatching(/^-EXECABORT/)]);
  }
});

test('invalid arguments get an error that names the limit', async () => {
  const client = await (await startHost()).connect();
  const cases = [
    [`ACQUIRE ${'n'.repeat(257)} x 1000`, 'name of a lock must have 1 to 256 bytes, not 257'],
    ['ACQUIRE a  1000', 'owner of a lock must have 1 to 256 bytes, not 0'],
    [`ACQUIRE a x 1000 VALUE ${'v'.repeat(1025)}`, 'value of a lock must have 0 to 1024 bytes'],
    ['ACQUIRE a x 99', 'from 100 to 86400000'],
    ['ACQUIRE a x 1e3', 'from 100 to 86400000'],
    ['ACQUIRE a x 1000 WAIT -1', 'from 0 to 86400000'],
    ['ACQUIRE a x 1000 WAIT', 'syntax error'],
    ['ACQUIRE a x 1000 SOON 1', 'syntax error'],
    ['BREAK a 1 2', 'syntax error'],
    ['OBSERVE a 9007199254740992 1', 'a token must be an integer'],
    ['FLOOR 9000000000000001', 'from 0 to 9000000000000000'],
  ];
  for (const [line, error] of cases) expect(await client.call(`LOCK ${line}`)).toContain(error);
  expect(await client.call('LOCK LIST')).toEqual([]);
});

test('a waiter counts as blocked until it gets the lock or leaves, and keeps its place', async () => {
  const host = await startHost();
  const [holder, leaver, waiter] = [await host.connect(), await host.connect(), await host.connect()];
  const awaitBlocked = (count: number): Promise<unknown> =>
    expect.poll(() => holder.call('INFO clients'), { timeout: 30_000 }).toContain(`blocked_clients:${count}`);
  await holder.ask('HELLO 3', 'LOCK ACQUIRE a x 60000 VALUE \xff"\0');
  waiter.send('LOCK ACQUIRE a y 60000 WAIT 60000');
  await awaitBlocked(1);
  leaver.send('LOCK ACQUIRE a z 60000 WAIT 60000');
  await awaitBlocked(2);
  leaver.destroy();
  await awaitBlocked(1);
  const lease = { value: '', ttl: 60_000, remaining: expect.any(Number) };
  expect(await holder.call('LOCK INFO a')).toEqual({
    name: 'a',
    holder: { ...lease, owner: 'x', token: expect.any(Number), value: '\xff"\0' },
    waiters: ['y', 'z'].map((owner) => ({ ...lease, owner })),
  });
  await holder.call('LOCK RELEASE a x');
  expect(await waiter.next(1)).toEqual([expect.any(Number)]);
});

test('a client knows how long a call may wait', () => {
  const lines = ['ACQUIRE WAIT 5 900 VALUE WAIT wait 70', 'OBSERVE a 1 80', 'ACQUIRE a WAIT 900', 'LIST'];
  expect(lines.map((line) => blockingMsOf(['LOCK', ...line.split(' ')]))).toEqual([70, 80, 0, 0]);
});
