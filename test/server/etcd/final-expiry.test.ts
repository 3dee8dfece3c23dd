/** What a client has seen expire does not come back through a write that its gateway had already received. */
import { describe, expect, test } from 'vitest';
import type { KeyCopy } from '../../../src/server/replica/contract/engine.js';
import { smallGateway } from './parts/small-parts.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

type Request = (string | string[])[];

const script = (text: string): string[] => ['EVAL', text, '0'];
const STORES_K = /"put":\{"key":"p\/0\/k"/;
const READS_POINTER = /p\/0\/pointer/;
const KEY = 'SET k 1 PX 300';
const FIELD = ['HSET k kept 1', 'HSETEX k PX 300 FIELDS 1 f 1'];
/** It comes upon `k` only after it has read another key. */
const INDIRECT = "return redis.call('exists', redis.call('get', 'pointer') or 'none')";

/** Resolves 100 ms before the key or the field expires. */
async function prepared(world: World, fill: Request, gateway = world.gateway()): Promise<SimulatedGateway> {
  await gateway.ask('SET first 1');
  await world.gateway().ask('SET pointer k');
  await gateway.ask(...fill);
  await world.sleep(200);
  return gateway;
}

/** Holds a call of `write` until `read`, which arrives after the expiry, has had the time to end. Returns both replies, and that of a later read. */
async function race(world: World, gateway: SimulatedGateway, call: RegExp, write: Request, read: Request) {
  const holding = gateway.hold(call);
  const written = gateway.ask(...write);
  const held = await holding;
  await world.sleep(150);
  const seen = gateway.ask(...read);
  await world.sleep(50);
  await held.send();
  return { written: await written, seen: await seen, later: await gateway.ask(...read) };
}

describe.each([
  ['is in a call', STORES_K],
  ['waits for its lease', /ttlSeconds":6[12]/],
])('while a renewal %s', (_, call) => {
  test.each<Request>([
    ['GET k'],
    ['MGET first k'],
    ['KEYS *'],
    ['SCAN 0'],
    ['DBSIZE'],
    ['EXISTS k', 'EXISTS first'],
    [script("return redis.call('exists', 'k')")],
    [script(INDIRECT)],
    ['SET k 1 XX KEEPTTL'],
  ])('%s does not see the key go and return', (...read) =>
    simulate(async (world) => {
      const { later, seen } = await race(
        world,
        await prepared(world, [KEY]),
        call,
        ['PEXPIRE k 60000'],
        read,
      );
      expect(seen).toEqual(later);
    }),
  );
});

test.each<Request>([['PERSIST k'], ['GETEX k EX 60'], [script("return redis.call('persist', 'k')")]])(
  'a read waits for %s',
  (...write) =>
    simulate(async (world) => {
      const replies = await race(world, await prepared(world, [KEY]), STORES_K, write, ['GET k']);
      expect(replies).toMatchObject({ seen: '1', later: '1' });
    }),
);

describe.each([
  ['whole', (world: World) => world.gateway()],
  ['in parts', (world: World) => smallGateway(world, { sweepMs: 200 })],
])('a field of a hash that is stored %s', (_, gatewayIn) => {
  test.each<Request>([['HEXISTS k f'], ['HLEN k'], ['HGET k f', 'HLEN k']])(
    'does not go and return for %s',
    (...read) =>
      simulate(async (world) => {
        const gateway = await prepared(world, FIELD, gatewayIn(world));
        const { later, seen, written } = await race(
          world,
          gateway,
          STORES_K,
          ['HPERSIST k FIELDS 1 f'],
          read,
        );
        expect([written, seen]).toEqual([[1], later]);
      }),
  );
});

describe('a script that is overtaken while it reads another key', () => {
  const renewal = [script("return redis.call('hpersist', redis.call('get', 'pointer'), 'fields', 1, 'f')")];

  test('does not prolong a field that a transaction has seen expire', () =>
    simulate(async (world) => {
      const gateway = await prepared(world, FIELD);
      // The sweeper would remove the field.
      gateway.replica.stop();
      const replies = await race(world, gateway, READS_POINTER, renewal, ['HEXISTS k f', 'EXISTS first']);
      expect(replies).toEqual({ written: [-2], seen: [0, 1], later: [0, 1] });
    }));

  test('does not find a field that a transaction has seen expire', () =>
    simulate(async (world) => {
      const gateway = await prepared(world, FIELD);
      gateway.replica.stop();
      const reading = [script("return redis.call('hexists', redis.call('get', 'pointer') or '', 'f')")];
      const replies = await race(world, gateway, READS_POINTER, reading, ['HEXISTS k f', 'EXISTS first']);
      expect(replies).toEqual({ written: 0, seen: [0, 1], later: [0, 1] });
    }));

  test('does not prolong a field that a write of the same call has seen expire', () =>
    simulate(async (world) => {
      const gateway = await prepared(world, FIELD);
      gateway.replica.stop();
      const hold = async (call: RegExp, ...request: Request) => {
        const [holding, reply] = [gateway.hold(call), gateway.ask(...request)];
        return { call: await holding, reply };
      };
      const blocker = await hold(STORES_K, 'HSET k kept 2');
      const renewing = await hold(READS_POINTER, ...renewal);
      await world.sleep(150);
      await world.gateway().ask('SET second k');
      const counting =
        "local key = redis.call('get', 'second') return {redis.call('hexists', key, 'f'), redis.call('incr', 'n')}";
      const seeing = await hold(/p\/0\/second/, script(counting));
      // Writes that have read their keys return to the front of the queue.
      for (const { call } of [renewing, seeing, blocker]) await Promise.all([call.send(), world.sleep(20)]);
      expect([await seeing.reply, await renewing.reply]).toEqual([[0, 1], [-2]]);
    }));
});

test.each(['GET k', 'KEYS k'])('%s reads again if the renewal was stored just after it', (read) =>
  simulate(async (world) => {
    const gateway = await prepared(world, [KEY]);
    const [holding, written] = [gateway.hold(STORES_K), gateway.ask('PERSIST k')];
    const write = await holding;
    await world.sleep(150);
    const [reading, seen] = [gateway.hold(/"key":"p\/0\/(k"|","rangeEnd)/), gateway.ask(read)];
    await (await reading).send(50);
    await write.send();
    expect([await written, await seen]).toEqual([1, await gateway.ask(read)]);
  }),
);

test.each(['KEYS k', 'DBSIZE'])('%s counts a key that is renewed while its answer travels', (read) =>
  simulate(async (world) => {
    const gateway = await prepared(world, [KEY]);
    const [reading, seen] = [gateway.hold(/"key":"p\/0\/","rangeEnd/), gateway.ask(read)];
    await (await reading).send(200);
    expect([await gateway.ask('PERSIST k'), await seen]).toEqual([1, await gateway.ask(read)]);
  }),
);

test('a backup has a key that is being renewed', () =>
  simulate(async (world) => {
    const gateway = await prepared(world, [KEY]);
    await gateway.ask('DEL first pointer');
    const holding = gateway.hold(STORES_K);
    void gateway.ask('PERSIST k');
    const write = await holding;
    await world.sleep(150);
    const opened = new Promise<KeyCopy>((done) => gateway.engine.copyKeys(done as never));
    await world.sleep(50);
    await write.send();
    const copy = await opened;
    expect(await new Promise((done) => copy.read(done))).toMatchObject({ keyCount: 1 });
  }));

test('an open write delays no read of a live key, of one that expired before it, or of another key', () =>
  simulate(async (world) => {
    const gateway = await prepared(world, ['SET k 1 EX 60', 'SET early 1 PX 100', 'SET late 1 PX 300']);
    const holding = gateway.hold(STORES_K);
    let isOpen = true;
    void gateway.ask('PERSIST k', 'PERSIST early').then(() => {
      isOpen = false;
    });
    await holding;
    await world.sleep(150);
    const callsFor = (key: string) => gateway.calls.filter(({ text }) => text.includes(`/${key}"`)).length;
    const before = ['k', 'early'].map(callsFor);
    expect([await gateway.ask('MGET k early'), await gateway.ask('GET late')]).toEqual([['1', null], null]);
    expect([isOpen, ['k', 'early'].map(callsFor)]).toEqual([true, before.map((calls) => calls + 1)]);
  }));
