/** The writes of a connection become visible in their order, whatever one of them waits for, and still share their calls. */
import { describe, expect, it } from 'vitest';
import { SMALL_PARTS } from './parts/small-parts.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const LONG = Array.from({ length: 20 }, () => 'e'.repeat(20)).join(' ');
const WRITE = /"put":{"key":"p\/0\//;
const numbered = (count: number, line: (at: number) => string): string[] =>
  Array.from({ length: count }, (_, at) => line(at));

async function started(world: World, latencyMs = 1): Promise<SimulatedGateway> {
  const gateway = world.gateway({ parts: SMALL_PARTS, latencyMs });
  await gateway.ask('SET started 1');
  return gateway;
}

/** The keys that change from now on, in the order of etcd's events. */
function changedKeys({ etcd }: World): string[] {
  const keys: string[] = [];
  etcd.observers.add((events) => {
    for (const { keyValue } of events) if (keyValue.key.startsWith('p/0/')) keys.push(keyValue.key.slice(4));
  });
  return keys;
}

/** Gets a command for each change from now on. */
async function watched(world: World, gateway: SimulatedGateway): Promise<string[]> {
  const seen: string[] = [];
  const { history } = gateway.engine;
  await new Promise((confirmed) => history.confirm(confirmed));
  history.read(world.etcd.store.revision, {
    changed: ({ changes }) =>
      seen.push(
        ...changes.map(({ key, type, value }) => (type === 'put' ? `SET ${key} ${value}` : `DEL ${key}`)),
      ),
    compacted: () => {},
  });
  return seen;
}

describe('a write is not overtaken by the next of its connection', () => {
  it.each([
    ['a lease', 'SET data 1 EX 600', /ttlSeconds":6\d\d/],
    ['a read', 'INCR data', /"range":{"key":"p\/0\/data|^[^[]*"key":"p\/0\/data/],
    ['a large collection', 'COPY large data', /~parts/],
    ['a draft', `RPUSH data ${LONG}`, /drafts.*"put"/],
    ['its call', 'SET data 1', WRITE],
  ])('while it waits for %s, but other connections go on', (_, line, awaited) =>
    simulate(async (world) => {
      await (await started(world)).ask(`RPUSH large ${LONG}`);
      const gateway = await started(world);
      const [keys, send, holding] = [changedKeys(world), gateway.connect(), gateway.hold(awaited)];
      const first = send(line);
      const call = await holding;
      const second = send('SET ready 1');
      await world.sleep(50);
      expect(await gateway.connect()('SET other 1')).toBe('OK');
      await call.send();
      await Promise.all([first, second]);
      expect(keys).toEqual(['other', 'data', 'ready']);
    }),
  );

  it('when it loses a race in the call that has both', () =>
    simulate(async (world) => {
      const gateway = await started(world);
      await gateway.ask('SET data 1');
      world.etcd.put('p/0/data', '5');
      const keys = changedKeys(world);
      expect(await Promise.all(['INCR data', 'SET ready 1'].map(gateway.connect()))).toEqual([6, 'OK']);
      expect(keys).toEqual(['data', 'ready']);
    }));

  it('when it loses a race behind more writes than one unit holds', () =>
    simulate(async (world) => {
      const gateway = await started(world);
      await gateway.ask('SET k150 1');
      world.etcd.put('p/0/k150', '5');
      const keys = changedKeys(world);
      await Promise.all(
        numbered(300, (at) => (at === 150 ? 'INCR k150' : `SET k${at} 1`)).map(gateway.connect()),
      );
      expect(keys).toEqual(numbered(300, (at) => `k${at}`));
    }));

  it('when its call is lost', () =>
    simulate(async (world) => {
      const gateway = await started(world);
      const [keys, send, holding] = [changedKeys(world), gateway.connect(), gateway.hold(WRITE)];
      const first = send('SET data 1');
      const call = await holding;
      const second = send('SET ready 1');
      await world.sleep(50);
      await call.fail();
      await Promise.all([first, second]);
      expect(keys).toEqual(['data', 'ready']);
    }));

  it('when that one is a flush, which also keeps the write behind it', () =>
    simulate(async (world) => {
      const gateway = await started(world);
      const lines = ['SET a 1 EX 600', 'SET b 1', 'FLUSHDB', 'SET c 1'];
      expect(await Promise.all(lines.map(gateway.connect()))).toEqual(['OK', 'OK', 'OK', 'OK']);
      expect(world.etcd.names(/^p\/0/)).toEqual(['p/0/c']);
    }));

  it('when that one is a read', () =>
    simulate(async (world) => {
      const gateway = await started(world);
      const holding = gateway.hold(/ttlSeconds":6\d\d/);
      const replies = Promise.all(['SET mine 1 EX 600', 'GET theirs'].map(gateway.connect()));
      const call = await holding;
      await world.sleep(50);
      world.etcd.put('p/0/theirs', '1');
      await call.send();
      expect(await replies).toEqual(['OK', '1']);
    }));
});

it('a write that waits behind its connection does not hold up the same key for another', () =>
  simulate(async (world) => {
    const gateway = await started(world);
    const holding = gateway.hold(/ttlSeconds":6\d\d/);
    const replies = Promise.all(['SET data 1 EX 600', 'INCR count'].map(gateway.connect()));
    const call = await holding;
    expect(await gateway.connect()('INCR count')).toBe(1);
    await call.send();
    expect(await replies).toEqual(['OK', 2]);
  }));

it('a time to live is not used up while its write waits behind another', () =>
  simulate(async (world) => {
    const gateway = await started(world);
    const [send, holding] = [gateway.connect(), gateway.hold(/ttlSeconds":6\d\d/)];
    const replies = Promise.all(['SET data 1 EX 600', 'SET lock 1 PX 900'].map(send));
    const call = await holding;
    await world.sleep(1000);
    await call.send();
    await replies;
    expect(await gateway.ask('PTTL lock')).toBeGreaterThan(800);
  }));

it('a watcher gets the writes of one call in their order', () =>
  simulate(async (world) => {
    const gateway = await started(world);
    const lines = [
      'SET a 1',
      'SET b 1',
      'SET t 1',
      'SET b 2',
      'SET c 1',
      'DEL t',
      'SET b 3',
      'SET d 1',
      'DEL started',
    ];
    const seen = await watched(world, gateway);
    await Promise.all(lines.map(gateway.connect()));
    await world.until(() => seen.length >= lines.length);
    expect(seen).toEqual(lines);
  }));

it.each([1, 2, 3, 4, 5])(
  'a watcher gets the writes of each connection in order if they share keys (seed %i)',
  (seed) =>
    simulate(async (world) => {
      const { random } = world;
      const gateways = [await started(world), await started(world)];
      const seen = await watched(world, gateways[0]!);
      const keys = random.pick([10, 100, 1000]);
      const pipelines = ['a', 'b', 'c', 'd', 'e'].map((name) =>
        numbered(150, (at) => `SET k${random.integer(0, keys)} ${name}${at}`),
      );
      const option = () => (random.chance(0.02) ? random.pick([' GET', ' EX 600']) : '');
      await Promise.all(
        pipelines.flatMap((lines) =>
          lines.map((line) => line + option()).map(random.pick(gateways).connect()),
        ),
      );
      await world.until(() => seen.length >= pipelines.flat().length);
      expect(pipelines.map((lines) => seen.filter((line) => lines.includes(line)))).toEqual(pipelines);
    }, seed),
);

it('pipelines of several gateways on the same keys need one turn each, and not one for each key', () =>
  simulate(async (world) => {
    const gateways = [await started(world, 10), await started(world, 10), await started(world, 10)];
    const startedMs = world.nowMs;
    await Promise.all(
      gateways.map(async (gateway, one) => {
        const send = gateway.connect();
        for (let round = 0; round < 10; round += 1)
          await Promise.all(numbered(16, (at) => `INCR k${(at + 5 * one) % 16}`).map(send));
      }),
    );
    // These are 30 pipelines, and a round trip takes 20 virtual milliseconds.
    expect((world.nowMs - startedMs) / 20 / 30).toBeLessThan(1.5);
    expect(await gateways[0]!.ask('MGET k0 k15')).toEqual(['30', '30']);
  }));

describe('a pipeline takes few round trips', () => {
  const ROUND_TRIP_MS = 20;
  it.each([
    ['1000 plain writes', 1, 1000, (at: number) => `SET k${at} 1`],
    ['1000 writes with one time to live', 1, 1000, (at: number) => `SET k${at} 1 EX 600`],
    ['50 writes with different times to live', 1, 50, (at: number) => `SET k${at} 1 EX ${600 + at}`],
    ['100 writes of unknown keys', 1, 100, (at: number) => `INCR k${at}`],
    ['100 writes that change nothing', 1, 100, (at: number) => `DEL k${at}`],
    ['writes between reads', 1, 100, (at: number) => (at % 2 ? `GET k${at}` : `SET k${at} 1`)],
    ['connections that share keys', 8, 8, (at: number) => `SET k${(at * at) % 47} 1 EX 600`],
  ])('for %s', (_, connections, count, line) =>
    simulate(async (world) => {
      const gateway = await started(world, ROUND_TRIP_MS / 2);
      const startedMs = world.nowMs;
      const sends = Array.from({ length: connections }, () => gateway.connect());
      await Promise.all(
        sends.flatMap((send, one) => numbered(count, (at) => line(one * count + at)).map(send)),
      );
      expect((world.nowMs - startedMs) / ROUND_TRIP_MS).toBeLessThan(5);
    }),
  );
});
