/** A wrong clock takes no lock that is still held, even if nothing outvotes it. `wrong-clock.long.test.ts` has the votes. */
import { describe, expect, test } from 'vitest';
import { clockLeaseOf } from '../../../src/server/etcd/keys/lease-ids.js';
import type { KeyCopy } from '../../../src/server/replica/contract/engine.js';
import type { GatewayOptions, SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const AHEAD_MS = 120_000;
const HOUR_MS = 3_600_000;
const DISPUTE = /^MISCONF the clock of this gateway is about \d+ s ahead of the lease that etcd keeps/;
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

/** Leaves a lock of 100 seconds whose gateway is gone. */
async function leaveLock(world: World, aheadMs = 0): Promise<void> {
  const writer = await start(world, aheadMs);
  expect(await writer.ask('SET lock a NX EX 100')).toBe('OK');
  await stop(writer);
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
      await gateways[0].ask('SET lock a NX EX 100');
      const resumes = world.members.map((member) => member.pause());
      await world.stepClocks(gateways, AHEAD_MS);
      await world.sleep(7000);
      for (const resume of resumes) resume();
      await world.sleep(5000);
      expect(await gateways[1].ask(TAKE)).toBe('OK');
    }));

  test('a lock that a slow clock has set is kept after that clock is right', () =>
    run(async (world) => {
      const gateway = await start(world);
      gateway.clock.jump(-AHEAD_MS);
      await gateway.ask('SET lock a NX EX 100');
      gateway.clock.correct();
      expect(await gateway.ask(TAKE)).toMatch(DISPUTE);
    }));

  test('it is also kept after the slow gateway has been outvoted and stopped', () =>
    run(async (world) => {
      const slow = await start(world, -AHEAD_MS);
      await slow.ask('SET lock a NX EX 100');
      const [right] = await Promise.all([start(world), start(world)]);
      await world.sleep(15_000);
      await stop(slow);
      await world.sleep(3500);
      expect(await right.ask(TAKE)).toMatch(DISPUTE);
    }));

  test('a right clock expires a key on time without a call, although an election has prolonged its lease', () =>
    run(async (world) => {
      await leaveLock(world);
      await world.sleep(95_000);
      world.etcd.elect();
      const gateway = await start(world);
      await world.sleep(1600);
      const before = gateway.calls.length;
      expect(await gateway.ask(TAKE)).toBe('OK');
      expect(gateway.calls.slice(before).map(({ method }) => method)).not.toContain('leaseTimeToLive');
    }));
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
      expect(await (await start(world, AHEAD_MS)).ask(TAKE)).toMatch(DISPUTE);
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
