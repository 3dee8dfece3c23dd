/** When a gateway revokes the leases of its keys, and what a step of its clock does to them, on virtual time. */
import { describe, expect, test } from 'vitest';
import { expiryOf } from '../../../src/server/etcd/keys/lease-ids.js';
import { isOfKeys } from './key-leases.js';
import { simulate, type World } from './sim/world.js';

const HOUR_MS = 3_600_000;
/** The clock starts at a full hour, and leases that end at one are never revoked early. */
const TTL_MS = HOUR_MS + 10_000;
/** This is longer than the timeout of a write, for which a gateway keeps a new lease. */
const COLLECTED_MS = 6000;

/** The leases of expiring keys, once the gateway has had the time to revoke all that it wants to. */
async function remainingLeases(world: World): Promise<bigint[]> {
  await world.sleep(COLLECTED_MS);
  return [...world.etcd.leases.keys()].filter(isOfKeys);
}

describe('leases', () => {
  test('are revoked once they have no keys, and no sooner', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      const timeMs = gateway.clock.wallMs() + TTL_MS;
      for (const key of ['a', 'b']) await gateway.ask(`SET ${key} 1 PXAT ${timeMs}`);
      for (const command of ['DEL a', 'RENAME b c', 'INCR c']) await gateway.ask(command);
      for (let count = 0; count < 100; count += 1) await gateway.ask('SET s v EX 86400');
      expect(await remainingLeases(world)).toHaveLength(2);
      expect(await gateway.ask('MGET c s')).toEqual(['2', 'v']);
      await gateway.ask('PERSIST c');
      expect(await remainingLeases(world)).toHaveLength(1);
      expect([await gateway.ask('GET c'), await gateway.ask('FLUSHALL')]).toEqual(['2', 'OK']);
      expect(await remainingLeases(world)).toHaveLength(0);
    }));

  test('are kept for a key that a restore has brought back', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      const timeMs = gateway.clock.wallMs() + TTL_MS;
      for (const key of ['a', 'b']) await gateway.ask(`SET ${key} 1 PXAT ${timeMs}`);
      const restore = world.snapshot();
      await gateway.ask('DEL a');
      await restore();
      for (const command of ['DEL b', 'SET later 1 EX 500', 'DEL later']) await gateway.ask(command);
      expect(await remainingLeases(world)).toHaveLength(1);
      expect(await gateway.ask('GET a')).toBe('1');
    }));

  test('are kept for a write that may still arrive', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      const timeMs = gateway.clock.wallMs() + TTL_MS;
      const reply = gateway.ask(`SET a 1 PXAT ${timeMs}`);
      const late = await gateway.hold(/"put":\{"key":"p\/0\/a"/);
      const allow = gateway.refuseBarriers();
      late.fail();
      expect(await reply).toMatch(/^UNKNOWNOUTCOME/);
      allow();
      for (const command of ['SET later 1 EX 500', 'DEL later']) await gateway.ask(command);
      expect((await remainingLeases(world)).map(expiryOf)).toEqual([timeMs]);
      // After the later writes, the barrier keeps this one from taking effect.
      await late.send();
      expect(await gateway.ask('GET a')).toBeNull();
    }));

  test('are kept for a write that waits for its other leases', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      let grants = 0;
      gateway.intercept = async (call) => {
        const isForKey = call.method === 'leaseGrant' && isOfKeys((call.request as { id: bigint }).id);
        if (isForKey && grants++ > 0) await world.sleep(600);
        await call.send();
      };
      expect([await gateway.ask('SET a 1 EX 500', 'SET b 1 EX 600'), grants]).toEqual([['OK', 'OK'], 2]);
    }));

  test('are not shared with another prefix', () =>
    simulate(async (world) => {
      const gateways = [world.gateway(), world.gateway({ prefix: 'other/' })] as const;
      for (const leftMs of [50_000, HOUR_MS]) {
        const timeMs = gateways[0].clock.wallMs() + leftMs;
        for (const gateway of gateways) {
          expect(await gateway.ask(`SET a 1 PXAT ${timeMs}`)).toBe('OK');
          expect(await gateway.ask('PEXPIRETIME a')).toBe(timeMs);
        }
        const { keys } = world.etcd.store;
        expect(keys.get('p/0/a')!.lease).not.toBe(keys.get('other/0/a')!.lease);
      }
    }));
});

describe('a step of the wall clock', () => {
  test('revives no key if it is the only clock', () =>
    simulate(async (world) => {
      const gateway = world.gateway({ hasOneClock: true });
      for (const command of ['SET seen 1 EX 600', 'SET unseen 1 EX 3600', 'SET kept 1 EX 7200'])
        await gateway.ask(command);
      await world.stepClocks([gateway], HOUR_MS + 1);
      expect(await gateway.ask('GET seen')).toBeNull();
      gateway.clock.correct();
      expect([await gateway.ask('MGET seen unseen kept'), await gateway.ask('KEYS *')]).toEqual([
        [null, null, '1'],
        ['kept'],
      ]);
      await world.sleep(100);
      expect(world.etcd.names(/^p\/0\//)).toEqual(['p/0/kept']);
      expect([await gateway.ask('SET unseen 2 NX EX 3598'), await gateway.ask('GET unseen')]).toEqual([
        'OK',
        '2',
      ]);
    }));

  test('back deletes a key that was seen to expire in its time', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      await gateway.ask('SET seen 1 PX 500');
      await world.sleep(510);
      expect(await gateway.ask('GET seen')).toBeNull();
      await world.stepClocks([gateway], -HOUR_MS);
      expect(world.etcd.names(/^p\/0\//)).toEqual([]);
    }));

  test.each(['KEYS *', 'SCAN 0', 'DBSIZE'])('revives no key that %s has left out', (listing) =>
    simulate(async (world) => {
      const gateway = world.gateway();
      const empty = await gateway.ask(listing);
      await gateway.ask('SET a 1 EX 600');
      await world.stepClocks([gateway], HOUR_MS);
      expect(await gateway.ask(listing)).toEqual(empty);
      gateway.clock.correct();
      expect(await gateway.ask('GET a')).toBeNull();
    }),
  );
});
