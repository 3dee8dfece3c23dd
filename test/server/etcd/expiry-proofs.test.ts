/** What a write knows of the expiry of a key without any wall clock, and what waiting for that costs. */
import { expect, test } from 'vitest';
import { LeaseDeadlines } from '../../../src/server/etcd/expiry/lease-deadlines.js';
import { isOfKeys } from './key-leases.js';
import type { GatewayOptions, SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const UNPROVEN = /^TRYAGAIN a key of this command seems to have expired/;
const TAKE = 'SET lock b NX EX 100';

async function start(world: World, aheadMs = 0, options: GatewayOptions = {}): Promise<SimulatedGateway> {
  const gateway = world.gateway(options);
  gateway.clock.jump(aheadMs);
  await world.sleep(3500);
  return gateway;
}

test('a gateway takes its own lock at its end, without asking etcd about the lease', () =>
  simulate(async (world) => {
    const gateway = await start(world);
    await gateway.ask('SET lock a PX 1001');
    const lease = String(world.etcd.store.keys.get('p/0/lock')!.lease);
    await world.sleep(1001);
    expect(await gateway.ask(TAKE)).toBe('OK');
    expect(
      gateway.calls.filter(({ method, text }) => method === 'leaseTimeToLive' && text.includes(lease)),
    ).toEqual([]);
  }));

test('gateways with one clock need no proof', () =>
  simulate(async (world) => {
    const [writer, taker] = await Promise.all([1, 2].map(() => start(world, 0, { hasOneClock: true })));
    await writer!.ask('SET lock a EX 10');
    writer!.kill();
    await world.sleep(9000).then(() => world.etcd.elect());
    await world.sleep(1000);
    expect(await taker!.ask(TAKE)).toBe('OK');
  }));

test('a write that has waited for a proof gets its whole time to live', () =>
  simulate(async (world) => {
    const [holder, taker] = await Promise.all([start(world), start(world)]);
    await holder.ask('SET lock a PX 1');
    await world.sleep(5);
    expect(await taker.ask('SET lock b NX PX 1200')).toBe('OK');
    expect(await taker.ask('PTTL lock')).toBeGreaterThan(1100);
  }));

test('a lease that a deposed leader does not know proves nothing', () =>
  simulate(async (world) => {
    const [holder, taker] = await Promise.all([start(world), start(world, 1800)]);
    await holder.ask('SET lock a PX 1500');
    const lease = world.etcd.store.keys.get('p/0/lock')!.lease;
    const [asking, reply] = [taker.hold(new RegExp(`${lease}"}$`)), taker.ask(TAKE)];
    const call = await asking;
    call.request = { id: 1n };
    await call.send();
    await world.sleep(1000);
    expect([await holder.ask('GET lock'), await reply]).toEqual(['a', 'OK']);
  }));

test('the deadline of a lease does not hold for the keys that a slower clock gives the same id later', () =>
  simulate(async (world) => {
    const gateway = await start(world);
    await gateway.ask('SET lock a PX 100');
    const { lease } = world.etcd.store.keys.get('p/0/lock')!;
    await world.sleep(5000);
    world.etcd.leases.set(lease, { ttlSeconds: 30, sinceMs: world.nowMs });
    world.etcd.put('p/0/lock', 'slow', lease);
    world.etcd.elect();
    expect(await gateway.ask(TAKE)).toMatch(UNPROVEN);
  }));

test('a late copy of the deletion of a prolonged key leaves a newer key with the same id', () =>
  simulate(async (world) => {
    const gateway = await start(world);
    await gateway.ask('SET lock a EX 5');
    const { lease } = world.etcd.store.keys.get('p/0/lock')!;
    await world.sleep(4000).then(() => world.etcd.elect());
    await world.sleep(2000);
    expect(world.etcd.names(/lock/)).toEqual([]);
    const calls = gateway.calls.filter(
      ({ method, text }) => method !== 'leaseGrant' && text.includes(String(lease)),
    );
    world.etcd.leases.set(lease, { ttlSeconds: 30, sinceMs: world.nowMs });
    world.etcd.put('p/0/lock', 'slow', lease);
    for (const call of calls) await call.copy();
    expect(world.etcd.names(/lock/)).toEqual(['p/0/lock']);
  }));

test.each(['RENAME t lock', 'COPY t lock'])('%s at a clock that is ahead does not shorten a lock', (move) =>
  simulate(async (world) => {
    const [holder, taker] = await Promise.all([start(world), start(world, 1800)]);
    const endMs = world.nowMs + 10_000;
    await holder.ask('SET t a PX 10000');
    await taker.ask(move);
    await world.until(async () => (await taker.ask(TAKE)) === 'OK');
    expect(world.nowMs).toBeGreaterThanOrEqual(endMs);
  }),
);

test('a write waits only for the keys that had expired when it arrived', () =>
  simulate(async (world) => {
    const [holder, taker] = await Promise.all([start(world), start(world)]);
    const keys = Array.from({ length: 100 }, (_, at) => `k${at}`);
    for (const key of keys) await holder.ask(`SET ${key} 1 PX 10100`).then(() => world.sleep(100));
    await world.sleep(1000);
    const sentMs = world.nowMs;
    expect(await taker.ask(['DEL', ...keys])).toBeGreaterThan(80);
    expect(world.nowMs - sentMs).toBeLessThan(1200);
  }));

test('a key that only a step of the clocks has hidden is not deleted when they step back', () =>
  simulate(async (world) => {
    const gateway = await start(world);
    await gateway.ask('SET lock a EX 100');
    await world.stepClocks([gateway], 120_000);
    expect(await gateway.ask('GET lock')).toBeNull();
    await world.stepClocks([gateway], -120_000);
    await world.sleep(1000);
    expect(world.etcd.names(/lock/)).toEqual(['p/0/lock']);
  }));

test('a write does not wait for a prolonged key that nobody has deleted in its time', () =>
  simulate(async (world) => {
    const [holder, taker] = await Promise.all([start(world), start(world)]);
    await holder.ask('SET lock a EX 30');
    holder.kill();
    await world.sleep(29_000).then(() => world.etcd.elect());
    await world.sleep(7000);
    const sentMs = world.nowMs;
    expect(await taker.ask(TAKE)).toMatch(UNPROVEN);
    expect(world.nowMs - sentMs).toBeLessThan(100);
  }));

test('a write that waits for a proof holds no turn', () =>
  simulate(async (world) => {
    const gateways = await Promise.all([start(world), start(world)]);
    const endMs = world.nowMs + 3500;
    const slowestMs = async (gateway: SimulatedGateway, ...commands: string[]) => {
      let tookMs = 0;
      while (world.nowMs < endMs) {
        const sentMs = world.nowMs;
        await gateway.ask(...commands);
        tookMs = Math.max(tookMs, world.nowMs - sentMs);
        await world.sleep(5);
      }
      return tookMs;
    };
    const limiters = gateways.map((gateway) => slowestMs(gateway, 'INCR limit', 'PEXPIRE limit 1100 NX'));
    const others = await Promise.all(gateways.map((gateway) => slowestMs(gateway, 'INCR other')));
    await Promise.all(limiters);
    expect(Math.max(...others)).toBeLessThan(200);
  }));

test('a clock that was set back does not make a gateway keep asking about a lease', () =>
  simulate(async (world) => {
    const gateway = await start(world, 0, { hasOneClock: true });
    await gateway.ask('SET lock a EX 10');
    await world.stepClocks([gateway], -60_000);
    await world.sleep(9000).then(() => world.etcd.elect());
    await world.sleep(10_000);
    expect(gateway.calls.filter(({ text }) => text.includes('"keys":true')).length).toBeLessThan(5);
  }));

test('with one clock, a key that has expired while the machine slept is deleted at once, so that caches learn of it', () =>
  simulate(async (world) => {
    const gateway = await start(world, 0, { hasOneClock: true });
    await gateway.ask('SET lock a EX 600', 'SET lock2 a EX 7200');
    await world.stepClocks([gateway], 3_600_000);
    await world.sleep(1000);
    expect(world.etcd.names(/lock/)).toEqual(['p/0/lock2']);
  }));

test('leases are revoked early however far their times are spread', () =>
  simulate(async (world) => {
    const gateway = await start(world);
    for (let span = 1; span <= 600; span += 1) await gateway.ask(`SET k 1 EX ${600 * span}`);
    await world.sleep(6000);
    expect([...world.etcd.leases.keys()].filter(isOfKeys)).toHaveLength(1);
  }));

test('past and distant deadlines are forgotten before those that are near', () => {
  const deadlines = new LeaseDeadlines({ nowMs: () => 100_000 }, { revision: 1 });
  deadlines.noteGrant(1n, 160_000);
  for (let id = 2; id < 250_000; id += 1) deadlines.noteGrant(BigInt(id), id % 2 === 0 ? 0 : 1e9);
  expect([deadlines.leftMs({ lease: 1n, modRevision: 1 }), deadlines.recent.length <= 100_000]).toEqual([
    60_000,
    true,
  ]);
});
