/** Locks through several gateways on virtual time, while calls are late, answers are lost and leases end. */

import { describe, expect, it } from 'vitest';
import { LOCK_WAITERS_MAX } from '../../../../src/base/resp/lock-limits.js';
import { OK } from '../../../../src/base/resp/reply.js';
import { METHODS } from '../../../../src/contracts/etcd/messages.js';
import { clockLeaseOf } from '../../../../src/server/etcd/keys/lease-ids.js';
import type { Call } from '../sim/model-connection.js';
import type { SimulatedGateway } from '../sim/simulated-gateway.js';
import { simulate, type World } from '../sim/world.js';
import { LockClient } from './lock-client.js';

const HOUR_MS = 3_600_000;

class SimulatedClient extends LockClient {
  constructor(readonly gateway: SimulatedGateway) {
    super(gateway.engine);
  }

  /** Holds the next call that has a condition on a lock. */
  holdNextWrite(): Promise<Call> {
    return this.gateway.hold(/"compare":\[[^\]]*p\/locks\//);
  }
}

async function start(world: World, { aheadMs = 0, prefix = 'p/' } = {}): Promise<SimulatedClient> {
  const gateway = world.gateway({ prefix });
  gateway.clock.jump(aheadMs);
  expect(await gateway.ask('LOCK FLOOR')).toBeTypeOf('number');
  return new SimulatedClient(gateway);
}

/** The clock of the second is an hour behind. */
function gateways(world: World): Promise<[SimulatedClient, SimulatedClient]> {
  return Promise.all([start(world), start(world, { aheadMs: -HOUR_MS })]);
}

function leaseOf({ etcd }: World, owner: string): bigint {
  return etcd.store.keys.get(`p/locks/claims/61/${owner}`)!.lease;
}

function endLease(world: World, owner: string): void {
  const { path, request } = METHODS.leaseRevoke;
  world.etcd.call(path, request.encode({ id: leaseOf(world, owner) }));
}

describe('a gateway with locks', () => {
  it('grants a lock in order of arrival, with rising tokens, whatever the clocks say', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      const tokens = [await one.acquire('a z 60000')];
      expect(await other.send('LOCK ACQUIRE a tries 60000')).toBeNull();
      const waits: Promise<number>[] = [];
      for (const [at, owner] of ['y', 'x', 'w'].entries()) {
        waits.push((at === 1 ? one : other).acquire(`a ${owner} 60000 WAIT 60000`));
        await world.until(async () => (await one.owners('a')).length === at + 2);
      }
      expect(await one.send('LOCK ACQUIRE a y 60000')).toBeNull();
      for (const [at, owner] of ['z', 'y', 'x'].entries()) {
        expect(await other.send(`LOCK RELEASE a ${owner}`)).toBe(1);
        tokens.push(await (waits[at] as Promise<number>));
        expect(await one.send(`LOCK RENEW a ${owner}`)).toBe('LOCKLOST');
      }
      expect(tokens).toEqual([...new Set(tokens)].sort());
      expect(await one.send(`LOCK BREAK a ${tokens[0]}`)).toBeNull();
      expect(await one.send('LOCK BREAK a')).toBe(tokens[3]);
      expect(await one.send('LOCK RELEASE a w')).toBe(0);
      expect(world.etcd.names(/^p\/locks\//)).toEqual(['p/locks/highest']);
    }));

  it('shows, lists and observes locks, which FLUSHALL leaves alone', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      const observed = other.send('LOCK OBSERVE a/b 0 60000');
      const token = await one.acquire('a/b x 60000 VALUE first');
      const holder = { owner: 'x', token, value: 'first', ttl: 60_000, remaining: expect.any(Number) };
      expect(await observed).toEqual({ name: 'a/b', holder, waiters: [] });
      expect(await other.acquire('a/b x 100 VALUE second')).toBe(token);
      await one.acquire('a y 60000');
      expect(await one.send('LOCK ACQUIRE a/b w 60000 WAIT 0')).toBeNull();
      expect(await one.write('FLUSHALL')).toBe(OK);
      expect(await one.send('LOCK LIST')).toMatchObject([
        { name: 'a', holder: { owner: 'y' }, waiters: [] },
        { name: 'a/b', holder, waiters: [{ owner: 'w' }] },
      ]);
    }));

  it('lets each call be repeated at another gateway after its answer was lost', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      const unknown = async (line: string): Promise<void> => {
        const reply = one.send(line);
        const call = await one.holdNextWrite();
        const allow = one.gateway.refuseBarriers();
        await call.loseAnswer();
        expect(await reply).toBe('UNKNOWNOUTCOME');
        allow();
      };
      await unknown('LOCK ACQUIRE a x 60000');
      const token = await other.acquire('a x 60000');
      await unknown('LOCK ACQUIRE a y 60000 WAIT 0');
      for (const owner of ['z', 'y']) await other.send(`LOCK ACQUIRE a ${owner} 60000 WAIT 0`);
      await unknown('LOCK RENEW a x');
      expect(await other.send('LOCK RENEW a x')).toBe(token);
      await unknown('LOCK RELEASE a x');
      expect(await other.send('LOCK RELEASE a x')).toBe(0);
      expect(await other.owners('a')).toEqual(['y', 'z']);
    }));

  it('does not let a delayed renewal bring back a lock, or replace a later lease by its own', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      await one.acquire('a x 60000');
      let held = one.holdNextWrite();
      let renewal = one.send('LOCK RENEW a x');
      let call = await held;
      const token = await other.acquire('a x 90000');
      await call.send();
      expect(await renewal).toBe(token);
      expect(world.etcd.leases.get(leaseOf(world, 'x'))?.ttlSeconds).toBe(90);
      held = one.holdNextWrite();
      renewal = one.send('LOCK RENEW a x');
      call = await held;
      endLease(world, 'x');
      await call.send();
      expect(await renewal).toBe('LOCKLOST');
    }));

  it('skips a waiter whose lease ends just before the hand-over', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      await one.acquire('a x 60000');
      for (const owner of ['y', 'z']) await other.send(`LOCK ACQUIRE a ${owner} 60000 WAIT 0`);
      const held = one.holdNextWrite();
      const released = one.send('LOCK RELEASE a x');
      const call = await held;
      endLease(world, 'y');
      await call.send();
      expect(await released).toBe(1);
      expect(await other.owners('a')).toEqual(['z']);
    }));

  it('gives a delayed call a token above that of a holder who came and went meanwhile', () =>
    simulate(async (world) => {
      const [one, behind] = await gateways(world);
      const held = behind.holdNextWrite();
      const late = behind.acquire('a x 60000');
      const call = await held;
      const token = await one.acquire('a y 60000');
      await one.send('LOCK RELEASE a y');
      await call.send();
      expect(await late).toBeGreaterThan(token);
    }));

  it('keeps tokens above the floor, also one that is being granted', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      const first = await one.acquire('a x 60000');
      expect(await other.send('LOCK FLOOR 7')).toBe(first);
      await one.send('LOCK ACQUIRE a y 60000 WAIT 0');
      const held = one.holdNextWrite();
      const released = one.send('LOCK RELEASE a x');
      const call = await held;
      for (const floor of [8e15, 9]) expect(await other.send(`LOCK FLOOR ${floor}`)).toBe(8e15);
      await call.send();
      await released;
      expect(await other.send('LOCK RENEW a y')).toBe(8e15 + 1);
    }));

  it('checks a fence in the transaction that writes', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      const token = await one.acquire('a x 60000');
      const fence = `#FENCE a ${token}`;
      expect(await other.send(`FENCE a ${token}`)).toBe(OK);
      expect(await other.transaction(fence, 'INCR n')).toEqual([OK, 1]);
      await one.send('LOCK RENEW a x');
      expect(await other.transaction(fence, 'INCR n')).toEqual([OK, 2]);
      expect(await other.transaction(fence, '#FENCE free 0', 'INCR n')).toBe('FENCED');
      const held = other.holdNextWrite();
      const late = other.transaction(fence, 'INCR n');
      const call = await held;
      await one.send('LOCK BREAK a');
      await call.send();
      expect(await late).toBe('FENCED');
      expect(await other.send(`FENCE a ${token}`)).toBe('FENCED');
      const next = await one.acquire('a y 60000');
      expect(await other.transaction(fence, 'INCR n')).toBe('FENCED');
      expect(await other.transaction(`#FENCE a ${next}`, 'INCR n')).toEqual([OK, 3]);
    }));

  it('keeps the limit of waiters when two ask for the last place', () =>
    simulate(async (world) => {
      const [one, other] = await gateways(world);
      await one.acquire('a x 60000');
      for (let at = 1; at < LOCK_WAITERS_MAX; at += 1)
        world.etcd.put(`p/locks/claims/61/w${at}`, `[0,[["w${at}","",1000,"",1000,0]]]`);
      const held = one.holdNextWrite();
      const late = one.send('LOCK ACQUIRE a y 60000 WAIT 0');
      const call = await held;
      expect(await other.send('LOCK ACQUIRE a z 60000 WAIT 0')).toBeNull();
      await call.send();
      expect(await late).toBe('ERR');
      expect(await other.send('LOCK ACQUIRE a z 60000 WAIT 0')).toBeNull();
    }));

  it('answers with an error if another program has written one of its keys', () =>
    simulate(async (world) => {
      const [one] = await gateways(world);
      world.etcd.put('p/locks/claims/61/x', '[1]');
      expect(await one.send('LOCK ACQUIRE a y 60000 WAIT 1000')).toBe('MISCONF');
      expect(await one.send('LOCK LIST')).toBe('MISCONF');
    }));

  it('passes over a holder and a waiter that have failed, no sooner than asked and without polling', () =>
    simulate(async (world) => {
      const [failing, ahead] = [await start(world), await start(world, { aheadMs: HOUR_MS })];
      await world.sleep(5000);
      const sentMs = world.nowMs;
      const token = await failing.acquire('a holder 4500');
      await failing.send('LOCK ACQUIRE a waiter 100 WAIT 0');
      failing.gateway.kill();
      const { calls } = ahead.gateway;
      const before = calls.length;
      expect(await ahead.acquire('a next 60000 WAIT 60000')).toBeGreaterThan(token);
      // A lease has whole seconds, and etcd looks for its end twice a second.
      expect(world.nowMs - sentMs).toBeGreaterThan(5000);
      expect(world.nowMs - sentMs).toBeLessThan(5550);
      const isForLock = ({ method, text }: Call) =>
        method === 'leaseTimeToLive'
          ? !text.includes(String(clockLeaseOf(2, 'p/')))
          : text.includes('p/locks/');
      expect(calls.slice(before).filter(isForLock)).toHaveLength(6);
      expect(await ahead.owners('a')).toEqual(['next']);
    }));

  it('gives rising tokens after etcd has returned to older data', () =>
    simulate(async (world) => {
      const [one, behind] = await gateways(world);
      const restore = world.snapshot();
      const token = await one.acquire('a x 60000');
      const other = await (await start(world, { prefix: 'q/' })).acquire('a x 60000');
      expect(await behind.owners('a')).toEqual(['x']);
      await restore();
      // One has its clock, and the other remembers the highest token.
      const fresh = await start(world, { prefix: 'q/' });
      expect(await fresh.send('LOCK FLOOR')).toBe(0);
      expect(await behind.acquire('a y 60000')).toBe(token + 1);
      expect(await fresh.acquire('a y 60000')).toBeGreaterThan(other);
    }));

  it('fences a script, although its unknown keys are assumed to be missing', () =>
    simulate(async (world) => {
      const one = await start(world);
      const script = "EVAL return(redis.call('incr','n')) 0";
      expect(await one.transaction('#FENCE a 1', script)).toBe('FENCED');
      const token = await one.acquire('a x 60000');
      expect(await one.transaction(`#FENCE a ${token}`, script)).toEqual([OK, 1]);
    }));
});
