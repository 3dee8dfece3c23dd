/** A write that was held up in a gateway runs at the time when its turn comes. */
import { expect, it } from 'vitest';
import { expiryOf } from '../../../src/server/etcd/keys/lease-ids.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate } from './sim/world.js';

const slow = (text: string, key = 'k'): string[] => ['EVAL', `${text} -- slow`, '1', key];
/** The lease of the gateway's own entry does not count. */
const leaseCalls = ({ calls }: SimulatedGateway): number =>
  calls.filter(
    ({ method, request }) => method === 'leaseGrant' && expiryOf((request as { id: bigint }).id) !== null,
  ).length;

it.each([
  ['uses no key', slow('return 1')],
  ['writes', slow("return redis.call('incr', KEYS[1])")],
  ['reads first', slow("return redis.call('get', KEYS[1])")],
  ['sets a time to live', slow("return redis.call('set', KEYS[1], 1, 'px', 60000)")],
])('a lock is granted for its whole time behind a slow script that %s', (_, script) =>
  simulate(async (world) => {
    const gateway = world.gateway();
    await gateway.ask(['SCRIPT', 'LOAD', script[1]!]);
    // The gateway looks up the text of a script first, and later writes pass it meanwhile.
    await gateway.ask(['EVAL', script[1]!, 'no count']);
    const [, granted] = await Promise.all([gateway.ask(script), gateway.ask('SET lock first NX PX 900')]);
    expect([granted, await gateway.ask('SET lock second NX PX 900')]).toEqual(['OK', null]);
  }),
);

it('writes that have waited for their key count from then on, and their times keep their order', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    await gateway.ask('SET k 0');
    const holding = gateway.hold(/"put":{"key":"p\/0\/k"/);
    void gateway.ask('SET k 1');
    const call = await holding;
    const early = gateway.ask('SET k 2 PX 900');
    await world.sleep(800);
    const late = gateway.ask('PTTL k', 'SET other 1');
    await world.sleep(200);
    await call.send();
    await early;
    const [leftMs] = (await late) as number[];
    expect(leftMs).toBeLessThanOrEqual(900);
    expect(await gateway.ask('PTTL k')).toBeGreaterThan(800);
  }));

it('a slow etcd does not make a write ask for one lease after another', () =>
  simulate(async (world) => {
    const gateway = world.gateway({ latencyMs: 400 });
    await gateway.ask('SET k 0');
    await gateway.ask('SET k 1');
    const before = leaseCalls(gateway);
    expect(await gateway.ask('SET k 2 PX 60000')).toBe('OK');
    expect(leaseCalls(gateway) - before).toBe(1);
  }));

it('a write that needs a lease gets through a stream of slow scripts', () =>
  simulate(async (world) => {
    const gateway = world.gateway({ requestTimeoutMs: 60_000 });
    await gateway.ask(slow('return 1'));
    gateway.intercept = async (call) => {
      // A grant that a revocation overtakes would count as dropped.
      if (/^lease(Grant|Revoke)/.test(call.method)) await gateway.ask(slow('return 1'));
      return call.send();
    };
    expect(await gateway.ask('SET k 1 PX 60000')).toBe('OK');
  }));

it('a key that another gateway has kept alive does not seem expired to a write whose read was slow', () =>
  simulate(async (world) => {
    const [gateway, other] = [world.gateway(), world.gateway()];
    await gateway.ask('SET first 1');
    await other.ask('SET k 1 PX 550');
    const read = ['EVAL', "return redis.call('get', KEYS[1])", '1', 'k'];
    const [holding, reply] = [gateway.hold(/p\/0\/k"/), gateway.ask(read)];
    await (await holding).send(600);
    expect([await other.ask('PERSIST k'), await reply]).toEqual([1, '1']);
  }));

it('a lock is granted for its whole time beside a client that repeats a slow script', () =>
  simulate(async (world) => {
    const [gateway, other] = [world.gateway(), world.gateway()];
    const script = slow("return redis.call('get', KEYS[1])");
    let runs = 0;
    const repeating = (async () => {
      for (; runs < 30; runs += 1) await gateway.ask(script);
    })();
    while (runs === 0) await world.sleep(1);
    for (const key of ['a', 'b', 'c']) {
      await gateway.ask(`SET ${key} first NX PX 900`);
      const grantedMs = gateway.clock.wallMs();
      expect(await other.ask(`PEXPIRETIME ${key}`)).toBeGreaterThan(grantedMs + 800);
    }
    await repeating;
  }));
