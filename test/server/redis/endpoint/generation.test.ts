/** A node starts no command of a connection that the endpoint has given up, and tells the engine where the others come from. */
import { expect, it, vi } from 'vitest';
import { startHost, until } from '../harness.js';

it('runs nothing of a connection that it accepts only after the fence', async () => {
  const host = await startHost({ isFenced: (generation) => generation < 8 });
  const [old, present] = [await host.connect(), await host.connect()];
  old.send('ENDPOINT GENERATION 7', 'SET k old');
  await until(() => old.ended);
  await present.call('ENDPOINT GENERATION 8');
  expect(await present.call('GET k')).toBeNull();
});

it('starts no command that has waited in the node when the fence comes', async () => {
  let isFenced = false;
  const host = await startHost({ isFenced: () => isFenced });
  const [old, other] = [await host.connect(), await host.connect()];
  await old.call('ENDPOINT GENERATION 7');
  await other.call('CLIENT PAUSE 100000 WRITE');
  old.send('PING', 'SET k old');
  await old.next(1);
  isFenced = true;
  await other.call('CLIENT UNPAUSE');
  await until(() => old.ended);
  expect(await other.call('GET k')).toBeNull();
});

it.each([
  ['SET k 1'],
  ['MULTI', 'SET k 1', 'EXEC'],
  ['RPUSH jobs a', 'BLPOP jobs 0'],
  ['LOCK ACQUIRE job me 1000', 'LOCK RENEW job me', 'LOCK RELEASE job me', 'LOCK BREAK job'],
])('gives the engine the generation of %s', async (...commands) => {
  const host = await startHost();
  const write = vi.spyOn(host.engine, 'write');
  const client = await host.connect();
  for (const command of ['ENDPOINT GENERATION 7', ...commands]) await client.call(command);
  expect(new Set(write.mock.calls.map(([{ requester }]) => requester?.generation))).toEqual(new Set([7]));
});

it.each([
  ['PING', true],
  ['ENDPOINT GENERATION 7', false],
])('after %s and the end of its input, a client may have gone on elsewhere: %s', async (first, hasLeft) => {
  const host = await startHost();
  const write = vi.spyOn(host.engine, 'write');
  const client = await host.connect();
  client.send(first, 'SET k 1');
  client.socket.end();
  await until(() => client.ended);
  expect(write.mock.calls.map(([{ requester }]) => requester?.hasLeft)).toEqual([hasLeft]);
});
