/** The rules of large collections, one by one. */
import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { singleCommand } from '../../../../src/server/store/command.js';
import { simulate, type World } from '../sim/world.js';
import { items, STORED_PART, smallGateway } from './small-parts.js';

const LIST = items(60);
const SWEEP = /^{"key":"p\/parts\/drafts\/"/;
const DELETION = /deleteRange[^}]*~parts/;

const storedParts = ({ etcd }: World) => etcd.names(STORED_PART);

async function withList(world: World) {
  const gateway = smallGateway(world);
  expect(await gateway.ask(['RPUSH', 'l', ...LIST])).toBe(LIST.length);
  const cold = (line = 'LRANGE l 0 -1') => smallGateway(world).ask(line);
  return { gateway, cold };
}

describe('large collections', () => {
  test('writes, RENAME and EXPIRE send what they change, and the log does not grow for ever', () =>
    simulate(async (world) => {
      const [one, other] = [world.gateway(), world.gateway()];
      expect(await one.ask(['RPUSH', 'l', ...items(20_000, 'x'.repeat(100))])).toBe(20_000);
      const sent = () => other.calls.map(({ text }) => text).join();
      expect([await other.ask('TYPE l'), await other.ask('TTL l')]).toEqual(['list', -1]);
      expect(sent()).not.toContain('~parts');
      expect(await other.ask('LLEN l')).toBe(20_000);
      other.calls.length = 0;
      await one.ask('LPUSH l first');
      for (const line of ['LSET l 9000 x', 'EXPIRE l 9000', 'RENAME l m', 'RPOP m']) await other.ask(line);
      expect(sent()).not.toContain('~parts');
      expect(sent().length).toBeLessThan(20_000);
      expect(await one.ask('LINDEX m 9000', 'LINDEX m 0', 'LTRIM m 0 99')).toEqual(['x', 'first', 'OK']);
      smallGateway(world);
      await world.until(() => storedParts(world).length === 2);
    }));

  test('a copy and a renamed key keep their parts, and the parts of all former keys go away', () =>
    simulate(async (world) => {
      const { cold, gateway } = await withList(world);
      for (const key of ['deleted', 'replaced', 'expired', 'flushed']) await gateway.ask(`COPY l ${key}`);
      for (const line of [
        'DEL deleted',
        'SET replaced 1',
        'RPUSH flushed one-more-of-some-length',
        'RENAME l m',
      ])
        await gateway.ask(line);
      const collector = smallGateway(world, { sweepMs: 50 });
      for (const _ of [1, 2]) await collector.next(SWEEP);
      expect([await cold('LRANGE m 0 -1'), await cold('LLEN flushed')]).toEqual([LIST, 61]);
      await gateway.ask('PEXPIRE expired 50');
      await world.until(() => world.etcd.names(/owners/).length === 2);
      await gateway.ask('FLUSHALL');
      await world.until(() => storedParts(world).length === 0);
    }));

  test.each([
    ['its next chunk', /00000001/],
    ['its publication', /parts\/owners\/\w/],
  ])('a writer whose draft was collected before %s stores all of it again', (_, call) =>
    simulate(async (world) => {
      const writer = smallGateway(world);
      const [held, reply] = [writer.hold(call), writer.ask(['RPUSH', 'l', ...LIST])];
      const { send } = await held;
      const collector = smallGateway(world, { sweepMs: 50 });
      await world.until(() => storedParts(world).length === 0);
      collector.kill();
      await send();
      expect([await reply, await smallGateway(world).ask('LRANGE l 0 -1')]).toEqual([60, LIST]);
    }),
  );

  test('a collector that is late leaves a draft alone that was published meanwhile', () =>
    simulate(async (world) => {
      const writer = smallGateway(world);
      const [held, reply] = [writer.hold(/parts\/owners\/\w/), writer.ask(['RPUSH', 'l', ...LIST])];
      const publish = await held;
      const collector = smallGateway(world, { sweepMs: 50 });
      const collect = await collector.hold(DELETION);
      await publish.send();
      await reply;
      await collect.send();
      await collector.next(SWEEP);
      expect(await collector.ask('LRANGE l 0 -1')).toEqual(LIST);
    }));

  test('a first chunk that arrives again after the publication does not get the draft collected', () =>
    simulate(async (world) => {
      const writer = smallGateway(world);
      const [held, reply] = [writer.hold(/00000000/), writer.ask(['RPUSH', 'l', ...LIST])];
      const first = await held;
      await first.loseAnswer();
      expect(await reply).toBe(60);
      await first.send();
      const collector = smallGateway(world, { sweepMs: 50 });
      await world.until(() => world.etcd.names(/drafts/).length === 0);
      expect(await collector.ask('LRANGE l 0 -1')).toEqual(LIST);
    }));

  test('a reader whose parts are collected reads the new head, and missing parts are an error', () =>
    simulate(async (world) => {
      const { cold, gateway } = await withList(world);
      const reader = smallGateway(world);
      const [held, reply] = [reader.hold(/~parts/), reader.ask('LRANGE l 0 -1')];
      const { send } = await held;
      await gateway.ask('FLUSHALL');
      await world.until(() => storedParts(world).length === 0);
      await gateway.ask(['RPUSH', 'l', ...items(50, 'new')]);
      await send();
      expect(await reply).toEqual(items(50, 'new'));
      world.etcd.delete(storedParts(world).at(-2)!);
      expect(await cold()).toMatch(/^ERR parts of the collection p\/0\/l are missing/);
      expect(await cold('DEL l')).toBe(1);
    }));

  test('after a restore of etcd, neither a cache nor a late collector follows the lost history', () =>
    simulate(async (world) => {
      const { cold, gateway } = await withList(world);
      const keys = ['tail', 'part', 'moved'];
      for (const key of [...keys, 'renamed']) await gateway.ask(`COPY l ${key}`);
      const restore = world.snapshot();
      const write = (writer: typeof gateway, letter: string) =>
        writer.ask(`RPUSH tail ${letter}`, `RPUSH part ${letter.repeat(20)}`, `RPUSH moved ${letter}`);
      await gateway.ask('EXISTS l');
      expect(await write(gateway, 'a')).toEqual([61, 61, 61]);
      for (const line of ['RENAME renamed other', 'DEL l other']) await gateway.ask(line);
      const collector = smallGateway(world, { sweepMs: 50 });
      await collector.hold(/(deleteRange[^}]*~parts.*){2}/);
      await restore();
      // The collector repeats the call that the restore has cut off.
      await collector.next(DELETION);
      await write(collector, 'b');
      await collector.ask(`RPUSH moved ${'c'.repeat(20)}`);
      expect(await Promise.all(keys.map((key) => gateway.ask(`LINDEX ${key} 60`)))).toEqual([
        'b',
        'b'.repeat(20),
        'b',
      ]);
      expect([await cold(), await cold('LRANGE renamed 0 -1')]).toEqual([LIST, LIST]);
    }));

  test('the stored layout stays readable', () =>
    simulate(async (world) => {
      const sha = (text: string) => createHash('sha256').update(text, 'latin1').digest('binary');
      const id = 'a'.repeat(24);
      const parts = ['ddraft/2', 's\x01\x01\x02\x02c'];
      const digest = parts.reduce((last, part) => sha(last + part).slice(0, 16), '\0'.repeat(16));
      const head = `\xffconclave3${id}${digest}\x04\x00\x07\x02\x11\x07\x02\x00\x02\x02d`;
      const stored = {
        'p/0/l': head + sha(`5 p/0/l${head}`),
        [`p/~parts/${id}/draft/00000000`]: '\x00\x00\x04\x02',
        [`p/~parts/${id}/draft/00000001`]: 'a\x02b',
        [`p/~parts/${id}/log/00000000`]: parts[0]!,
        [`p/~parts/${id}/log/00000001`]: parts[1]!,
      };
      for (const [key, value] of Object.entries(stored)) world.etcd.put(key, value);
      const gateway = smallGateway(world);
      expect(await gateway.ask('LRANGE l 0 -1')).toEqual(['a', 'c', 'd']);
      await gateway.ask(['SET', 'l', stored['p/0/l']]);
      expect(await smallGateway(world).ask('GET l')).toBe(stored['p/0/l']);
    }));

  test('the scripts of a connection keep their order, through lost races, loads and fetched texts', () =>
    simulate(async (world) => {
      const { gateway: other } = await withList(world);
      const sha = await other.ask([
        'SCRIPT',
        'LOAD',
        "return redis.call('RPUSH', redis.call('GET', 'target'), ARGV[1])",
      ]);
      const gateway = smallGateway(world);
      await gateway.ask('SET target wrong');
      await other.ask('SET target l');
      const { write } = gateway.engine.pipeline();
      const run = (...words: string[]) => new Promise((answer) => write(singleCommand(words), answer));
      const direct = (word: string) => run('EVAL', "return redis.call('RPUSH', 'l', ARGV[1])", '0', word);
      const indirect = (word: string) => run('EVALSHA', String(sha), '0', word);
      await direct('first');
      const replies = [indirect('a'), direct('b'), run('EVAL', 'return 0', '0'), direct('c'), indirect('d')];
      expect(await Promise.all(replies)).toEqual([62, 63, 0, 64, 65]);
    }));
});
