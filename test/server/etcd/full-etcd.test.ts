/** An etcd that has reached its quota treats writes that share a call as it treats single ones, and can be freed without a risk to later keys. */
import { expect, test } from 'vitest';
import { PAGE_KEYS_MAX } from '../../../src/server/etcd/reads/range-pages.js';
import { simulate } from './sim/world.js';

test.each([
  [
    ['HSET a f 2', 'HSET b f 2'],
    ['MISCONF', 'MISCONF'],
    ['a', 'b'],
  ],
  [
    ['MSET c 1 d 1', 'MSET e 1 f 1'],
    ['MISCONF', 'MISCONF'],
    ['a', 'b'],
  ],
  [['DEL a', 'HSET b f 2'], ['1', 'MISCONF'], ['b']],
  [['DEL a', 'DEL b'], ['1', '1'], []],
])('a full etcd answers %j with %j', (lines, replies, keys) =>
  simulate(async (world) => {
    const gateway = world.gateway();
    await gateway.ask('HSET a f 1', 'HSET b f 1');
    world.etcd.isFull = true;
    await world.until(async () => String(await gateway.ask('SET x 1')).startsWith('MISCONF'));
    const answers = await Promise.all(lines.map((line) => gateway.ask(line)));
    expect([
      answers.map((answer) => String(answer).split(' ')[0]),
      world.etcd.names(/^p\/0/).map((name) => name.at(-1)),
    ]).toEqual([replies, keys]);
  }),
);

test.each(['FLUSHALL', 'FLUSHDB', 'DEL a', 'SUNIONSTORE a none', 'SET a 1 PXAT 1'])(
  'no copy of a call for %s on a full etcd deletes a newer key',
  (line) =>
    simulate(async (world) => {
      const gateway = world.gateway();
      await gateway.ask('SET a old');
      const { length } = gateway.calls;
      world.etcd.isFull = true;
      await gateway.ask(line);
      expect(world.etcd.names(/^p\/0/)).toEqual([]);
      world.etcd.isFull = false;
      await world.gateway().ask('SET a new');
      for (const call of gateway.calls.slice(length)) await call.copy();
      expect(await gateway.ask('GET a')).toBe('new');
      await world.sleep(1000);
      expect(await gateway.ask('SET a newer')).toBe('OK');
    }),
);

test('a flush that was lost while etcd was full does not happen once there is room', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    await gateway.ask('SET a old');
    world.etcd.isFull = true;
    const [holding, flushed] = [gateway.hold(/deleteRange/), gateway.ask('FLUSHALL')];
    const call = await holding;
    await call.fail();
    expect(await flushed).toMatch(/^UNKNOWNOUTCOME/);
    world.etcd.isFull = false;
    world.etcd.put('p/0/a', 'new');
    await call.copy();
    expect(await gateway.ask('GET a')).toBe('new');
  }));

test('a full etcd is flushed page by page, also by a gateway that has just started', () =>
  simulate(async (world) => {
    for (let number = 0; number <= PAGE_KEYS_MAX; number += 1) world.etcd.put(`p/0/${number}`, '');
    world.etcd.put('p/15/a', '');
    world.etcd.isFull = true;
    expect(await world.gateway().ask('FLUSHALL')).toBe('OK');
    expect(world.etcd.names(/^p\/\d/)).toEqual([]);
  }));

test('an etcd that refuses every transaction when it is full gets no plain deletion of keys', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    await gateway.ask('SET a old');
    gateway.intercept = (call) =>
      call.method === 'transaction' ? call.fail('etcdserver: mvcc: database space exceeded') : call.send();
    expect(await gateway.ask('FLUSHALL')).toMatch(/^MISCONF .* nothing was done.*etcdctl del/);
    expect(world.etcd.names(/^p\/0/)).toEqual(['p/0/a']);
  }));

test.each([
  ['receipts', /~receipts/, false],
  ['receipts', /~receipts/, true],
  ['barrier', /~receipts|write-barrier/, false],
])('a user who may write no %s (%s) flushes only once, and if etcd is full: %s', (_, denied, isFull) =>
  simulate(async (world) => {
    const gateway = world.gateway();
    gateway.intercept = (call) =>
      denied.test(call.text) ? call.fail('etcdserver: permission denied') : call.send();
    const writing = gateway.hold(/"put":{"key":"p\/0/);
    const written = gateway.ask('SET a old');
    // Only a lost call shows whether the shared barrier may be written.
    await (await writing).loseAnswer();
    await written;
    await world.sleep(100);
    world.etcd.isFull = isFull;
    expect([await gateway.ask('FLUSHALL'), world.etcd.names(/^p\/0/)]).toEqual(['OK', []]);
    world.etcd.isFull = false;
    world.etcd.put('p/0/a', 'new');
    await gateway.calls.findLast(({ text }) => /deleteRange":{"key":"p\/0/.test(text))!.copy();
    expect(await gateway.ask('GET a')).toBe('new');
  }),
);
