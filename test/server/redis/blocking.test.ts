/** Blocking commands on connections: pipelines, clients that leave, pauses and the end of the node. */
import { expect, it } from 'vitest';
import { NULL_ARRAY } from '../../../src/base/resp/reply.js';
import { eventually } from '../../eventually.js';
import { type Host, startHost, type TestClient, turns, until } from './harness.js';

async function start(): Promise<readonly [Host, waiter: TestClient, other: TestClient]> {
  const host = await startHost();
  return [host, await host.connect(), await host.connect()];
}

function untilBlocked(client: TestClient, count: number): Promise<void> {
  return eventually(async () =>
    expect(await client.call('INFO clients')).toContain(`blocked_clients:${count}\r`),
  );
}

it('commands behind a blocked one wait for it, and the pusher finds its element taken', async () => {
  const [, waiter, other] = await start();
  waiter.send('SET before 1', 'BLPOP q 0', 'SET after 1');
  await untilBlocked(other, 1);
  expect(await other.call('CLIENT LIST')).toMatch(/flags=b .*cmd=blpop/);
  expect(await other.ask('EXISTS before after', 'RPUSH q a b', 'LRANGE q 0 -1')).toEqual([1, 2, ['b']]);
  expect(await waiter.next(3)).toEqual(['OK', ['q', 'a'], 'OK']);
  await untilBlocked(other, 0);
});

it('the pusher finds its element at the end of a chain of moves', async () => {
  const [host, waiter, other] = await start();
  waiter.send('BLMOVE a b LEFT LEFT 0');
  (await host.connect()).send('BRPOPLPUSH b c 0');
  await untilBlocked(other, 2);
  expect(await other.ask('RPUSH a x', 'LRANGE c 0 -1')).toEqual([1, ['x']]);
});

it('a client that has left takes nothing, even with a long pipeline behind its command', async () => {
  const [, waiter, other] = await start();
  waiter.send('BLPOP q 0', ['SET', 'after', 'x'.repeat(300_000)], 'BLPOP q 0');
  await untilBlocked(other, 1);
  waiter.socket.end();
  await until(() => waiter.ended);
  expect(waiter.received).toBe('');
  expect(await other.ask('RPUSH q a', 'LLEN q', 'EXISTS after')).toEqual([1, 1, 0]);
});

it('CLIENT UNBLOCK ends the wait like a timeout, or with an error', async () => {
  const [, waiter, other] = await start();
  const id = await waiter.call('CLIENT ID');
  for (const reason of ['TIMEOUT', 'ERROR']) {
    waiter.send('BLPOP q 0');
    await untilBlocked(other, 1);
    expect(await other.call(`CLIENT UNBLOCK ${id} ${reason}`)).toBe(1);
  }
  expect(await waiter.next(2)).toEqual([NULL_ARRAY, '-UNBLOCKED client unblocked via CLIENT UNBLOCK']);
  expect(await other.ask('RPUSH q a', 'LLEN q')).toEqual([1, 1]);
});

it('during a pause of writes, a blocked client takes nothing that another node has pushed', async () => {
  const [host, waiter, other] = await start();
  waiter.send('BLPOP q 0');
  await untilBlocked(other, 1);
  await other.call('CLIENT PAUSE 100000 WRITE');
  host.engine.apply({ kind: 'single', database: 0, arguments: ['RPUSH', 'q', 'a'] });
  await turns();
  expect(await other.ask('LLEN q', 'CLIENT UNPAUSE')).toEqual([1, 'OK']);
  expect(await waiter.next(1)).toEqual([['q', 'a']]);
});

it('wrong arguments and types are answered at once, and a transaction does not block', async () => {
  const [, client] = await start();
  const replies = await client.ask(
    'SET s 1',
    'BLPOP q s 0',
    'BLPOP q -1',
    'BLMOVE a b UP LEFT 0',
    'MULTI',
    'BLPOP q 0',
    'EXEC',
  );
  expect(replies[1]).toMatch(/^-WRONGTYPE/);
  expect(replies.slice(2)).toEqual([
    '-ERR timeout is negative',
    '-ERR syntax error',
    'OK',
    'QUEUED',
    [NULL_ARRAY],
  ]);
});

it('a node that stops closes the connection of a blocked client without a reply', async () => {
  const [host, waiter, other] = await start();
  waiter.send('BLPOP q 0');
  await untilBlocked(other, 1);
  await host.server.close();
  await until(() => waiter.ended);
  expect(waiter.received).toBe('');
});

it.each(['XGROUP CREATE s g $ MKSTREAM', 'EVAL return 0'])(
  'CLIENT PAUSE WRITE holds %s back',
  async (request) => {
    const host = await startHost();
    const [writer, other] = [await host.connect(), await host.connect()];
    await other.call('CLIENT PAUSE 60000 WRITE');
    expect(await writer.ask('XGROUP HELP')).toHaveLength(1);
    writer.send('GET before', request);
    await writer.next(1);
    await other.call('GET after');
    expect(host.engine.asked.filter((each) => each.startsWith('write') && !each.includes('HELP'))).toEqual(
      [],
    );
    await other.call('CLIENT UNPAUSE');
    expect(await writer.next(1)).toHaveLength(1);
  },
);
