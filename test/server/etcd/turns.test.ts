/** Gateways take turns on contested keys. */

import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { UNTIMED } from '../replica/script-cluster.js';
import { items, SMALL_PARTS } from './parts/small-parts.js';
import type { GatewayOptions, SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const CLAIM = /"put":{"key":"p\/turns/;
const WRITE = /"put":{"key":"p\/0/;

const claims = ({ etcd }: World) => etcd.names(/^p\/turns\//);
const lostRaces = (gateways: SimulatedGateway[]) =>
  gateways.reduce((sum, { engine }) => sum + engine.status().conflicts, 0);
const callsOnKeys = (gateways: SimulatedGateway[]) =>
  gateways.flatMap(({ calls }) => calls).filter(({ text }) => /p\/(0|turns)\//.test(text));

async function start(world: World, count: number, options: GatewayOptions = { latencyMs: 3 }) {
  const gateways = Array.from({ length: count }, () => world.gateway(options));
  for (const gateway of gateways) await gateway.ask('INCRBY n 0');
  for (const { calls } of gateways) calls.length = 0;
  return gateways as [SimulatedGateway, SimulatedGateway, SimulatedGateway];
}

/** A client that repeats a command until it is stopped. */
function keepSending(world: World, gateway: SimulatedGateway, line = 'INCR n') {
  const client = { replies: [] as unknown[], longestMs: 0, isStopped: false };
  const ended = (async () => {
    while (!client.isStopped && !gateway.isKilled) {
      const sentMs = world.nowMs;
      client.replies.push(await gateway.ask(line));
      client.longestMs = Math.max(client.longestMs, world.nowMs - sentMs);
    }
  })();
  const stop = () => {
    client.isStopped = true;
    return ended;
  };
  return Object.assign(client, { stop });
}

async function expectEachCountedOnce(clients: ReturnType<typeof keepSending>[]) {
  await Promise.all(clients.map(({ stop }) => stop()));
  const replies = clients.flatMap((client) => client.replies as number[]).sort((one, other) => one - other);
  expect(replies).toEqual(replies.map((_, at) => at + 1));
}

async function timeOf(world: World, work: Promise<unknown>): Promise<number> {
  const startedMs = world.nowMs;
  await work;
  return world.nowMs - startedMs;
}

describe('turns', () => {
  test('go round in order, each is one call with all waiting writes, and none loses a race', () =>
    simulate(async (world) => {
      const gateways = await start(world, 3);
      const clients = gateways.flatMap((gateway) => [1, 2, 3].map(() => keepSending(world, gateway)));
      await world.sleep(200);
      const counts = () => clients.map(({ replies }) => replies.length);
      const before = { lost: lostRaces(gateways), calls: callsOnKeys(gateways).length, counts: counts() };
      await world.sleep(200);
      const done = counts().map((count, at) => count - before.counts[at]!);
      expect(Math.min(...done)).toBeGreaterThanOrEqual(Math.max(8, Math.max(...done) - 1));
      expect(callsOnKeys(gateways).length - before.calls).toBeLessThanOrEqual(3 * Math.max(...done) + 1);
      expect(lostRaces(gateways)).toBe(before.lost);
      await expectEachCountedOnce(clients);
      await world.until(() => claims(world).length === 0, 200);
    }));

  test('of a queue run each script once, and wait for no part, read or lease', () =>
    simulate(async (world) => {
      const gateways = await start(world, 3, { latencyMs: 4, parts: { ...SMALL_PARTS, slackBytes: 9000 } });
      const take = 'redis.call("RPUSH",KEYS[1],"job-of-some-length")redis.call("SET",ARGV[1],1,"PX",9000)';
      const clients = gateways.map((gateway) => {
        keepSending(world, gateway, 'LREM q 1 absent');
        return keepSending(world, gateway, `EVAL ${take} 1 q lock-${gateway.id}`);
      });
      await world.sleep(400);
      const runs = vi.spyOn(UNTIMED, 'withinTime');
      onTestFinished(() => runs.mockRestore());
      for (const list of [...gateways.map(({ calls }) => calls), ...clients.map(({ replies }) => replies)])
        list.length = 0;
      await world.sleep(150);
      const jobs = clients.flatMap(({ replies }) => replies).length;
      const calls = gateways
        .flatMap((gateway) => gateway.calls)
        .filter(({ text }) => /p\/0\/q|~parts/.test(text));
      // One round trip of 8 ms for each job would give 18.
      expect(jobs).toBeGreaterThanOrEqual(15);
      expect(Math.max(calls.length, runs.mock.calls.length)).toBeLessThanOrEqual(jobs + 1);
    }));

  test('cost no call for keys that nobody contests, even if the cache is out of date', () =>
    simulate(async (world) => {
      const gateways = await start(world, 2);
      for (const _ of [1, 2, 3]) for (const gateway of gateways) await gateway.ask('INCR n');
      expect(callsOnKeys(gateways).filter(({ text }) => CLAIM.test(text) || !WRITE.test(text))).toEqual([]);
    }));

  test.each(['kill', 'pause'] as const)(
    'continue two seconds after a %s of the holder, and other keys do not wait',
    (fault) =>
      simulate(async (world) => {
        const gateways = await start(world, 3);
        const [victim, other] = gateways;
        const [, ...clients] = gateways.map((gateway) => keepSending(world, gateway));
        await victim.hold(/"put":{"key":"p\/0.*"put":{"key":"p\/turns/);
        victim[fault]();
        expect(await timeOf(world, other.ask('INCR other'))).toBeLessThan(30);
        await world.sleep(2100);
        for (const client of clients) {
          await client.stop();
          expect(client.replies.filter((reply) => typeof reply !== 'number')).toEqual([]);
          expect(Math.abs(client.longestMs - 2000)).toBeLessThan(100);
        }
        await world.until(() => claims(world).length === 0, 200);
      }),
  );

  test('a gateway that stops gives up its claim first', () =>
    simulate(async (world) => {
      const [leaving, other] = await start(world, 2);
      const [own, client] = [keepSending(world, leaving), keepSending(world, other)];
      await world.sleep(150);
      await own.stop();
      await leaving.replica.handOver(() => true, 1000);
      leaving.kill();
      await world.sleep(50);
      await client.stop();
      expect(client.longestMs).toBeLessThan(200);
    }));

  test.each(['INCR n', 'SET n 1'])(
    'a slow write gets its turn beside a gateway that sends %s without a pause',
    (line) =>
      simulate(async (world) => {
        const [quick, slow] = await start(world, 2);
        slow.intercept = (call) => world.sleep(WRITE.test(call.text) ? 150 : 0).then(() => call.send());
        keepSending(world, quick, line);
        expect(await slow.ask('INCR n')).toBeTypeOf('number');
        expect(lostRaces([slow])).toBeLessThanOrEqual(2);
      }),
  );

  test('a holder with a long pipeline hands over after its share', () =>
    simulate(async (world) => {
      const [bulk, other] = await start(world, 2, { latencyMs: 10 });
      const client = keepSending(world, other);
      const keys = (job: number) => Array.from({ length: 62 }, (_, at) => `${job}.${at} 1`).join(' ');
      const jobs = Promise.all(
        Array.from({ length: 40 }, (_, job) => bulk.ask('INCR n', `MSET ${keys(job)}`)),
      );
      const bulkMs = await timeOf(world, jobs);
      await client.stop();
      expect(client.longestMs).toBeLessThan(bulkMs / 3);
    }));

  test('a write that needs the keys of two queues is served in both', () =>
    simulate(async (world) => {
      const gateways = await start(world, 4, { latencyMs: 5 });
      for (const [at, gateway] of gateways.entries()) keepSending(world, gateway, `INCR ${at % 2}`);
      await world.sleep(150);
      expect(await timeOf(world, gateways[0].ask('INCR 0', 'INCR 1'))).toBeLessThan(150);
    }));

  test('gateways whose user has no right to claims still serve every write', () =>
    simulate(async (world) => {
      const gateways = await start(world, 2);
      for (const gateway of gateways)
        gateway.intercept = (call) =>
          call.text.includes('p/turns') ? call.fail('etcdserver: permission denied') : call.send();
      const clients = gateways.map((gateway) => keepSending(world, gateway));
      await world.sleep(200);
      await expectEachCountedOnce(clients);
      expect(callsOnKeys(gateways).filter(({ text }) => text.includes('p/turns')).length).toBeLessThanOrEqual(
        4,
      );
    }));

  test('a gateway that is denied the claims again after its pause fails no write', () =>
    simulate(async (world) => {
      const [gateway] = await start(world, 1);
      gateway.intercept = (call) =>
        call.text.includes('p/turns') ? call.fail('etcdserver: permission denied') : call.send();
      for (const count of [1, 2]) {
        world.queue.standStill(11_000);
        await world.sleep(100);
        expect(await gateway.ask('INCR n')).toBe(count);
      }
    }));

  test('a holder keeps its turn until a write that guesses wrong has succeeded', () =>
    simulate(async (world) => {
      const [worker, other] = await start(world, 2, { latencyMs: 20 });
      for (let id = 0; id < 40; id += 1) world.etcd.put(`p/0/job${id}`, 'data');
      keepSending(world, other);
      const take = 'EVAL return(redis.call("GET","job"..redis.call("INCR","n"))) 0';
      for (const _ of [1, 2]) expect(await worker.ask(take)).toBe('data');
    }));

  test('a write with more contested keys than a claim can name gets its turn', () =>
    simulate(async (world) => {
      const gateways = await start(world, 2, { latencyMs: 10 });
      const lines = Array.from({ length: 70 }, (_, at) => `INCR ${at}`);
      const replies = await Promise.all(gateways.map((gateway) => gateway.ask(...lines)));
      expect(replies.map((reply) => (reply as number[])[69]).sort()).toEqual([1, 2]);
    }));

  test('a write that changes nothing is compared in the call of its turn, and notices a stale guess', () =>
    simulate(async (world) => {
      const gateways = await start(world, 2);
      const [own] = gateways.map((gateway) => keepSending(world, gateway));
      await world.sleep(150);
      await own!.stop();
      const reply = gateways[0].ask('SET n 1 NX GET');
      const call = await gateways[0].hold(/p\/0\/n"[,}]/);
      world.etcd.put('p/0/n', '-1000');
      await call.send();
      expect([CLAIM.test(call.text), await reply]).toEqual([true, '-1000']);
    }));

  test('a gateway whose calls are all taken by other keys still claims its turn', () =>
    simulate(async (world) => {
      const [busy, ...others] = await start(world, 3, { latencyMs: 40 });
      for (const gateway of others) keepSending(world, gateway);
      await world.sleep(600);
      for (let key = 0; key < 12; key += 1)
        keepSending(world, busy, `MSET ${items(122, `${key}.`).join(' 1 ')} 1`);
      expect(await timeOf(world, busy.ask('INCR n'))).toBeLessThan(1500);
    }));

  test('a transaction that changes nothing may have more keys than etcd compares, also in a turn', () =>
    simulate(async (world) => {
      const [gateway] = await start(world, 1);
      const lines = Array.from({ length: 130 }, (_, at) => `DEL ${at}`);
      await gateway.ask(...lines);
      world.etcd.put('p/turns/x', '["x",50,"p/0/1"]');
      await world.sleep(20);
      await gateway.ask('INCR n');
      expect(await gateway.ask(...lines)).toEqual(lines.map(() => 0));
    }));

  test('go on after a restore of etcd has taken their revisions back', () =>
    simulate(async (world) => {
      const gateways = await start(world, 2, { latencyMs: 5 });
      const restore = world.snapshot();
      for (let count = 0; count < 100; count += 1) world.etcd.put('other', '');
      const clients = gateways.map((gateway) => keepSending(world, gateway));
      await world.sleep(150);
      await restore();
      await world.sleep(400);
      const [lost, counts] = [lostRaces(gateways), clients.map(({ replies }) => replies.length)];
      await world.until(() => clients.every(({ replies }, at) => replies.length > counts[at]! + 3), 200);
      expect(lostRaces(gateways)).toBe(lost);
    }));

  test.each([
    ['turns/x', '["x",300,"p/0/n"]', 300],
    ['turns/x', '["x",1e9,"p/0/n"]', 2000],
    ['turns/x', '["x",{"valueOf":1},"p/0/n"]', 0],
    ['turns/x', 'no JSON', 0],
  ])('%s with %s delays a write by %i ms', (name, value, delayMs) =>
    simulate(async (world) => {
      const [gateway] = await start(world, 1);
      world.etcd.put(`p/${name}`, value);
      await world.sleep(20);
      await gateway.ask('INCR n');
      expect(Math.abs((await timeOf(world, gateway.ask('INCR n'))) - delayMs)).toBeLessThan(50);
    }),
  );
});
