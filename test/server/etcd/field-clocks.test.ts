/** A gateway whose clock is ahead gives away no field of a hash, and no pending entry of a stream, before its time. */
import { describe, expect, test } from 'vitest';
import { smallGateway } from './parts/small-parts.js';
import type { GatewayOptions, SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const AHEAD_MS = 1800;
const HOLD = 'HSETEX h FNX PX 6000 FIELDS 1 f 1';
const TAKE = 'HSETEX h FNX PX 6000 FIELDS 1 f 2';
const RECORDS = /~times\//;
const script = (text: string) => ['EVAL', text, '1', 'h'];
const NOTE_IF_FREE = script(
  "if redis.call('HEXISTS', KEYS[1], 'f') == 0 then redis.call('SET', 'taken', 1) end",
);

type Open = (world: World) => SimulatedGateway;

async function pair(world: World, aheadMs = AHEAD_MS, open: Open = () => world.gateway()) {
  const [holder, taker] = [open(world), open(world)];
  taker.clock.jump(aheadMs);
  await world.sleep(3500);
  return { holder, taker };
}

/** How long it takes until the taker gets the field. */
async function takenAfter(world: World, taker: SimulatedGateway, sinceMs: number): Promise<number> {
  while ((await taker.ask(TAKE)) !== 1) await world.sleep(50);
  return world.nowMs - sinceMs;
}

describe.each<[string, Open]>([
  ['whole', (world) => world.gateway()],
  ['in parts', (world) => smallGateway(world, { sweepMs: 200 })],
])('a field of a hash that is stored %s', (_, open) => {
  test.each([
    TAKE,
    'HSETNX h f 2',
    'HINCRBY h f 1',
    'HINCRBYFLOAT h f 1',
    'HSET h other 2',
    'HDEL h kept',
    'HGETDEL h FIELDS 1 kept',
    'HGETEX h PX 1 FIELDS 1 kept',
    'HPEXPIRE h 0 FIELDS 1 kept',
    NOTE_IF_FREE,
  ])('outlasts %s at a clock that is ahead', (command) =>
    simulate(async (world) => {
      const { holder, taker } = await pair(world, AHEAD_MS, open);
      const endMs = world.nowMs + 6000;
      await holder.ask('HSET h kept 1', HOLD);
      await world.sleep(4500);
      const reply = taker.ask(command);
      await world.sleep(endMs - world.nowMs - 50);
      expect(await holder.ask('HGET h f', 'GET taken')).toEqual(['1', null]);
      expect(String(await reply)).not.toMatch(/^[A-Z]{3}/);
      expect(world.nowMs - endMs).toBeLessThan(200);
    }),
  );

  test('is not swept early by a gateway that has read it', () =>
    simulate(async (world) => {
      const { holder, taker } = await pair(world, AHEAD_MS, open);
      await holder.ask('HSET h kept 1', HOLD);
      await taker.ask('HLEN h');
      await world.sleep(5900);
      expect(await holder.ask('HGET h f')).toBe('1');
    }));

  test.each([
    [AHEAD_MS, 'HDEL h kept'],
    [3500, 'HDEL h kept'],
    [3500, 'HPEXPIRE h 2600 FIELDS 1 kept'],
  ])('keeps its hash alive if a clock that is %i ms ahead runs %s', (aheadMs, command) =>
    simulate(async (world) => {
      for (const member of world.members) member.clockAheadMs = aheadMs / 2;
      const { holder, taker } = await pair(world, aheadMs, open);
      await taker.ask('HSETEX earlier PX 1 FIELDS 1 f 1');
      const sinceMs = world.nowMs;
      await holder.ask('HSET h kept 1', HOLD);
      const send = taker.connect();
      expect(String(await Promise.all([send('INCR before'), send(command)]))).toBe('1,1');
      const taken = takenAfter(world, taker, sinceMs);
      await world.sleep(sinceMs + 5950 - world.nowMs);
      expect(await holder.ask('HGET h f')).toBe('1');
      expect(await taken).toBeLessThan(8000);
    }),
  );
});

test('a field outlasts its gateway, also for one that starts later', () =>
  simulate(async (world) => {
    const { holder } = await pair(world, 0);
    const sinceMs = world.nowMs;
    await holder.ask('HSET h kept 1', HOLD);
    holder.kill();
    const taker = world.gateway();
    taker.clock.jump(AHEAD_MS);
    expect(await takenAfter(world, taker, sinceMs)).toBeGreaterThanOrEqual(6000);
  }));

test('a field that lives longer than a record gets a new one in time, and none is written before', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world);
    const sinceMs = world.nowMs;
    await holder.ask('HSET h kept 1', 'HSETEX h PX 320000 FIELDS 1 f 1');
    await world.sleep(190_000);
    expect(world.etcd.names(RECORDS)).toEqual([]);
    await taker.ask('HSETEX other PX 1 FIELDS 1 f 1');
    await world.sleep(128_500);
    await taker.ask(NOTE_IF_FREE);
    expect(world.nowMs - sinceMs).toBeGreaterThanOrEqual(320_000);
  }));

test('a lease that a deposed leader does not know proves nothing about its clock', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world);
    const sinceMs = world.nowMs;
    await holder.ask('HSET h kept 1', 'HSETEX h PX 1500 FIELDS 1 f 1');
    const { lease } = world.etcd.store.keys.get(world.etcd.names(RECORDS)[0]!)!;
    const [asking, taken] = [taker.hold(new RegExp(`${lease}"}$`)), takenAfter(world, taker, sinceMs)];
    const call = await asking;
    call.request = { id: 1n };
    await call.send();
    expect(await taken).toBeGreaterThanOrEqual(1500);
  }));

test('after an election, the field of a gateway that has stopped is late by only some seconds', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world);
    await holder.ask('HSET h kept 1', 'HSETEX h PX 1 FIELDS 1 earlier 1');
    await world.sleep(20_000);
    const sinceMs = world.nowMs;
    await holder.ask(HOLD);
    holder.kill();
    world.etcd.elect();
    const tookMs = await takenAfter(world, taker, sinceMs);
    expect(tookMs).toBeGreaterThanOrEqual(6000);
    expect(tookMs).toBeLessThan(18_000);
  }));

test('after an election, the record of a running gateway does not hold up the fields of others', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world, 0);
    await holder.ask('HSETEX other PX 1 FIELDS 1 f 1');
    await world.sleep(10_000).then(() => world.etcd.elect());
    await world.sleep(3000);
    const sinceMs = world.nowMs;
    await taker.ask('HSET h kept 1', 'HSETEX h PX 100 FIELDS 1 f 1');
    expect(await takenAfter(world, taker, sinceMs)).toBeLessThan(1300);
  }));

test('a clock that is set back is recorded again before it gives a field its time', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world, 0);
    await holder.ask('HSET h kept 1', 'HSETEX h PX 1 FIELDS 1 earlier 1');
    holder.clock.jump(-AHEAD_MS);
    const sinceMs = world.nowMs;
    await holder.ask(HOLD);
    expect(await takenAfter(world, taker, sinceMs)).toBeGreaterThanOrEqual(6000);
  }));

test('a gateway that is new since the records were read counts too', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world);
    await taker.ask('HSET h kept 1', 'HSETEX h PX 60000 FIELDS 1 later 1');
    await world.sleep(100);
    const sinceMs = world.nowMs;
    await holder.ask('HSETEX h PX 1000 FIELDS 1 f 1');
    expect(await takenAfter(world, taker, sinceMs)).toBeGreaterThanOrEqual(1000);
  }));

test('a write that has waited gives its field the whole time to live', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world);
    await holder.ask('HSET h kept 1', 'HSETEX h PX 1000 FIELDS 1 f 1');
    expect(await taker.ask(TAKE)).toBe(1);
    expect(((await taker.ask('HPTTL h FIELDS 1 f')) as number[])[0]).toBeGreaterThan(5900);
  }));

test('a write that would wait for too long says why', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world, AHEAD_MS, () => world.gateway({ requestTimeoutMs: 1000 }));
    await holder.ask('HSET h kept 1', 'HSETEX h PX 1700 FIELDS 1 f 1');
    expect(await taker.ask(TAKE)).toMatch(/^TRYAGAIN a hash's field .* synchronize the clocks/);
  }));

test.each([
  'XCLAIM h g b 6000 1-1 JUSTID',
  'XAUTOCLAIM h g b 6000 0 JUSTID',
  script("return redis.call('XCLAIM', KEYS[1], 'g', 'b', 6000, '1-1', 'JUSTID')"),
])('%s at a clock that is ahead takes no entry that is not yet idle', (claim) =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world);
    const sinceMs = world.nowMs;
    await holder.ask('XADD h 1-1 a 1', 'XGROUP CREATE h g 0', 'XREADGROUP GROUP g a STREAMS h >');
    await world.sleep(4500);
    expect(String(await taker.ask(claim))).toContain('1-1');
    expect(world.nowMs - sinceMs).toBeGreaterThanOrEqual(6000);
  }),
);

test('gateways whose clocks agree hardly wait for each other', () =>
  simulate(async (world) => {
    const { holder, taker } = await pair(world, 0);
    await holder.ask('HSET h kept 1');
    const slowestMs = async (gateway: SimulatedGateway): Promise<number> => {
      let tookMs = 0;
      for (let field = 0; field < 150; field += 1) {
        const sentMs = world.nowMs;
        expect(await gateway.ask(`HSETEX h PX 100 FIELDS 1 ${gateway.id}${field} 1`)).toBe(1);
        if (field >= 50) tookMs = Math.max(tookMs, world.nowMs - sentMs);
        await world.sleep(10);
      }
      return tookMs;
    };
    expect(Math.max(...(await Promise.all([holder, taker].map(slowestMs))))).toBeLessThan(200);
  }));

test.each<[string, GatewayOptions, boolean]>([
  ['that shares its clock', { hasOneClock: true }, false],
  ['whose user may not touch the records', {}, true],
])('a gateway %s frees fields without a record', (_, options, isDenied) =>
  simulate(async (world) => {
    const gateway = world.gateway(options);
    if (isDenied)
      gateway.intercept = (call) => (RECORDS.test(call.text) ? call.fail('permission denied') : call.send());
    await gateway.ask('HSET h kept 1', 'HSETEX h PX 100 FIELDS 1 f 1');
    await world.sleep(100);
    expect([await gateway.ask(TAKE), world.etcd.names(RECORDS)]).toEqual([1, []]);
  }),
);
