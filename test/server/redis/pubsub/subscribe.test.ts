import { describe, expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { eventually } from '../../../eventually.js';
import { type HostOptions, startHost, until } from '../harness.js';

async function pair(options: HostOptions = {}) {
  const host = await startHost(options);
  return { host, subscriber: await host.connect(), publisher: await host.connect() };
}

it('delivers by channel, pattern and sharded channel, and counts the deliveries', async () => {
  const { publisher, subscriber } = await pair();
  subscriber.send('SUBSCRIBE a b', 'PSUBSCRIBE a*', 'SSUBSCRIBE a');
  expect(await subscriber.next(4)).toEqual([
    ['subscribe', 'a', 1],
    ['subscribe', 'b', 2],
    ['psubscribe', 'a*', 3],
    ['ssubscribe', 'a', 1],
  ]);
  expect(await publisher.ask('PUBLISH a \xff', 'SPUBLISH a 2', 'PUBLISH c 3', 'PUBLISH ab 4')).toEqual([
    2, 1, 0, 1,
  ]);
  expect(await subscriber.next(4)).toEqual([
    ['message', 'a', '\xff'],
    ['pmessage', 'a*', 'a', '\xff'],
    ['smessage', 'a', '2'],
    ['pmessage', 'a*', 'ab', '4'],
  ]);
  expect(
    await publisher.ask('PUBSUB CHANNELS b*', 'PUBSUB NUMSUB a c', 'PUBSUB NUMPAT', 'PUBSUB SHARDCHANNELS'),
  ).toEqual([['b'], ['a', 1, 'c', 0], 1, ['a']]);
  subscriber.send('UNSUBSCRIBE', 'UNSUBSCRIBE');
  expect(await subscriber.next(3)).toEqual([
    ['unsubscribe', 'a', 2],
    ['unsubscribe', 'b', 1],
    ['unsubscribe', null, 1],
  ]);
  expect(await publisher.call('PUBLISH b 5')).toBe(0);
});

it('allows a subscriber only a few commands in RESP2, until RESET', async () => {
  const { publisher, subscriber } = await pair();
  expect(await subscriber.ask('SUBSCRIBE a', 'GET k', 'PING', 'RESET', 'GET k')).toEqual([
    ['subscribe', 'a', 1],
    expect.stringMatching(/^-ERR Can't execute 'get': only /),
    ['pong', ''],
    'RESET',
    null,
  ]);
  expect(await publisher.call('PUBLISH a 1')).toBe(0);
});

it('pushes messages in RESP3, also past a command that waits', async () => {
  const { publisher, subscriber } = await pair();
  await subscriber.call('HELLO 3');
  subscriber.send('SUBSCRIBE a');
  expect(await subscriber.ask('PING', 'GET k')).toEqual(['PONG', null]);
  subscriber.send('WAIT 9 0');
  await eventually(async () => expect(await publisher.call('INFO clients')).toContain('blocked_clients:1'));
  await publisher.call('PUBLISH a 1');
  await until(() => subscriber.pushes.length === 2);
  expect(subscriber.pushes[1]).toEqual(['message', 'a', '1']);
});

it('never lets a confirmation overtake a reply that waits for room', async () => {
  const { publisher, subscriber } = await pair({ limits: { outputBytesMax: 3000 } });
  await publisher.call(['SET', 'k', 'x'.repeat(100_000)]);
  const replies = await subscriber.ask('GET k', 'GET k', 'SUBSCRIBE a');
  expect(replies.map((reply) => (reply as string).length)).toEqual([100_000, 100_000, 3]);
});

it('delivers the messages of a transaction only if it is carried out', async () => {
  const { publisher, subscriber } = await pair();
  await subscriber.call('SUBSCRIBE a');
  await publisher.ask('WATCH k', 'SET k 1', 'MULTI', 'PUBLISH a aborted', 'EXEC');
  expect((await publisher.ask('MULTI', 'PUBLISH a done', 'DEL none', 'EXEC'))[3]).toEqual([1, 0]);
  expect(await subscriber.next(1)).toEqual([['message', 'a', 'done']]);
});

describe('on a node that lags behind', () => {
  it('gives a subscriber nothing from before SUBSCRIBE, and everything from before UNSUBSCRIBE', async () => {
    const { host, subscriber } = await pair();
    const { engine } = host;
    engine.answers = 'manually';
    for (const [command, message] of [
      ['SUBSCRIBE a', 'old'],
      ['UNSUBSCRIBE a', 'new'],
    ] as const) {
      subscriber.send(command);
      await until(() => engine.open === 1);
      engine.apply({ kind: 'single', database: 0, arguments: ['PUBLISH', 'a', message] });
      engine.release();
    }
    expect(await subscriber.next(3)).toEqual([
      ['subscribe', 'a', 1],
      ['message', 'a', 'new'],
      ['unsubscribe', 'a', 0],
    ]);
  });

  it('no longer counts a subscription that is about to end', async () => {
    const { host, publisher, subscriber } = await pair();
    await subscriber.ask('SUBSCRIBE a', 'SUBSCRIBE b');
    host.engine.answers = 'manually';
    subscriber.send('UNSUBSCRIBE a');
    await until(() => host.engine.open === 1);
    host.engine.answers = 'at once';
    expect(await publisher.ask('PUBLISH a 1', 'PUBLISH b 1')).toEqual([0, 1]);
  });

  it('lets SUBSCRIBE wait for a majority, but not UNSUBSCRIBE', async () => {
    const { host, subscriber } = await pair();
    await subscriber.call('SUBSCRIBE a');
    host.engine.refusal = new ErrorReply('CLUSTERDOWN no majority');
    expect(await subscriber.call('UNSUBSCRIBE')).toEqual(['unsubscribe', 'a', 0]);
    const asked = host.engine.asked.length;
    subscriber.send('SUBSCRIBE b');
    await until(() => host.engine.asked.length >= asked + 2);
    expect(subscriber.replies).toHaveLength(2);
    host.engine.refusal = null;
    expect(await subscriber.next(1)).toEqual([['subscribe', 'b', 1]]);
  });

  it('keeps no subscription of a client that has left meanwhile', async () => {
    const { host, publisher, subscriber } = await pair();
    host.engine.answers = 'manually';
    subscriber.send('SUBSCRIBE a');
    await until(() => host.engine.open === 1);
    subscriber.socket.resetAndDestroy();
    await until(() => host.server.connections === 1);
    host.engine.release();
    expect(await publisher.call('PUBSUB CHANNELS')).toEqual([]);
  });

  it('disconnects subscribers, and only them, if it skips messages', async () => {
    const { host, publisher, subscriber } = await pair();
    await subscriber.call('SUBSCRIBE a');
    host.engine.audience?.missed();
    await until(() => subscriber.ended || subscriber.closed);
    expect(await publisher.call('PUBLISH a 1')).toBe(0);
  });
});

describe('limits', () => {
  it.each([{ outputBytesMax: 4 << 20 }, { outputBytesTotalMax: 2 << 20 }])(
    'disconnect a subscriber that does not read: %o',
    async (limits) => {
      const { host, publisher, subscriber } = await pair({
        limits: { outputBytesMax: 1 << 30, halfRequestMs: 600_000, ...limits },
      });
      await subscriber.call('SUBSCRIBE a');
      subscriber.socket.pause();
      const request = ['PUBLISH', 'a', 'x'.repeat(1 << 19)];
      let sent = 0;
      while (sent < 60 && (await publisher.call(request)) === 1) sent += 1;
      expect(sent).toBeLessThan(60);
      expect(host.warnings.join()).toContain('closed a client that does not read');
    },
  );

  it('reject long names and too many patterns, and free the room of a client that leaves', async () => {
    const { publisher, subscriber } = await pair();
    const long = 'x'.repeat(1025);
    const tooLong = '-ERR a channel or pattern may have at most 1024 bytes';
    expect(await subscriber.ask(`SUBSCRIBE a ${long}`, `PUBLISH ${long} 1`)).toEqual([tooLong, tooLong]);
    subscriber.send(['PSUBSCRIBE', ...Array.from({ length: 64 }, (_, at) => String(at).padEnd(1024, '?'))]);
    await subscriber.next(64);
    expect(await publisher.call('PSUBSCRIBE *')).toMatch(/^-ERR the patterns on a node /);
    expect(await publisher.call('CLIENT LIST TYPE pubsub')).toMatch(
      /^[^\n]* flags=P db=0 sub=0 psub=64 [^\n]*\n$/,
    );
    expect(await publisher.call('CLIENT KILL TYPE pubsub')).toBe(1);
    await eventually(async () => expect(await publisher.call('PUBSUB NUMPAT')).toBe(0));
    expect(await publisher.call('PSUBSCRIBE *')).toEqual(['psubscribe', '*', 1]);
  });

  it('reject too many subscriptions at once, and add none of them', async () => {
    const { subscriber } = await pair();
    const channels = Array.from({ length: 100_001 }, (_, at) => String(at));
    expect(await subscriber.ask(['SUBSCRIBE', ...channels], 'PUBSUB CHANNELS')).toEqual([
      expect.stringMatching(/^-ERR a node may have at most 100000 subscriptions/),
      [],
    ]);
  });
});

describe('a transaction that subscribes', () => {
  const MESSAGE = { channel: 'a', payload: 'meanwhile', isSharded: false };

  /** Stops where the transaction is being replicated, and lets a message arrive. */
  async function interrupted(before: readonly string[], queued: readonly string[]) {
    const { host, subscriber } = await pair();
    await subscriber.ask(...before, 'MULTI', ...queued);
    host.engine.answers = 'manually';
    subscriber.send('EXEC');
    await until(() => host.engine.open === 1);
    host.engine.release(1);
    await until(() => host.engine.open === 1);
    host.engine.audience?.deliver(MESSAGE);
    return { engine: host.engine, subscriber };
  }

  it('gets a message that arrives while it is replicated, after its reply', async () => {
    const { engine, subscriber } = await interrupted([], ['GET k', 'SUBSCRIBE a']);
    engine.release();
    expect(await subscriber.next(2)).toEqual([
      [null, ['subscribe', 'a', 1]],
      ['message', 'a', 'meanwhile'],
    ]);
  });

  it('keeps its earlier subscriptions and their messages if it fails', async () => {
    const { engine, subscriber } = await interrupted(['HELLO 3'], ['GET k', 'SUBSCRIBE a']);
    engine.release();
    await subscriber.next(1);
    await until(() => subscriber.pushes.length === 1);
    engine.answers = 'at once';
    await subscriber.ask('MULTI', 'GET k', 'UNSUBSCRIBE a');
    engine.answers = 'manually';
    subscriber.send('EXEC');
    await until(() => engine.open === 1);
    engine.release(1);
    engine.audience?.deliver(MESSAGE);
    engine.refusal = new ErrorReply('TRYAGAIN the leader has changed');
    engine.release();
    expect(await subscriber.next(1)).toEqual(['-TRYAGAIN the leader has changed']);
    await until(() => subscriber.pushes.length === 2);
    expect(subscriber.pushes[1]).toEqual(['message', 'a', 'meanwhile']);
  });

  it('is closed if its node misses messages meanwhile', async () => {
    const { engine, subscriber } = await interrupted([], ['GET k', 'SUBSCRIBE a']);
    engine.audience?.missed();
    engine.release();
    expect(await subscriber.next(1)).toEqual([]);
  });
});
