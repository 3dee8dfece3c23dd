import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { Deadline } from '../../../src/base/system/poll.js';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import { DRAIN_TIMES } from '../../../src/contracts/draining/draining.js';
import { awaitReaders } from '../../../src/contracts/draining/unread-replies.js';
import { eventually } from '../../eventually.js';
import { oneClient } from './one-client.js';

/** The node has answered the greeting. */
async function relayedClient(allowHalfOpen: boolean) {
  const parts = await oneClient({ allowHalfOpen });
  const link = await parts.link;
  await once(link, 'data');
  link.write('+OK\r\n+OK\r\n');
  return { ...parts, link };
}

test('a client that only writes learns that its node has reset the connection', async () => {
  const { client, kept, link } = await relayedClient(false);
  const bytes = Buffer.alloc(64 * 1024 * 1024);
  // These stand for the replies that the client has not read.
  kept.write(bytes);
  client.write(bytes);
  link.resetAndDestroy();
  await eventually(() => expect(client.destroyed).toBe(true));
});

test('a client gets the replies that had arrived when its node reset the connection, and then the reset', async () => {
  const { client, link } = await relayedClient(false);
  link.write(':1\r\n');
  expect(String(await once(client, 'data'))).toBe(':1\r\n');
  link.resetAndDestroy();
  expect(await once(client, 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
});

test('replies that the endpoint still holds leave before a reset', async () => {
  const { client, kept, link } = await relayedClient(false);
  const received: string[] = [];
  client.on('data', (bytes) => received.push(String(bytes)));
  // The reply stays in the endpoint, as it does until the end of a turn with several clients.
  kept.cork();
  link.write(':1\r\n');
  while (kept.writableLength === 0) await nextTurn();
  link.resetAndDestroy();
  await eventually(() => expect([client.destroyed, received]).toEqual([true, [':1\r\n']]));
});

test('what a client sends after its node has closed is dropped, and does not reset the connection', async () => {
  const { client, kept, link, timeouts } = await relayedClient(true);
  const linger = vi.spyOn(timeouts, 'start');
  link.end(':1\r\n');
  await once(kept, 'finish');
  expect(await new Promise((resolve) => client.write(Buffer.alloc(16 * 1024 * 1024), resolve))).toBeFalsy();
  expect(String(await once(client, 'data'))).toBe(':1\r\n');
  expect(linger.mock.calls.map(([timeoutMs]) => timeoutMs)).toEqual([DRAIN_TIMES.readMs]);
});

test('an endpoint that stops waits for a client that got a reply just before, until that closes', async () => {
  const NEVER = 3_600_000;
  const { client, connection, kept, link } = await relayedClient(true);
  link.end(':1\r\n');
  await once(kept, 'finish');
  await awaitReaders([connection], 0, new Deadline(NEVER), processScheduler);
  const done = awaitReaders([connection], NEVER, new Deadline(NEVER), processScheduler);
  expect(await Promise.race([done.then(() => 'done'), nextTurn()])).toBeUndefined();
  client.end();
  await done;
});

test('a client that has reset its connection still counts until the node has ended its last writes', async () => {
  const { client, link, route } = await relayedClient(false);
  client.write('SET k 1\r\n');
  await once(link, 'data');
  client.resetAndDestroy();
  await once(link, 'end');
  expect(route.isOccupied).toBe(true);
  link.end('+OK\r\n');
  await eventually(() => expect(route.isOccupied).toBe(false));
});
