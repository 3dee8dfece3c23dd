/** A gateway marks its prefix when it starts, unless a gateway that is too old uses that prefix. */
import { describe, expect, test } from 'vitest';
import { encodeEntry } from '../../../src/server/etcd/gateways/gateway-entry.js';
import { items, SMALL_PARTS, STORED_PART, smallGateway } from './parts/small-parts.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const MARK = 'p/parts/enabled';
const MARKING = /"put":{"key":"p\/parts\/enabled"/;
const LIST = items(60);
const markIn = ({ etcd }: World) => etcd.store.keys.get(MARK)?.value;

function withNarrowRights(gateway: SimulatedGateway): SimulatedGateway {
  gateway.intercept = (call) =>
    /p\/(~?parts|gateways|turns|~receipts)\//.test(call.text) ? call.fail('permission denied') : call.send();
  return gateway;
}

/** Leaves a list that is stored whole, under a prefix without a mark. */
async function leaveWholeList(world: World): Promise<void> {
  const gateway = withNarrowRights(smallGateway(world));
  await gateway.ask(['RPUSH', 'l', ...LIST]);
  gateway.kill();
}

test.each([
  [undefined, '4'],
  ['', '4'],
  ['3', '4'],
  ['5', '5'],
])('a used prefix with the mark %j has the mark %j before the first write', (before, after) =>
  simulate(async (world) => {
    await leaveWholeList(world);
    if (before !== undefined) world.etcd.put(MARK, before);
    const gateway = smallGateway(world);
    expect([await gateway.ask('RPUSH l last'), markIn(world)]).toEqual([61, after]);
    expect(world.etcd.names(STORED_PART)).not.toEqual([]);
    expect(await smallGateway(world).ask('LRANGE l 0 -1')).toEqual([...LIST, 'last']);
  }),
);

test('the mark of a killed gateway, which arrives late, does not lower a newer one', () =>
  simulate(async (world) => {
    const killed = smallGateway(world);
    const marking = await killed.hold(MARKING);
    killed.kill();
    expect([await smallGateway(world).ask('INCR n'), markIn(world)]).toEqual([1, '4']);
    world.etcd.put(MARK, '5');
    await marking.send();
    expect(markIn(world)).toBe('5');
  }));

test('the mark returns after a restore and after the deletion of the prefix', () =>
  simulate(async (world) => {
    const restore = world.snapshot();
    await smallGateway(world).ask('INCR n');
    await restore();
    await world.until(() => markIn(world) === '4', 2000);
    world.etcd.delete('p/', 'p0');
    await world.until(() => markIn(world) === '4', 31_000);
  }));

test('on a full etcd, a gateway serves reads and deletions, and marks once there is room', () =>
  simulate(async (world) => {
    await leaveWholeList(world);
    world.etcd.put('p/0/spare', '1');
    world.etcd.isFull = true;
    const gateway = smallGateway(world);
    expect([await gateway.ask('LRANGE l 0 -1'), await gateway.ask('DEL spare')]).toEqual([LIST, 1]);
    expect(markIn(world)).toBeUndefined();
    world.etcd.isFull = false;
    await world.until(() => markIn(world) === '4', 1200);
  }));

test('a user without the right to the mark stores whole collections, whose fields can expire', () =>
  simulate(async (world) => {
    const gateway = withNarrowRights(smallGateway(world));
    expect(await gateway.ask(['HSET', 'h', ...LIST])).toBe(30);
    expect(await gateway.ask(`HPEXPIRE h 100 FIELDS 1 ${LIST[0]}`)).toEqual([1]);
    await world.sleep(200);
    expect([await gateway.ask('HLEN h'), world.etcd.names(/parts/)]).toEqual([29, []]);
  }));

describe('beside the entry of a gateway below the floor', () => {
  const TOO_OLD = /^MISCONF the gateway at far:6380 \(pid 7\) .* conclave 0\.9\.9, .* Stop that gateway/;
  const raiseFloor = ({ engine }: SimulatedGateway) =>
    new Promise((answer) => engine.locks.run({ type: 'floor', token: 7 }, answer));

  function addEntry({ etcd, nowMs }: World, release: string): void {
    etcd.leases.set(1n, { ttlSeconds: 10, sinceMs: nowMs });
    etcd.put('p/gateways/1', encodeEntry({ host: 'far', port: 6380, pid: 7, release }), 1n);
  }

  test('a gateway neither marks nor serves, says why, and does both once that entry has ended', () =>
    simulate(async (world) => {
      addEntry(world, '0.9.9');
      const gateway = smallGateway(world);
      const lock = raiseFloor(gateway);
      for (const reply of await Promise.all(
        ['GET a', 'SET a 1', 'FLUSHALL'].map((line) => gateway.ask(line)),
      ))
        expect(reply).toMatch(TOO_OLD);
      expect(await lock).toMatchObject({ code: 'MISCONF' });
      expect(await new Promise((done) => gateway.engine.copyKeys(done))).toMatchObject({ code: 'MISCONF' });
      await world.sleep(9000);
      expect(gateway.engine.status().warnings).toEqual([
        expect.stringMatching(/refuses commands.* far:6380/),
      ]);
      expect(markIn(world)).toBeUndefined();
      await world.until(async () => (await gateway.ask('SET a 1')) === 'OK', 6000);
      expect([markIn(world), gateway.engine.status().warnings]).toEqual(['4', []]);
    }));

  test('a gateway stops serving if that entry appears later', () =>
    simulate(async (world) => {
      const gateway = smallGateway(world);
      await gateway.ask('SET a 1');
      addEntry(world, '0.9.9');
      await world.sleep(3200);
      for (const line of ['GET a', 'SET a 2']) expect(await gateway.ask(line)).toMatch(TOO_OLD);
    }));

  test('a gateway serves at once if it knows that the process has ended', () =>
    simulate(async (world) => {
      addEntry(world, '0.9.9');
      const gateway = world.gateway({ parts: SMALL_PARTS, hasEnded: ({ pid }) => pid === 7 });
      expect([await gateway.ask('INCR n'), markIn(world)]).toEqual([1, '4']);
    }));
});
