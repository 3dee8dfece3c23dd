/** A large write is stored once, although it loses races. */
import { describe, expect, test } from 'vitest';
import type { SimulatedGateway } from '../sim/simulated-gateway.js';
import { simulate, type World } from '../sim/world.js';
import { items, smallGateway } from './small-parts.js';

const PUBLICATION = /deleteRange[^}]*drafts/;
const LARGE = 'x'.repeat(400);
const LIST = items(400);
const SETTINGS = { slackBytes: 100_000, chunkBytes: 5000, inlineBytesMax: 200 };

const draftsOf = ({ calls }: SimulatedGateway) =>
  calls.filter(({ text }) => /"put":{"key":"p\/parts\/drafts[^}]*"1"/.test(text)).length;

/** Before each attempt of the write, another gateway, which ignores turns, runs the commands of one line. */
async function race(world: World, fill: string[], write: string[], lines: string[]) {
  const [writer, other] = [smallGateway(world, SETTINGS), smallGateway(world, SETTINGS)];
  other.intercept = (call) => (call.text.includes('p/turns') ? call.fail('permission denied') : call.send());
  await other.ask(fill);
  writer.intercept = async (call) => {
    if (PUBLICATION.test(call.text) && lines.length > 0)
      for (const line of lines.shift()!.split(',')) await other.ask(line);
    await call.send();
  };
  return { reply: await writer.ask(write), writer, other, cold: smallGateway(world) };
}

describe('a draft that loses races', () => {
  test('is stored once while others push, pop and change elements', () =>
    simulate(async (world) => {
      const lines = ['RPUSH l a', 'LPOP l 2', 'LSET l 0 b', ...items(7, 'LPUSH l c')];
      const { cold, other, reply, writer } = await race(
        world,
        ['RPUSH', 'l', ...LIST],
        ['RPUSH', 'l', LARGE],
        lines,
      );
      expect([reply, draftsOf(writer)]).toEqual([407, 1]);
      for (const gateway of [writer, other, cold])
        expect(await gateway.ask('LRANGE l 0 -1')).toEqual([
          ...items(7, 'c').reverse(),
          'b',
          ...LIST.slice(3),
          'a',
          LARGE,
        ]);
    }));

  test('is stored once if its members are scattered', () =>
    simulate(async (world) => {
      const added = items(99).map((item) => `${item}+`);
      const { cold, reply, writer } = await race(
        world,
        ['SADD', 's', ...LIST],
        ['SADD', 's', ...added],
        ['SADD s item5+ a', 'SREM s item0'],
      );
      expect([reply, draftsOf(writer)]).toEqual([98, 1]);
      expect(new Set((await cold.ask('SMEMBERS s')) as string[])).toEqual(
        new Set([...LIST.slice(1), ...added, 'a']),
      );
    }));

  test('is stored once if the name of its key comes from a counter', () =>
    simulate(async (world) => {
      const add = [
        'EVAL',
        "return redis.call('HSET', 'job' .. redis.call('INCR', 'id'), 'data', ARGV[1])",
        '0',
        LARGE,
      ];
      const { cold, writer } = await race(world, ['INCR', 'id'], add, ['INCR id', 'INCR id']);
      expect([draftsOf(writer), await cold.ask('KEYS job*'), await cold.ask('HGET job4 data')]).toEqual([
        1,
        ['job4'],
        LARGE,
      ]);
    }));

  test.each([
    ['"job" .. id, "copy" .. id', ['job3', 'copy3']],
    ['"copy" .. id, "fixed"', ['copy3', 'fixed']],
  ])('is never published under two keys: %s', (names, keys) =>
    simulate(async (world) => {
      // Only the second attempt also writes the copy.
      const script = `local id = redis.call("INCR", "id") for _, key in ipairs({${names}}) do if key ~= "copy2" then redis.call("HSET", key, "f", ARGV[1]) end end`;
      const { cold, reply, writer } = await race(
        world,
        ['INCR', 'id'],
        ['EVAL', script, '0', LARGE],
        ['INCR id'],
      );
      expect([reply, draftsOf(writer), await cold.ask(...keys.map((key) => `HGET ${key} f`))]).toEqual([
        null,
        2,
        [LARGE, LARGE],
      ]);
    }),
  );

  test('is stored again if its log has ended, and the next one waits for a turn and a read', () =>
    simulate(async (world) => {
      const { cold, other, writer } = await race(
        world,
        ['RPUSH', 'l', ...LIST],
        ['RPUSH', 'l', LARGE],
        ['COPY l m,RENAME m l'],
      );
      expect([draftsOf(writer), await cold.ask('LRANGE l 0 -1')]).toEqual([2, [...LIST, LARGE]]);
      await world.sleep(1500);
      for (const line of ['COPY l m', 'RENAME m l']) await other.ask(line);
      const reply = writer.ask(['RPUSH', 'l', LARGE]);
      await writer.next(/parts\/drafts/);
      expect(world.etcd.names(/^p\/turns/)).toHaveLength(1);
      expect([await reply, draftsOf(writer)]).toEqual([LIST.length + 2, 3]);
    }));
});
