/** A gateway whose clock the others contradict refuses commands, and harms no key. */
import { describe, expect, test } from 'vitest';
import { ExpiryClock } from '../../../src/server/etcd/expiry/expiry-clock.js';
import { encodeEntry } from '../../../src/server/etcd/gateways/gateway-entry.js';
import type { GatewayOptions, SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const HOUR_MS = 3_600_000;
/** By then, gateways have read each other's entries. */
const COMPARED_MS = 9500;
const REFUSAL = /^MISCONF the clock of this gateway is about \d+ s (ahead of|behind) .* NTP$/;
const AS_SHIPPED = { hasExcuses: true, requestTimeoutMs: 3000 };

function start(world: World, aheadMs = 0, options: GatewayOptions = {}): SimulatedGateway {
  const gateway = world.gateway(options);
  gateway.clock.jump(aheadMs);
  return gateway;
}

async function startAll<const Offsets extends number[]>(world: World, ...offsets: Offsets) {
  const gateways = offsets.map((aheadMs) => start(world, aheadMs));
  await world.sleep(COMPARED_MS);
  return gateways as { [At in keyof Offsets]: SimulatedGateway };
}

function serving(gateways: readonly SimulatedGateway[]): Promise<boolean[]> {
  return Promise.all(
    gateways.map(async (gateway) => {
      const reply = await gateway.ask('EXISTS health');
      if (reply !== 0) expect(reply).toMatch(REFUSAL);
      return reply === 0;
    }),
  );
}

async function keepServing(world: World, gateways: readonly SimulatedGateway[], forMs: number) {
  for (const endMs = world.nowMs + forMs; world.nowMs < endMs; await world.sleep(250))
    expect(await serving(gateways)).not.toContain(false);
}

/** The entry of a gateway that has not read the base. */
function addUncompared({ etcd, nowMs }: World, host: string): void {
  const lease = BigInt(etcd.leases.size + 100);
  etcd.leases.set(lease, { ttlSeconds: 9000, sinceMs: nowMs });
  etcd.put(`p/gateways/${host}`, encodeEntry({ host, port: 6379, pid: 1, release: 'simulated' }), lease);
}

test.each<[string, number[], number | null, boolean[]]>([
  ['one of three is ahead', [0, 0, HOUR_MS], 0, [true, true, false]],
  ['one of three is behind', [0, 0, -HOUR_MS], 0, [true, true, false]],
  ['one of three is ten seconds ahead', [0, 0, 10_000], 0, [true, true, false]],
  ['they differ by two seconds', [0, 0, 2000], 0, [true, true, true]],
  ['etcd shares the wrong clock', [0, 0, HOUR_MS], HOUR_MS, [true, true, false]],
  ['etcd shows no time', [0, 0, HOUR_MS], null, [true, true, false]],
  ['two of five are wrong, like etcd', [0, 0, 0, 9000, 9000], 9000, [true, true, true, false, false]],
  ['all three differ', [0, HOUR_MS, -HOUR_MS], 0, [true, false, false]],
  ['two differ', [0, HOUR_MS], 0, [true, false]],
  ['only etcd is wrong', [0, 0], HOUR_MS, [true, true]],
  ['one is alone', [HOUR_MS], 0, [true]],
])('the majority serves if %s', (_, offsets, etcdAheadMs, expected) =>
  simulate(async (world) => {
    world.setEtcdClock(etcdAheadMs);
    expect(await serving(await startAll(world, ...offsets))).toEqual(expected);
  }),
);

test.each([HOUR_MS, -HOUR_MS])(
  'if two differ by %i ms and etcd shows no time, the first one serves',
  (aheadMs) =>
    simulate(async (world) => {
      world.setEtcdClock(null);
      const gateways = [...(await startAll(world, 0)), ...(await startAll(world, aheadMs))];
      expect(await serving(gateways)).toEqual([true, false]);
      expect(gateways.map(({ engine }) => engine.status().warnings)).toEqual([
        [expect.stringMatching(/is about 3\d{3} s .* that of the gateway at g2:6379/)],
        [expect.stringMatching(/refuses commands/)],
      ]);
    }),
);

test('an etcd that is a minute ahead takes out no gateway that starts beside others', () =>
  simulate(async (world) => {
    world.setEtcdClock(60_000);
    await startAll(world, 0, 0);
    await keepServing(world, [start(world)], 2000);
  }));

describe('a gateway that steps an hour ahead', () => {
  test('keeps counting from its former time while the new one is not trusted', () => {
    const time = { nowMs: 0, wallMs: 1000 };
    const host = { nowMs: () => time.nowMs, wallMs: () => time.wallMs };
    const clock: ExpiryClock = new ExpiryClock({ call: () => {}, revision: 0 }, host, () =>
      clock.trust(false),
    );
    clock.trust(true);
    Object.assign(time, { nowMs: 5, wallMs: 1005 + HOUR_MS });
    expect(clock.nowMs()).toBe(1005);
  });

  test('takes no lock and deletes nothing, says why, and serves as soon as its clock is right', () =>
    simulate(async (world) => {
      const [right, , wrong] = await startAll(world, 0, 0, 0);
      await wrong.ask('SET lock a NX EX 600', 'HSET h kept 1', 'HSETEX h EX 25 FIELDS 1 f 1');
      await wrong.ask('SET edge 1 EX 3618');
      wrong.clock.jump(HOUR_MS);
      for (const command of ['SET lock b NX EX 600', 'HGETALL h', 'KEYS *', 'FLUSHALL'])
        expect(await wrong.ask(command)).toMatch(REFUSAL);
      expect(await new Promise((done) => wrong.engine.copyKeys(done))).toMatchObject({ code: 'MISCONF' });
      await keepServing(world, [right], 20_000);
      expect(wrong.engine.status().warnings).toEqual([expect.stringMatching(/refuses commands.* ahead of/)]);
      wrong.clock.correct();
      expect(await wrong.ask('MGET lock edge', 'HGET h f')).toEqual([['a', '1'], '1']);
      expect(wrong.engine.status().warnings).toEqual([]);
      // It still knows the hash that it has to sweep.
      const revisionOfHash = () => world.etcd.store.keys.get('p/0/h')!.modRevision;
      const revision = revisionOfHash();
      await world.sleep(6000);
      expect(revisionOfHash()).toBeGreaterThan(revision);
    }));

  test('does not give that time to the commands that it has begun', () =>
    simulate(async (world) => {
      const [right, , wrong] = await startAll(world, 0, 0, 0);
      await right.ask('SET lock a EX 600');
      const [holding, reply] = [wrong.hold(/p\/0\/lock/), wrong.ask('SET lock b NX')];
      const read = await holding;
      await world.sleep(600);
      wrong.clock.jump(HOUR_MS);
      await read.send();
      expect([await reply, await right.ask('GET lock')]).toEqual([null, 'a']);
    }));

  test('stays out while the other one is restarted', () =>
    simulate(async (world) => {
      const [right, wrong] = await startAll(world, 0, 0);
      wrong.clock.jump(HOUR_MS);
      right.kill();
      await world.sleep(15_000);
      expect(await serving([wrong, start(world)])).toEqual([false, true]);
    }));

  test('serves again within seconds if all clocks have done so, as after a sleep', () =>
    simulate(async (world) => {
      const gateways = await startAll(world, 0, 0, 0);
      world.setEtcdClock(HOUR_MS);
      for (const { clock } of gateways) clock.jump(HOUR_MS);
      await world.sleep(1500);
      await keepServing(world, gateways, 5000);
    }));
});

describe('a gateway that starts an hour ahead', () => {
  test.each<[string, (world: World) => unknown]>([
    ['another gateway', () => undefined],
    ['a member with its clock', ({ members }) => Object.assign(members[0]!, { clockAheadMs: HOUR_MS })],
  ])('refuses its very first commands beside %s', (_, prepare) =>
    simulate(async (world) => {
      prepare(world);
      const [right] = await startAll(world, 0);
      await right.ask('SET lock a EX 600');
      const wrong = start(world, HOUR_MS);
      for (const reply of await Promise.all([wrong.ask('SET lock b NX'), wrong.ask('GET lock')]))
        expect(reply).toMatch(REFUSAL);
      await keepServing(world, [right], COMPARED_MS);
    }),
  );

  test('deletes no key while the others are paused', () =>
    simulate(async (world) => {
      world.setEtcdClock(null);
      const [right, other] = await startAll(world, 0, 0);
      await right.ask('SET k 1 EX 600');
      const resumes = [right.pause(), other.pause()];
      const wrong = start(world, HOUR_MS, AS_SHIPPED);
      expect(await wrong.ask('GET k')).toMatch(REFUSAL);
      for (const resume of resumes) resume();
      await world.sleep(COMPARED_MS);
      expect(await serving([wrong])).toEqual([false]);
      wrong.clock.correct();
      await world.sleep(1000);
      expect([await wrong.ask('GET k'), await right.ask('GET k')]).toEqual(['1', '1']);
    }));
});

describe('a new gateway', () => {
  const AHEAD_MS = 120_000;

  async function timeToServe(world: World, aheadMs: number): Promise<number> {
    const startedMs = world.nowMs;
    const gateway = start(world, aheadMs, AS_SHIPPED);
    expect(await Promise.all([gateway.ask('SET a 1'), gateway.ask('GET b')])).toEqual(['OK', null]);
    return world.nowMs - startedMs;
  }

  test.each<[string, number, number | null]>([
    ['two minutes ahead', AHEAD_MS, 0],
    ['ten seconds ahead', 10_000, 0],
    ['two minutes behind', -AHEAD_MS, 0],
    ['ahead while etcd shows no time', AHEAD_MS, null],
    ['ahead together with etcd', AHEAD_MS, AHEAD_MS],
  ])('that is %s runs no command, whenever it starts', async (_, aheadMs, etcdAheadMs) => {
    for (const laterMs of [1000, 1600])
      await simulate(async (world) => {
        world.setEtcdClock(etcdAheadMs);
        const [right] = await startAll(world, 0, 0);
        await world.sleep(laterMs);
        await right.ask('SET lock a EX 5');
        const wrong = start(world, aheadMs, AS_SHIPPED);
        for (const reply of await Promise.all([wrong.ask('SET lock b NX'), wrong.ask('GET lock')]))
          expect(reply).toMatch(REFUSAL);
      });
  });

  test('does not count the time in which etcd has kept the others from answering', () =>
    simulate(async (world) => {
      await startAll(world, 0, 0);
      const wrong = start(world, AHEAD_MS, { requestTimeoutMs: 20_000 });
      const reply = wrong.ask('GET a');
      await world.sleep(200);
      const starts = world.members.map((member) => member.stop());
      await world.sleep(5000);
      for (const start of starts) start();
      expect(await reply).toMatch(REFUSAL);
    }));

  test('asks for the entries again at once if its first read fails', () =>
    simulate(async (world) => {
      const gateway = start(world);
      const reply = gateway.ask('GET a');
      (await gateway.hold(/"key":"p\/gateways\/".*"limit":1000\b/)).fail();
      expect([await reply, world.nowMs < 1000]).toEqual([null, true]);
    }));

  test('runs no write at its wrong time, and serves once its clock is set', () =>
    simulate(async (world) => {
      const [right] = await startAll(world, 0);
      await right.ask('SET lock a EX 100');
      right.pause();
      const late = start(world, AHEAD_MS, AS_SHIPPED);
      await world.sleep(200);
      const reply = late.ask('SET lock b NX');
      await world.sleep(100);
      late.clock.correct();
      expect([await reply, await late.ask('SET lock b NX')]).toEqual([expect.stringMatching(REFUSAL), null]);
    }));

  test.each<[string, number, number | null, (world: World) => Promise<unknown>]>([
    ['alone with a wrong clock', AHEAD_MS, 0, async () => {}],
    ['alone while etcd shows no time', 0, null, async () => {}],
    ['with a right clock beside others', 0, 0, (world) => startAll(world, 0, 0)],
    ['with a right clock beside a wrong one', 0, 0, (world) => startAll(world, AHEAD_MS)],
    [
      'with a right clock beside one that has not read the base',
      0,
      0,
      async (world) => addUncompared(world, 'other'),
    ],
  ])('serves at once %s', (_, aheadMs, etcdAheadMs, prepare) =>
    simulate(async (world) => {
      world.setEtcdClock(etcdAheadMs);
      await prepare(world);
      expect(await timeToServe(world, aheadMs)).toBeLessThan(200);
    }),
  );

  test('does not wait for gateways that were killed', () =>
    simulate(async (world) => {
      world.setEtcdClock(null);
      for (const gateway of await startAll(world, 0, 0)) gateway.kill();
      expect(await timeToServe(world, 0)).toBeLessThan(200);
    }));

  test('does not wait for its own former process', () =>
    simulate(async (world) => {
      world.setEtcdClock(AHEAD_MS);
      const identity = { host: 'a', port: 6379, pid: 1, release: 'simulated' };
      const former = start(world, 0, { identity });
      await world.sleep(COMPARED_MS);
      former.kill();
      const startedMs = world.nowMs;
      expect(await serving([start(world, 0, { identity })])).toEqual([true]);
      expect(world.nowMs - startedMs).toBeLessThan(200);
    }));
});

test.each<[string, string, number[], number | null, boolean[]]>([
  [
    'three of one machine lose to two machines',
    'aaabc',
    [1, 1, 1, 0, 0],
    null,
    [false, false, false, true, true],
  ],
  ['two of one machine lose to one with etcd', 'aab', [1, 1, 0], 0, [false, false, true]],
  ['most of a machine decide its vote', 'aaa', [0, 0, 1], null, [true, true, false]],
  ['they do so against etcd too', 'aaa', [0, 0, 1], HOUR_MS, [true, true, false]],
  ['etcd breaks a tie within a machine', 'aa', [0, 1], 0, [true, false]],
])('a machine has one vote: %s', (_, hosts, hours, etcdAheadMs, expected) =>
  simulate(async (world) => {
    world.setEtcdClock(etcdAheadMs);
    const gateways = hours.map((ahead, port) =>
      start(world, ahead * HOUR_MS, { identity: { host: hosts[port]!, port, pid: 1, release: 'simulated' } }),
    );
    await world.sleep(COMPARED_MS);
    expect(await serving(gateways)).toEqual(expected);
  }),
);

describe('a gateway with a right clock keeps serving', () => {
  test('beside a wrong one that is killed again and again', () =>
    simulate(async (world) => {
      const rights = await startAll(world, 0, 0);
      const identity = { host: 'wrong', port: 6379, pid: 1, release: 'simulated' };
      for (let round = 0; round < 10; round += 1) {
        const wrong = start(world, HOUR_MS, { identity });
        await keepServing(world, rights, 1000);
        wrong.kill();
      }
    }));

  test('when another one joins while etcd is wrong', () =>
    simulate(async (world) => {
      world.setEtcdClock(HOUR_MS);
      const [first] = await startAll(world, 0);
      const second = start(world);
      await keepServing(world, [first], COMPARED_MS);
      expect(await serving([second])).toEqual([true]);
    }));

  test('when a restore brings back old stamps', () =>
    simulate(async (world) => {
      const former = await startAll(world, 0, 0);
      const restore = world.snapshot();
      for (const gateway of former) gateway.kill();
      await world.sleep(15_000);
      const gateways = await startAll(world, 0);
      await restore();
      await keepServing(world, gateways, 15_000);
    }));
});

test('a clock that drifts without a step is noticed', () =>
  simulate(async (world) => {
    const gateways = await startAll(world, 0, 0, 0);
    gateways[2].clock.setRate(1.2);
    await world.sleep(70_000);
    expect(await serving(gateways)).toEqual([true, true, false]);
  }));

test('idle gateways create no revisions once they have compared their clocks, even if one is wrong', () =>
  simulate(async (world) => {
    await startAll(world, 0, 0);
    await startAll(world, HOUR_MS);
    const { revision } = world.etcd.store;
    await world.sleep(70_000);
    expect(world.etcd.store.revision).toBe(revision);
  }));
