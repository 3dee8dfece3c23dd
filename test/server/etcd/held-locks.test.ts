/** A wrong clock takes no lock that is still held, even if nothing outvotes it. `wrong-clock.long.test.ts` has the votes. */
import { describe, expect, test } from 'vitest';
import { clockLeaseOf } from '../../../src/server/etcd/keys/lease-ids.js';
import type { KeyCopy } from '../../../src/server/replica/contract/engine.js';
import type { GatewayOptions, SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const AHEAD_MS = 120_000;
const HOUR_MS = 3_600_000;
const DISPUTE = /^MISCONF the clock of this gateway is about \d+ s ahead of the lease that etcd keeps/;
const UNPROVEN = /^TRYAGAIN a key of this command seems to have expired, but etcd has prolonged its lease/;
const TAKE = 'SET lock b NX EX 100';

const entryIn = ({ etcd }: World) => etcd.store.keys.get(etcd.names(/gateways/)[0]!)!;

async function start(world: World, aheadMs = 0, options: GatewayOptions = {}): Promise<SimulatedGateway> {
  const gateway = world.gateway(options);
  gateway.clock.jump(aheadMs);
  await world.sleep(3500);
  return gateway;
}

async function stop({ replica }: SimulatedGateway): Promise<void> {
  replica.stop();
  await replica.close();
}

/** Leaves a lock whose gateway is gone. */
async function leaveLock(world: World, aheadMs = 0, seconds = 100): Promise<void> {
  const writer = await start(world, aheadMs);
  expect(await writer.ask(`SET lock a NX EX ${seconds}`)).toBe('OK');
  await stop(writer);
}

/** Resolves to how long after its end the taker has got the holder's lock. */
async function takeOver(
  world: World,
  holder: SimulatedGateway,
  taker: SimulatedGateway,
  ttlMs: number,
): Promise<number> {
  const endMs = world.nowMs + ttlMs;
  expect(await holder.ask(`SET lock a PX ${ttlMs}`)).toBe('OK');
  await world.until(async () => {
    const reply = await taker.ask(TAKE);
    expect(reply).toBeOneOf([null, 'OK']);
    return reply;
  });
  return world.nowMs - endMs;
}

describe.each([
  ['shows its time', 0],
  ['shows no time', null],
])('if etcd %s', (_, etcdAheadMs) => {
  const run = (body: (world: World) => Promise<void>) =>
    simulate((world) => {
      world.setEtcdClock(etcdAheadMs);
      return body(world);
    });

  test.each([AHEAD_MS, 24 * HOUR_MS, 8766 * HOUR_MS])(
    'a lone gateway that is %i ms ahead neither takes nor ends the lock of one that is gone',
    (aheadMs) =>
      run(async (world) => {
        await leaveLock(world);
        const wrong = await start(world, aheadMs);
        for (const line of [TAKE, 'GET lock', 'KEYS *', 'DEL lock', 'INCR lock'])
          expect(await wrong.ask(line), line).toMatch(DISPUTE);
        expect(await wrong.ask('INCR other')).toBe(1);
        await world.sleep(20_000);
        wrong.clock.correct();
        await world.sleep(200);
        expect(await wrong.ask('GET lock')).toBe('a');
      }),
  );

  test('it takes the lock as soon as the lease shows its end, before etcd has deleted it', () =>
    run(async (world) => {
      const wrong = await leaveLock(world).then(() => start(world, AHEAD_MS));
      await world.sleep(94_000);
      expect(await wrong.ask(TAKE)).toMatch(DISPUTE);
      await world.sleep(2500);
      expect([world.etcd.names(/lock/), await wrong.ask(TAKE)]).toEqual([['p/0/lock'], 'OK']);
    }));

  test('an election does not make it trust its clock', () =>
    run(async (world) => {
      const wrong = await leaveLock(world).then(() => start(world, AHEAD_MS));
      world.etcd.elect();
      await world.sleep(20_000);
      expect(await wrong.ask(TAKE)).toMatch(DISPUTE);
    }));

  test('a lone gateway does not take its own lock after a step, nor end it when it steps back', () =>
    run(async (world) => {
      const gateway = await start(world);
      await gateway.ask('SET lock a NX EX 118');
      gateway.clock.jump(AHEAD_MS);
      expect(await gateway.ask(TAKE)).toMatch(DISPUTE);
      gateway.clock.correct();
      expect(await gateway.ask('GET lock')).toBe('a');
    }));

  test('two machines that are a year ahead outvote a right gateway, but do not take its lock', () =>
    run(async (world) => {
      await (await start(world)).ask('SET lock a NX EX 100');
      const [wrong] = await Promise.all([start(world, 8766 * HOUR_MS), start(world, 8766 * HOUR_MS)]);
      await world.sleep(3500);
      expect(await wrong.ask(TAKE)).toMatch(DISPUTE);
    }));

  test('a slow clock does not serve beside one that is wrong in another way', () =>
    run(async (world) => {
      const [slow, fast] = await Promise.all([start(world), start(world)]);
      slow.clock.jump(-AHEAD_MS);
      fast.clock.jump(AHEAD_MS);
      await world.sleep(3500);
      expect(await slow.ask('SET lock a NX EX 100')).toMatch(/^MISCONF the clock .* behind/);
    }));

  test('a write that does not depend on the key replaces it all the same', () =>
    run(async (world) => {
      const wrong = await leaveLock(world).then(() => start(world, AHEAD_MS));
      expect([await wrong.ask('SET lock b EX 100'), await wrong.ask('GET lock')]).toEqual(['OK', 'b']);
    }));

  test('a backup through the wrong clock has the lock', () =>
    run(async (world) => {
      const { engine } = await leaveLock(world).then(() => start(world, AHEAD_MS));
      const copy = (await new Promise<unknown>((answer) => engine.copyKeys(answer))) as KeyCopy;
      expect(await new Promise((answer) => copy.read(answer))).toMatchObject({ keyCount: 1 });
    }));

  test('a write that has begun at a wrong time takes no lock after the clock is right', () =>
    run(async (world) => {
      const wrong = await leaveLock(world).then(() => start(world, AHEAD_MS));
      const [holding, reply] = [wrong.hold(/p\/0\/lock/), wrong.ask(TAKE)];
      const read = await holding;
      wrong.clock.correct();
      await world.sleep(100);
      await read.send();
      expect([await reply, await wrong.ask('GET lock')]).toEqual([expect.stringMatching(/^MISCONF/), 'a']);
    }));

  test('after a sleep of all machines, keys expire by the new time, also if etcd wakes later', () =>
    run(async (world) => {
      const gateways = await Promise.all([start(world), start(world), start(world)]);
      await gateways[0].ask('SET lock a NX EX 100', 'SET count 7 EX 600');
      const resumes = world.members.map((member) => member.pause());
      await world.stepClocks(gateways, HOUR_MS / 2);
      await world.sleep(7000);
      for (const resume of resumes) resume();
      await world.sleep(5000);
      expect(await gateways[1].ask('MGET lock count')).toEqual([null, null]);
      // Only the clock of etcd shows that the time has really passed.
      expect(await gateways[1].ask('INCR count')).toEqual(
        etcdAheadMs === null ? expect.stringMatching(UNPROVEN) : 1,
      );
      expect(await gateways[1].ask(TAKE)).toMatch(UNPROVEN);
      await world.sleep(90_000);
      expect(await gateways[1].ask(TAKE)).toBe('OK');
    }));

  test('a lock that a slow clock has set is kept after that clock is right', () =>
    run(async (world) => {
      const gateway = await start(world);
      gateway.clock.jump(-AHEAD_MS);
      await gateway.ask('SET lock a NX EX 100');
      gateway.clock.correct();
      expect(await gateway.ask(TAKE)).toMatch(/^(MISCONF|TRYAGAIN) .* lease/);
    }));

  test('it is also kept after the slow gateway has been outvoted and stopped', () =>
    run(async (world) => {
      const slow = await start(world, -AHEAD_MS);
      await slow.ask('SET lock a NX EX 100');
      const [right] = await Promise.all([start(world), start(world)]);
      await world.sleep(15_000);
      await stop(slow);
      await world.sleep(3500);
      expect(await right.ask(TAKE)).toMatch(/^(MISCONF|TRYAGAIN) .* lease/);
    }));

  test('a right clock hides a key on time without a call, although an election has prolonged its lease', () =>
    run(async (world) => {
      await leaveLock(world);
      await world.sleep(95_000);
      world.etcd.elect();
      const gateway = await start(world);
      await world.sleep(1600);
      expect(await gateway.ask('GET lock')).toBeNull();
      const lease = String(world.etcd.store.keys.get('p/0/lock')!.lease);
      expect(gateway.calls.filter(({ text }) => text.includes(lease))).toEqual([]);
      // Nobody is left who has counted its time, so only the lease can free it.
      expect(await gateway.ask(TAKE)).toMatch(UNPROVEN);
      await world.sleep(93_000);
      expect(await gateway.ask(TAKE)).toBe('OK');
    }));

  test('a long key whose gateway is gone ends within seconds of its time, although an election has prolonged its lease', () =>
    run(async (world) => {
      await leaveLock(world, 0, 200);
      await world.sleep(150_000);
      world.etcd.elect();
      const gateway = await start(world);
      await world.sleep(47_000);
      expect(await gateway.ask(TAKE)).toMatch(UNPROVEN);
      await world.sleep(4000);
      expect(await gateway.ask(TAKE)).toBe('OK');
    }));

  test.each([
    ['ahead', 0, HOUR_MS / 2],
    ['behind', -HOUR_MS / 2, 0],
  ])('a long lock outlasts its gateway beside a lone clock that is %s', (_, writerAheadMs, takerAheadMs) =>
    run(async (world) => {
      await stop(await start(world));
      await leaveLock(world, writerAheadMs, 600);
      const taker = await start(world, takerAheadMs);
      await world.sleep(30_000);
      world.etcd.elect();
      await world.sleep(30_000);
      expect(await taker.ask(TAKE)).toMatch(/^(MISCONF|TRYAGAIN) .* lease/);
    }),
  );

  test.each([10, 300, 1800, -10, -300])(
    'a clock that is %i ms ahead gets a lock after its end, and within 1.5 s',
    (aheadMs) =>
      run(async (world) => {
        const [holder, taker] = await Promise.all([start(world), start(world, aheadMs)]);
        for (const ttlMs of [10_000, 2001, 50]) {
          const lateMs = await takeOver(world, holder, taker, ttlMs);
          expect([lateMs >= 0, lateMs < 1500], `${lateMs} ms late`).toEqual([true, true]);
        }
      }),
  );

  test.each<[string, (world: World) => unknown, (world: World) => unknown]>([
    ['an election', () => {}, ({ etcd }) => etcd.elect()],
    ['an empty entry', () => {}, ({ etcd }) => etcd.applyEmptyEntry()],
    [
      'an empty entry with checkpoints',
      ({ etcd }) => (etcd.checkpointMs = 7000),
      ({ etcd }) => etcd.applyEmptyEntry(),
    ],
    ['a long election timeout', ({ etcd }) => (etcd.electionMs = 20_000), () => {}],
  ])(
    '%s delays no lock whose gateway is running, and makes no right clock seem wrong',
    (_, prepare, strike) =>
      run(async (world) => {
        prepare(world);
        const gateways = await Promise.all([start(world), start(world, 900), start(world)]);
        await world.sleep(60_000);
        const struck = world.sleep(6000).then(async () => {
          strike(world);
          const all = [...gateways, world.gateway()];
          for (let left = 50; left > 0; left -= 1, await world.sleep(200))
            expect(await Promise.all(all.map((gateway) => gateway.ask('EXISTS health')))).toEqual([
              0, 0, 0, 0,
            ]);
        });
        const [lateMs] = await Promise.all([takeOver(world, gateways[2], gateways[1], 10_000), struck]);
        expect([lateMs >= 0, lateMs < 1500], `${lateMs} ms late`).toEqual([true, true]);
      }),
  );
});

describe('if etcd shows no time', () => {
  const run = (body: (world: World) => Promise<void>) =>
    simulate((world) => {
      world.setEtcdClock(null);
      return body(world);
    });

  test('machines that share a host name and a port are told apart from the first command on', () =>
    run(async (world) => {
      const identity = { host: 'app', port: 6379, pid: 1, release: 'simulated' };
      const right = await start(world, 0, { identity });
      await right.ask('SET lock a NX EX 100');
      const wrong = world.gateway({ identity });
      wrong.clock.jump(AHEAD_MS);
      expect(await wrong.ask(TAKE)).toMatch(/^MISCONF the clock/);
    }));

  test('a gateway that starts during an election leaves the base to those that know it', () =>
    run(async (world) => {
      const right = await start(world);
      await right.ask('SET lock a NX EX 100');
      world.etcd.elect();
      void world.sleep(500).then(right.pause());
      const wrong = world.gateway();
      wrong.clock.jump(AHEAD_MS);
      expect(await wrong.ask(TAKE)).toMatch(/^MISCONF the clock/);
    }));

  test('beside a gateway that has not read the base, only leases expire keys', () =>
    run(async (world) => {
      const gateway = await start(world);
      await gateway.ask('SET lock a NX EX 100');
      const { etcd } = world;
      const entry = entryIn(world);
      await stop(gateway);
      etcd.leases.delete(clockLeaseOf(etcd.term, 'p/'));
      etcd.leases.set(1n, { ttlSeconds: 9000, sinceMs: world.nowMs });
      etcd.put(entry.key, entry.value.replace(/,"aheadMs":-?\d+/, ''), 1n);
      expect(await (await start(world, AHEAD_MS)).ask(TAKE)).toMatch(UNPROVEN);
    }));

  test('a base that a wrong clock has set is replaced at the first election after an hour', () =>
    run(async (world) => {
      await leaveLock(world, -2 * HOUR_MS);
      const gateway = await start(world);
      // Its monotonic clock shows an hour more, as that of etcd does.
      gateway.clock.setRate(1000);
      await world.sleep(3700);
      gateway.clock.setRate(1);
      await gateway.ask('SET short 1 EX 20');
      await world.sleep(15_000);
      world.etcd.elect();
      await world.sleep(6000);
      expect(await gateway.ask('GET short')).toBeNull();
    }));
});

test('only the lease of the present term keeps the clock', () =>
  simulate(async (world) => {
    await start(world);
    for (const terms of [1, 4, 1]) {
      world.etcd.term += terms;
      await world.sleep(2000);
    }
    const terms = [1, 2, 3, 4, 5, 6, 7, 8];
    expect(terms.filter((term) => world.etcd.leases.has(clockLeaseOf(term, 'p/')))).toEqual([8]);
  }));

test('elections cost idle gateways no revision', () =>
  simulate(async (world) => {
    await Promise.all([start(world), start(world), start(world, HOUR_MS)]);
    const { revision } = world.etcd.store;
    for (let left = 10; left > 0; left -= 1) await world.sleep(2300).then(() => world.etcd.elect());
    expect(world.etcd.store.revision).toBe(revision);
  }));

test('the entry of a gateway that was killed does not confirm a wrong clock that starts after an election', () =>
  simulate(async (world) => {
    const right = await start(world);
    await right.ask('SET lock a NX EX 100');
    right.kill();
    world.etcd.elect();
    expect(await (await start(world, AHEAD_MS)).ask(TAKE)).toMatch(/^MISCONF the clock/);
  }));

describe('after a restore that starts the lease of the clocks again', () => {
  async function snapshot(world: World) {
    const gateways = await Promise.all([start(world), start(world)]);
    await world.sleep(60_000);
    await gateways[0].ask('SET lock a EX 30');
    return { gateways, restore: world.snapshot() };
  }

  test('a new gateway forgets the entries of the snapshot once they have ended', () =>
    simulate(async (world) => {
      const { gateways, restore } = await snapshot(world);
      await Promise.all(gateways.map(stop));
      await world.sleep(30_000).then(() => restore());
      const gateway = await start(world);
      await world.sleep(9000);
      expect(await gateway.ask('GET lock')).toBeNull();
    }));

  test('a new gateway soon learns that the others have replaced it', () =>
    simulate(async (world) => {
      const { gateways, restore } = await snapshot(world);
      for (const gateway of gateways) void world.sleep(700).then(gateway.pause());
      await restore();
      expect(await (await start(world)).ask('GET lock')).toBe('a');
    }));
});

test('a gateway serves although etcd is too slow to show the base', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    gateway.intercept = (call) => call.send(call.method === 'leaseTimeToLive' ? 3200 : 0);
    expect(await gateway.ask('GET a')).toBeNull();
  }));

test('a late copy of an earlier write of an entry does not replace the newest', () =>
  simulate(async (world) => {
    const gateway = await start(world);
    const earlier = gateway.calls.find(({ text }) => text.includes('"put":{"key":"p/gateways/'))!;
    await world.stepClocks([gateway], AHEAD_MS);
    await world.sleep(1000);
    const newest = entryIn(world);
    await earlier.copy();
    expect(entryIn(world)).toEqual(newest);
  }));

test('gateways whose clocks are unknown do not vote for a wrong one', () =>
  simulate(async (world) => {
    world.setEtcdClock(null);
    await start(world);
    const value = entryIn(world).value.replace(/,"aheadMs":-?\d+/, '');
    world.etcd.leases.set(1n, { ttlSeconds: 9000, sinceMs: world.nowMs });
    for (const host of ['old1', 'old2']) world.etcd.put(`p/gateways/${host}`, value.replace('g1', host), 1n);
    const slow = await start(world, -AHEAD_MS);
    expect(await slow.ask('SET lock a NX EX 100')).toMatch(/^MISCONF the clock .* behind/);
  }));
