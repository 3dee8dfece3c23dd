import { expect, it } from 'vitest';
import { startHost } from '../harness.js';

/** Each command with the events that Redis 7.0 sends for it. */
const STEPS: readonly (readonly [command: string, events: string])[] = [
  ['SET a 1 EX 100', 'set a, expire a'],
  ['SET a 2 KEEPTTL', 'set a'],
  ['SETNX a 3', ''],
  ['DECR a', 'incrby a'],
  ['GETEX a PERSIST', 'persist a'],
  ['RENAME a b', 'rename_from a, rename_to b'],
  ['PEXPIREAT b 1', 'del b'],
  ['RPUSH l x y', 'rpush l'],
  ['LMOVE l m LEFT RIGHT', 'rpush m, lpop l'],
  ['LMPOP 1 l RIGHT COUNT 5', 'rpop l, del l'],
  ['SADD s x', 'sadd s'],
  ['SDIFFSTORE s s s', 'del s'],
  ['ZADD z INCR 1 x', 'zincr z'],
  ['ZMPOP 1 z MAX', 'zpopmax z, del z'],
  ['XGROUP CREATE x g $ MKSTREAM', 'xgroup-create x'],
  ['PFADD p x', 'pfadd p'],
  ['PFADD p x', ''],
  ['PFCOUNT p', ''],
  ['PFMERGE q p', 'pfadd q'],
  ['DELEX q IFEQ x', ''],
  ['DELEX q IFNE x', 'del q'],
  ['SORT m ALPHA STORE n', 'sortstore n'],
  ['SORT none STORE n', 'del n'],
];

async function listening(setting: string) {
  const host = await startHost();
  const [subscriber, client] = [await host.connect(), await host.connect()];
  await subscriber.ask(`CONFIG SET notify-keyspace-events ${setting}`, 'PSUBSCRIBE *');
  /** The channels and payloads since the last call. */
  const received = async (): Promise<string[]> => {
    const texts: string[] = [];
    subscriber.send('PING');
    for (;;) {
      const [[kind, , channel, payload]] = (await subscriber.next(1)) as [string[]];
      if (kind === 'pong') return texts;
      texts.push(`${channel} ${payload}`);
    }
  };
  return { client, received };
}

it('names the events of commands as Redis does', async () => {
  const { client, received } = await listening('EA');
  for (const [command, events] of STEPS) {
    await client.call(command);
    expect((await received()).join(', ').replaceAll('__keyevent@0__:', ''), command).toBe(events);
  }
});

it('sends only the chosen classes, also for expiry, and nothing once it is turned off', async () => {
  const { client, received } = await listening('Kxn');
  await client.ask('SELECT 3', 'SET k 1', 'PEXPIRE k 1');
  while ((await client.call('EXISTS k')) === 1);
  expect(await received()).toEqual(['__keyspace@3__:k new', '__keyspace@3__:k expired']);
  expect(
    await client.ask(
      'CONFIG SET notify-keyspace-events ?',
      'CONFIG GET notify*',
      ['CONFIG', 'SET', 'notify-keyspace-events', ''],
      'SET k 1',
    ),
  ).toEqual([expect.stringContaining('Invalid event class'), ['notify-keyspace-events', 'xnK'], 'OK', 'OK']);
  expect(await received()).toEqual([]);
});
