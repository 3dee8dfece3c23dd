/** How gateways tell each other of consumers that find nothing. */
import { expect, test } from 'vitest';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const CONSUMER = { database: 0, key: 's\xff', group: 'g', consumer: 'c' };
const sightingsOf = ({ engine }: SimulatedGateway) => engine.registry!.sightings;

async function startTwo(world: World) {
  const gateways = [world.gateway(), world.gateway()] as const;
  await world.until(() => world.etcd.names(/^p\/gateways\//).length === 2);
  return gateways;
}

function poll(gateway: SimulatedGateway): Promise<void> {
  const sightings = sightingsOf(gateway);
  sightings.see(CONSUMER, sightings.nextMs());
  return new Promise((done) => sightings.settle(done));
}

async function idleMsAt(gateway: SimulatedGateway): Promise<number | null> {
  await new Promise<void>((done) => sightingsOf(gateway).catchUp(done));
  const timeMs = sightingsOf(gateway).timesIn(CONSUMER).get('c');
  return timeMs === undefined ? null : gateway.clock.wallMs() - timeMs;
}

test('a consumer that keeps polling shows at once, costs no more revisions, and grows idle when it stops', () =>
  simulate(async (world) => {
    const [a, b] = await startTwo(world);
    await poll(a);
    expect(await idleMsAt(b)).toBeLessThan(100);
    const pollFor = async (seconds: number) => {
      for (let at = 0; at < seconds; at += 1) await world.sleep(1000).then(() => poll(a));
    };
    await pollFor(3);
    const { revision } = world.etcd.store;
    await pollFor(20);
    expect([world.etcd.store.revision, await idleMsAt(b)]).toEqual([revision, expect.closeTo(0, -1)]);
    await world.sleep(5000);
    expect(await idleMsAt(b)).toBeCloseTo(5000, -2);
  }));

test('a blocked consumer outlasts its gateway, also for one that starts later, until it is deleted', () =>
  simulate(async (world) => {
    const [a, b] = await startTwo(world);
    sightingsOf(a).wait(CONSUMER);
    await world.sleep(60_000);
    a.kill();
    await world.sleep(20_000);
    const late = world.gateway();
    await world.sleep(200);
    expect(await idleMsAt(late)).toBeCloseTo(15_000, -4);
    sightingsOf(late).forget(CONSUMER, 'c', sightingsOf(late).nextMs());
    await new Promise<void>((done) => sightingsOf(late).settle(done));
    expect(await idleMsAt(b)).toBeNull();
  }));

test('a consumer that is deleted through another gateway returns with its next poll', () =>
  simulate(async (world) => {
    const [a, b] = await startTwo(world);
    const pollFor = async (seconds: number) => {
      for (let at = 0; at < seconds; at += 1) await world.sleep(1000).then(() => poll(a));
    };
    await pollFor(3);
    await idleMsAt(b);
    sightingsOf(b).forget(CONSUMER, 'c', sightingsOf(b).nextMs());
    expect(await idleMsAt(b)).toBeNull();
    await pollFor(5);
    expect(await idleMsAt(b)).toBeLessThan(100);
  }));

test('a full etcd holds up no poll', () =>
  simulate(async (world) => {
    const [a] = await startTwo(world);
    world.etcd.isFull = true;
    await poll(a);
    expect(await idleMsAt(a)).toBeLessThan(100);
  }));
